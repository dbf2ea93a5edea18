package io.millrace.link.check;

import io.millrace.link.cluster.GroupRequests;
import io.millrace.link.cluster.GroupRequests.ListedGroup;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.connection.SourceText;
import io.millrace.link.sync.SourceSnapshot;
import io.millrace.link.sync.TopicPlan;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.link.Difference;
import io.millrace.model.link.NamePatterns;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Finds what the applications of the copied topics need, and the patterns of a link leave out.
///
/// What the link excludes was left out on purpose. It is listed only if an application has its state in it.
final class ApplicationCheck {
    /// After the application id: the topics of stores, of repartitions, and of joins by foreign keys.
    private static final Pattern STREAMS_TOPIC =
            Pattern.compile(".+-(changelog|repartition|(?i:subscription-(registration|response))(-\\d+)?-topic)");

    /// Only the workers know the names of their topics; these are the customary endings.
    private static final Pattern CONNECT_TOPIC = Pattern.compile(".*[-._](configs?|offsets?|status(es)?)");

    private static final String SINK_PREFIX = "connect-";

    private final SourceCluster source;
    private final Link link;
    private final Set<String> sourceTopics;
    private final Set<String> copied;

    /// The topics of the source that this link does not select, and that no link has copied.
    private final NavigableSet<String> leftOut = new TreeSet<>();

    ApplicationCheck(SourceCluster source, Link link, TopicPlan plan, SourceSnapshot snapshot, ClusterImage image) {
        this.source = source;
        this.link = link;
        this.sourceTopics = snapshot.metadata().topics().keySet();
        this.copied = plan.names().keySet();
        for (var topic : snapshot.metadata().topics().values())
            if (!topic.isInternal()
                    && !copied.contains(topic.name())
                    && !link.spec().topics().matches(topic.name())) leftOut.add(topic.name());
        for (var mirror : image.links().mirrors().values())
            if (mirror.origin().clusters().contains(snapshot.metadata().clusterId()))
                leftOut.remove(mirror.origin().topic());
    }

    Task<List<Difference>> run() {
        return GroupRequests.list(source).then(groups -> {
            var names = groups.stream().map(ListedGroup::name).collect(Collectors.toSet());
            var patterns = link.spec().groups();
            var checks = new ArrayList<Promise<List<Difference>>>();
            checks.add(Promise.completed(
                    unmatched(Difference.Kind.TOPIC, link.spec().topics(), sourceTopics)));
            checks.add(Promise.completed(unmatched(Difference.Kind.GROUP, patterns, names)));

            var wanted = groups.stream()
                    .filter(group -> !patterns.included().isEmpty() && !patterns.excludes(group.name()))
                    .filter(group -> patterns.overlooks(group.name()) || !leftOut.isEmpty())
                    .toList();
            checks.add(LinkCheck.orUnknown(
                    "the topics of groups",
                    Task.flatCollect(wanted, group -> inputs(group).map(inputs -> check(group, inputs, names)))));
            return LinkCheck.all(checks).asTask();
        });
    }

    private Task<List<String>> inputs(ListedGroup group) {
        return GroupRequests.offsets(source, group, sourceTopics::contains, false)
                .map(offsets -> offsets.stream()
                        .map(offset -> offset.partition().topic())
                        .distinct()
                        .sorted()
                        .toList());
    }

    private List<Difference> check(ListedGroup group, List<String> inputs, Set<String> groups) {
        var name = group.name();
        boolean isSelected = link.spec().groups().matches(name);
        // workers have no offsets, and nothing tells which topics their source connectors write
        if (group.isConnect()) return isSelected ? connectTopics(name) : List.of();
        var mirrored = inputs.stream().filter(copied::contains).findFirst();
        if (mirrored.isEmpty()) return List.of();

        var found = new ArrayList<Difference>();
        if (!isSelected) found.add(unselected(group, mirrored.get()));
        for (var topic : leftOut.subSet(name + "-", name + "."))
            if (isOfStreams(topic, name, groups))
                found.add(lacks(name, topic, "Kafka Streams has state or unprocessed records in it"));
        for (var topic : inputs)
            if (leftOut.contains(topic) && !link.spec().topics().excludes(topic) && !isOfStreams(topic, name, groups))
                found.add(lacks(name, topic, "the group reads it besides " + mirrored.get()));
        if (name.startsWith(SINK_PREFIX)) found.addAll(connectTopics(name));
        return found;
    }

    /// `app-2-counts-changelog` belongs to `app-2` if that group exists, and not to `app`.
    private static boolean isOfStreams(String topic, String group, Set<String> groups) {
        if (!STREAMS_TOPIC.matcher(topic).matches()) return false;
        int end = topic.lastIndexOf('-');
        do end = topic.lastIndexOf('-', end - 1);
        while (end > 0 && !groups.contains(topic.substring(0, end)));
        return end == group.length() && topic.startsWith(group);
    }

    private List<Difference> connectTopics(String group) {
        return leftOut.stream()
                .filter(topic -> (topic.contains("connect") || topic.startsWith(group))
                        && CONNECT_TOPIC.matcher(topic).matches())
                .map(topic -> lacks(group, topic, "by its name, Kafka Connect has connectors or their positions in it"))
                .toList();
    }

    /// A pattern may wait for names to come. It can be mistyped only if some name is neither selected nor
    /// excluded.
    private List<Difference> unmatched(Difference.Kind kind, NamePatterns patterns, Set<String> names) {
        if (names.stream().noneMatch(name -> !name.startsWith("_") && patterns.overlooks(name))) return List.of();
        var noun = kind.name().toLowerCase(Locale.ROOT);
        return patterns.unmatched(names).stream()
                .map(pattern -> new Difference(
                        kind,
                        "",
                        "'%s' matches no %s that the link's user may see".formatted(pattern, noun),
                        "* stands for any text, and a dot for itself; `millrace link alter %s` changes --%ss"
                                .formatted(link.name(), noun)))
                .toList();
    }

    private Difference unselected(ListedGroup group, String topic) {
        var name = SourceText.excerpt(group.name());
        return new Difference(
                Difference.Kind.GROUP,
                name,
                "%s %s reads %s but is not selected, so it would repeat or skip records here"
                        .formatted(group.isShareGroup() ? "share group" : "group", name, topic),
                remedy("--groups"));
    }

    private Difference lacks(String group, String topic, String use) {
        var name = SourceText.excerpt(group);
        return new Difference(
                Difference.Kind.GROUP,
                name,
                "group %s needs %s, which is not selected: %s".formatted(name, SourceText.excerpt(topic), use),
                remedy("--topics"));
    }

    private String remedy(String option) {
        return "add it to %s with `millrace link alter %s`; if the group does not move, add that to --exclude-groups"
                .formatted(option, link.name());
    }
}
