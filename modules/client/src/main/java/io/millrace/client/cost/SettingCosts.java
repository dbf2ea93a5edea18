package io.millrace.client.cost;

import static io.millrace.client.LimitedSender.ifAnswered;

import io.millrace.client.BatchedQueries;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Cost.Kind;
import io.millrace.client.plan.Effect;
import io.millrace.client.topic.ReplicaSizes;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.TopicSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/// Finds what changes of settings mean: old and new values, fewer replicas, and which records topics no longer
/// keep.
///
/// @param costs   gets the costs that need no counting
/// @param cutoffs gets a topic and what it no longer keeps
record SettingCosts(RequestSender kafka, SurveyedTopics topics, List<Cost> costs, BiConsumer<String, Cutoff> cutoffs) {

    /// Several changes of a resource count together: one may cancel the effect of another.
    void addAll(List<Effect.SettingsChanged> effects) throws InterruptedException {
        var merged = new LinkedHashMap<ConfigResource, Map<String, @Nullable String>>();
        for (var effect : effects)
            merged.computeIfAbsent(effect.resource(), _ -> new LinkedHashMap<>())
                    .putAll(effect.changes());
        var others = describe(merged.keySet());
        for (var entry : merged.entrySet()) {
            var resource = entry.getKey();
            boolean isTopic = resource.type() == ConfigResource.Type.TOPIC;
            var settings = isTopic ? topics.settings(resource.name()) : others.getOrDefault(resource, List.of());
            if (!isTopic || !topics.isMissing(resource.name()))
                add(new SettingChange(resource, entry.getValue(), settings));
        }
    }

    /// The settings of the resources that are no topics.
    private Map<ConfigResource, List<Setting>> describe(Set<ConfigResource> resources) throws InterruptedException {
        var wanted = resources.stream()
                .filter(resource -> resource.type() != ConfigResource.Type.TOPIC)
                .toList();
        var found = ifAnswered(() -> BatchedQueries.run(kafka, wanted, (batched, resource) -> {
            var name = resource.isDefault() ? Integer.toString(kafka.nodeId()) : resource.name();
            return Map.entry(
                    resource, Setting.of(batched, resource.type(), name).orElse(List.of()));
        }));
        return found.orElse(List.of()).stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private void add(SettingChange change) throws InterruptedException {
        costs.addAll(change.costs());
        var after = new RetentionRules(change::after);
        if (change.concerns(TopicSettings.REPLICATION_FACTOR.name()))
            addReplicas(change.resource().name(), after.limit(TopicSettings.REPLICATION_FACTOR));
        if (RetentionRules.SETTINGS.stream().noneMatch(change::concerns)) return;
        if (change.settings().isEmpty()) addUnknown(change.subject());
        else if (change.resource().type() == ConfigResource.Type.BROKER) addDefaults(change);
        else
            for (var cutoff : after.cutoffsSince(new RetentionRules(change::before)))
                cutoffs.accept(change.resource().name(), cutoff);
    }

    /// The default factor only adds replicas.
    private void addReplicas(String topic, long wanted) {
        if (wanted == Long.MAX_VALUE) return;
        var present = TopicMetadata.partitions(topics.metadata(List.of(topic))).values().stream()
                .map(partition -> partition.replicaNodes().size())
                .max(Integer::compare);
        if (present.isPresent() && present.get() <= wanted) return;
        var text = "fewer replicas, %s -> %d"
                .formatted(present.map(String::valueOf).orElse("unknown"), wanted);
        costs.add(new Cost(
                Kind.REPLICAS,
                "topic " + topic,
                text,
                present.map(count -> count - wanted).orElse(null)));
    }

    /// A stricter default also holds for the topics that the user may not see.
    private void addDefaults(SettingChange change) throws InterruptedException {
        var stricter = cutoffsOfDefaults(change, Map.of());
        for (var cutoff : stricter)
            costs.add(new Cost(
                    Kind.RETENTION,
                    change.subject(),
                    "in every topic with the default, records " + cutoff.fate(),
                    null));
        var names = ifAnswered(() -> TopicMetadata.overview(kafka)).orElse(List.of()).stream()
                .filter(topic -> !topic.isInternal())
                .map(MetadataResponseTopic::name)
                .toList();
        if (!stricter.isEmpty() && !areAllTopics(names)) addUnknown("topics that are hidden from you");
        topics.describe(names, List.of());
        for (var topic : names) {
            var settings = topics.settings(topic);
            if (settings.isEmpty() && !stricter.isEmpty()) addUnknown("topic " + topic);
            if (settings.isEmpty() || topics.isView(topic)) continue;
            var own = settings.stream()
                    .filter(setting -> setting.source().equals(Setting.TOPIC))
                    .toList();
            for (var cutoff : cutoffsOfDefaults(change, Setting.values(own))) cutoffs.accept(topic, cutoff);
        }
    }

    /// DescribeLogDirs needs only the permission to describe the cluster, and lists the replicas of all topics.
    private boolean areAllTopics(List<String> names) throws InterruptedException {
        return ifAnswered(() -> ReplicaSizes.of(kafka))
                .filter(sizes -> sizes.isComplete() && Set.copyOf(names).containsAll(sizes.topicsWithRecords()))
                .isPresent();
    }

    /// A partition that has objects in the store stays tiered if only the default changes.
    private static List<Cutoff> cutoffsOfDefaults(SettingChange change, Map<String, String> own) {
        var before =
                new RetentionRules(name -> Optional.ofNullable(own.get(name)).or(() -> change.before(name)));
        var after =
                new RetentionRules(name -> Optional.ofNullable(own.get(name)).or(() -> change.after(name)));
        return after.cutoffsSince(before).stream()
                .filter(cutoff -> !(cutoff instanceof Cutoff.OnlyInStore))
                .toList();
    }

    private void addUnknown(String subject) {
        costs.add(new Cost(
                Kind.RECORDS,
                subject,
                "an unknown number of records may be deleted: the settings cannot be read",
                null));
    }
}
