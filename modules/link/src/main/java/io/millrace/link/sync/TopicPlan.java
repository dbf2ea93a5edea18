package io.millrace.link.sync;

import io.millrace.config.TopicSettings;
import io.millrace.config.ViewSettings;
import io.millrace.link.cluster.SourceMetadata.SourceTopic;
import io.millrace.link.query.LinkReport;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.NameText;
import io.millrace.model.Split;
import io.millrace.model.Splits;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides which topics and views of a source a link copies, and under which names.
///
/// Invariant: no topic is copied into a cluster that its records have come through. So links form no loops.
public final class TopicPlan {

    /// Far more than a topic has, and what one command of the controller may create.
    static final int MAX_PARTITIONS = 10_000;

    /// Small, so that delivered records do not take space for long.
    private static final int DELAY_SEGMENT_BYTES = 16 << 20;

    /// @param mirror null if it is to be created
    /// @param splits those that the mirror lacks, or has in another version
    public record CopiedTopic(
            String name,
            @Nullable MirroredTopic mirror,
            Mirror.Origin origin,
            int partitions,
            CopiedSettings settings,
            List<Split> splits) {}

    /// @param topic the local name of the topic that it shows
    record CopiedView(String name, String sourceName, String topic, String filter) {

        boolean isSameAs(TopicView existing, ClusterImage image) {
            return existing.filter().text().equals(filter)
                    && existing.source(image).name().equals(topic);
        }
    }

    private final Link link;
    private final SourceSnapshot source;
    private final ClusterImage image;

    /// By the names at the source.
    private final Map<String, MirroredTopic> mirrors = new HashMap<>();

    /// By the names at the source.
    private final Map<String, CopiedTopic> topics = new TreeMap<>();

    private final List<CopiedView> views = new ArrayList<>();
    private final List<PlanItem> items = new ArrayList<>();
    private final List<Trouble> troubles = new ArrayList<>();

    public TopicPlan(Link link, SourceSnapshot source, ClusterImage image) {
        this.link = link;
        this.source = source;
        this.image = image;
        for (var mirror : MirroredTopic.of(image, link.id(), state -> state != MirrorState.RECEIVING))
            mirrors.put(mirror.origin().topic(), mirror);
        source.settings().forEach((name, all) -> {
            var settings = all.at(image.level());
            var topic = Objects.requireNonNull(source.metadata().topics().get(name));
            if (!settings.isView())
                addTopic(topic, source.report().delaying().contains(topic.id()) ? settings.withDelays() : settings);
        });
        source.settings().forEach((name, settings) -> {
            if (settings.isView()) addView(name, settings);
        });
        for (var name : source.hidden())
            skip(
                    PlanItem.Kind.TOPIC,
                    name,
                    new Trouble(
                            "the link's user may not describe it",
                            "allow Read and DescribeConfigs on it at the source, or type " + exclusion(name)));
        if (topics.values().stream().anyMatch(topic -> topic.settings().hasDelays())) addDelayLog();
    }

    /// Whether the link asks for a topic that has no mirror yet.
    public static boolean isSelected(Link link, SourceTopic topic) {
        if (link.mode() == Link.Mode.ENDED || topic.isInternal() || TopicNameRules.isInternal(topic.name()))
            return false;
        if (TopicNameRules.validate(topic.name()).isPresent()) return false;
        return topic.name().equals(TopicNameRules.SCHEMAS)
                ? link.spec().copiesSchemas()
                : link.spec().topics().matches(topic.name());
    }

    /// The name of a new mirror. The registry knows only one name for its topic.
    public static String mirrorName(Link link, String topic) {
        return topic.equals(TopicNameRules.SCHEMAS) ? topic : link.spec().prefix() + topic;
    }

    private void addTopic(SourceTopic topic, CopiedSettings settings) {
        var mirror = mirrors.get(topic.name());

        if (mirror == null
                ? !isSelected(link, topic)
                : !mirror.state().isCopying() || !mirror.origin().mayHaveId(topic.id())) return;
        boolean isSchemas = topic.name().equals(TopicNameRules.SCHEMAS);
        var kind = isSchemas ? PlanItem.Kind.SCHEMAS : PlanItem.Kind.TOPIC;
        var name = mirror != null ? mirror.name() : mirrorName(link, topic.name());
        var origin = mirror != null ? mirror.origin() : originOf(topic);
        if (mirror == null && skipDetour(kind, topic, origin)) return;
        var obstacle = obstacle(topic, settings, mirror == null ? name : null);
        if (obstacle != null && mirror == null && isCopiedByOtherLink(name, origin)) {
            var reason = "another link copies " + name;
            items.add(PlanItem.skipped(kind, topic.name(), reason));
            troubles.add(new Trouble(reason, exclusion(topic.name())));
        } else if (obstacle != null) {
            skip(kind, topic.name(), obstacle);
        } else {
            int partitions = topic.partitions().size();
            topics.put(
                    topic.name(),
                    new CopiedTopic(name, mirror, origin, partitions, settings, changedSplits(topic, mirror)));
            var note = isSchemas
                    ? "with their ids; the registry here is read-only until the promotion"
                            + (source.hasLinks() ? ", and that of the source after it" : "")
                    : partitions + (partitions == 1 ? " partition" : " partitions");
            items.add(PlanItem.copied(kind, topic.name(), name, note));
            settings.dropped()
                    .forEach((setting, reason) ->
                            items.add(PlanItem.skipped(PlanItem.Kind.SETTING, topic.name() + ": " + setting, reason)));
        }
    }

    /// A former source may have a split that its new source never got. Nobody has to wait for that split.
    private List<Split> changedSplits(SourceTopic topic, @Nullable MirroredTopic mirror) {
        var theirs = topic.splits();
        if (theirs == null) return List.of();
        if (!theirs.isEmpty() && !image.level().includes(ClusterLevel.SPLITS)) {
            troubles.add(new Trouble(
                    topic.name() + " has grown in key order, which groups do not keep in this cluster",
                    "type `millrace cluster upgrade`"));
            return List.of();
        }
        var own = mirror == null ? Splits.NONE : mirror.topic().splits();
        var changed = new ArrayList<>(theirs.all());
        changed.removeAll(new HashSet<>(own.all()));
        for (var split : own.all())
            if (theirs.find(split.parent(), split.from()).isEmpty()
                    && split.to() <= topic.partitions().size()
                    && !split.isPassedAt(0)) changed.add(split.with(Split.State.FINAL, 0));
        return changed;
    }

    /// The log does not exist before the first delayed record. Only the source decides what is deleted in it.
    private void addDelayLog() {
        items.add(
                PlanItem.copied(
                        PlanItem.Kind.DELAYED_RECORDS,
                        "",
                        "",
                        "the source delivers them until the promotion or failover; the link's user must be allowed to read every topic"));
        var log = source.metadata().topics().get(TopicNameRules.DELAYED_RECORDS);
        if (log == null || log.code() != Errors.NONE || log.partitions().size() > MAX_PARTITIONS) return;
        var settings = new TreeMap<>(TopicSettings.WITHOUT_RETENTION);
        settings.put(TopicSettings.SEGMENT_BYTES.name(), Integer.toString(DELAY_SEGMENT_BYTES));
        var name = TopicNameRules.copyOfDelayedRecords(link.name());
        var mirror = MirroredTopic.delayLogOf(image, link.id()).orElse(null);
        var copied = new CopiedSettings("", settings, new TreeMap<>());
        topics.put(
                log.name(),
                new CopiedTopic(name, mirror, originOf(log), log.partitions().size(), copied, List.of()));
    }

    /// A promoted topic is an origin itself, except for the cluster that still has the topic which it was copied
    /// from.
    private Mirror.Origin originOf(SourceTopic topic) {
        var clusters = new ArrayList<String>();
        if (source.report().mirrors().get(topic.id()) instanceof LinkReport.SourceMirror(var theirs, var _)
                && (!theirs.state().isDetached()
                        || image.topic(theirs.origin().topicId())
                                .filter(local -> !isRehearsal(topic, local))
                                .isPresent())) clusters.addAll(theirs.origin().clusters());
        clusters.add(source.metadata().clusterId());
        return new Mirror.Origin(topic.name(), topic.id(), clusters);
    }

    /// Whether the link asks for a second copy, under another name, of a topic that this cluster has handed over. A
    /// topic that has a prefix only at the source belongs to this region, and its consumers would get it twice.
    private boolean isRehearsal(SourceTopic topic, Topic local) {
        boolean isHandedOver = image.links().isReadOnly(local.id())
                || image.links().exports(local.id()).stream().anyMatch(Export::isFenced);
        return isHandedOver
                && !link.spec().prefix().isEmpty()
                && local.name().endsWith(topic.name())
                && !local.name().equals(mirrorName(link, topic.name()));
    }

    /// Skips a topic whose records could arrive twice, and returns whether it did.
    private boolean skipDetour(PlanItem.Kind kind, SourceTopic topic, Mirror.Origin origin) {
        if (origin.clusters().contains(image.clusterId())) {
            items.add(PlanItem.skipped(kind, topic.name(), "its records come from this cluster"));
            return true;
        }
        if (origin.clusters().size() == 1) return false;
        var direct = image.links().all().stream()
                .filter(other -> other.mode() != Link.Mode.ENDED
                        && other.source().clusterId().equals(origin.clusters().getFirst()))
                .toList();
        if (direct.isEmpty()) return false;
        var reason = "it is a mirror, and link " + direct.getFirst().name() + " goes to its origin";
        // after more hops, its first name is unknown
        var firstName = Objects.requireNonNull(source.report().mirrors().get(topic.id()))
                .mirror()
                .origin()
                .topic();
        if (kind == PlanItem.Kind.TOPIC
                && origin.clusters().size() == 2
                && direct.stream().allMatch(other -> other.spec().topics().overlooks(firstName)))
            skip(
                    kind,
                    topic.name(),
                    new Trouble(
                            reason,
                            "let that link select %s, or type %s".formatted(firstName, exclusion(topic.name()))));
        else items.add(PlanItem.skipped(kind, topic.name(), reason));
        return true;
    }

    private boolean isCopiedByOtherLink(String name, Mirror.Origin origin) {
        return image.topic(name)
                .flatMap(local -> MirroredTopic.find(image, local.id()))
                .filter(other -> other.state().isCopying() && other.origin().equals(origin))
                .isPresent();
    }

    /// @param newName null if the mirror exists
    private @Nullable Trouble obstacle(SourceTopic topic, CopiedSettings settings, @Nullable String newName) {
        if (topic.code() != Errors.NONE) return Trouble.passing("the source answers " + topic.code());
        if (!settings.problem().isEmpty()) return Trouble.passing(settings.problem());
        if (topic.partitions().size() > MAX_PARTITIONS)
            return Trouble.passing("it has more than " + MAX_PARTITIONS + " partitions");
        return newName == null ? null : nameObstacle(topic.name(), newName);
    }

    /// The command after which the link does not select a topic.
    private String exclusion(String sourceName) {
        // `link alter` replaces the whole list
        var excluded = Stream.concat(link.spec().topics().excluded().stream(), Stream.of(sourceName))
                .map(NameText::shellWord)
                .collect(Collectors.joining(" ", "--exclude ", ""));
        return "`millrace link alter %s %s`"
                .formatted(link.name(), sourceName.equals(TopicNameRules.SCHEMAS) ? "--no-schemas" : excluded);
    }

    private @Nullable Trouble nameObstacle(String sourceName, String name) {
        var exclusion = exclusion(sourceName);
        if (TopicNameRules.validate(name).isPresent() || TopicNameRules.isInternal(name))
            return new Trouble(name + " is not a valid name", exclusion);
        if (image.readableTopic(name).isEmpty()) return null;
        return Trouble.nameTaken(name, "delete that topic, or type " + exclusion);
    }

    private void addView(String sourceName, CopiedSettings settings) {
        var topic = topics.get(settings.text(ViewSettings.SOURCE));
        if (topic == null || link.spec().topics().excludes(sourceName)) {
            if (link.spec().topics().matches(sourceName)) skipView(sourceName, settings.text(ViewSettings.SOURCE));
            return;
        }
        var localName = new Renaming(topic.origin().topic(), topic.name()).toLocal(sourceName);
        var view = new CopiedView(localName, sourceName, topic.name(), settings.text(ViewSettings.FILTER));
        boolean isCopy = image.view(view.name())
                .filter(found -> link.owns(found.id()) || view.isSameAs(found, image))
                .isPresent();
        var obstacle = isCopy ? null : nameObstacle(sourceName, view.name());
        if (obstacle != null) {
            skip(PlanItem.Kind.VIEW, sourceName, obstacle);
        } else {
            views.add(view);
            items.add(PlanItem.copied(PlanItem.Kind.VIEW, sourceName, view.name(), ""));
        }
    }

    private void skipView(String view, String topic) {
        var reason = "its topic is not copied";
        if (link.mode() != Link.Mode.ENDED && link.spec().topics().overlooks(topic) && !mirrors.containsKey(topic))
            skip(
                    PlanItem.Kind.VIEW,
                    view,
                    new Trouble(reason, "select %s too, or type %s".formatted(topic, exclusion(view))));
        else items.add(PlanItem.skipped(PlanItem.Kind.VIEW, view, reason));
    }

    private void skip(PlanItem.Kind kind, String name, Trouble obstacle) {
        items.add(PlanItem.skipped(kind, name, obstacle.reason()));
        troubles.add(obstacle.asOmissionOf(name));
    }

    public List<PlanItem> items() {
        return items;
    }

    /// The local names of the topics and views that the link copies or has copied, by their names at the source.
    public NavigableMap<String, String> names() {
        var names = new TreeMap<String, String>();
        for (var mirror : mirrors.values()) {
            var renaming = new Renaming(mirror.origin().topic(), mirror.name());
            names.put(renaming.there(), renaming.here());
            for (var view : image.viewsOf(mirror.id())) names.putIfAbsent(renaming.toSource(view.name()), view.name());
        }
        for (var item : items) if (item.isCopied() && !item.name().isEmpty()) names.put(item.name(), item.localName());
        return names;
    }

    public List<Trouble> troubles() {
        return troubles;
    }

    public Collection<CopiedTopic> topics() {
        return topics.values();
    }

    List<CopiedView> views() {
        return views;
    }
}
