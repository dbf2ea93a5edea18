package io.millrace.cli.apply;

import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.config.Setting;
import io.millrace.client.link.LinkRequests;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.queue.NewQueue;
import io.millrace.client.queue.QueueQueries;
import io.millrace.client.topic.DeleteTopics;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.config.TopicSettings;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The topics, views and queues that the user may see, before the first change.
final class ExistingTopics {

    /// The internal topics of Kafka Streams. Foreign-key joins add suffixes in the names of their subjects.
    static final Pattern STREAMS = Pattern.compile(
            ".*-(changelog|repartition|subscription-(registration|response)-.*topic(-(fk|pk|vh))?)",
            Pattern.CASE_INSENSITIVE);

    private final RequestSender kafka;
    private final SortedMap<String, MetadataResponseTopic> topics = new TreeMap<>();
    private final Map<String, List<Setting>> settings;

    /// The topics of each share group. Null until it is needed.
    private @Nullable SortedMap<String, List<String>> shareGroups;

    /// The link of each mirror. Null until it is needed.
    private @Nullable Map<String, String> links;

    ExistingTopics(RequestSender kafka) throws IOException, InterruptedException {
        this.kafka = kafka;
        for (var topic : TopicMetadata.all(kafka)) if (!topic.isInternal()) topics.put(topic.name(), topic);
        this.settings = Setting.ofTopics(kafka, topics.keySet(), null);
    }

    boolean has(String topic) {
        return topics.containsKey(topic);
    }

    /// Deletes these of the topics, and no later topics of their names.
    DeleteTopics deletionOf(List<String> names) {
        return DeleteTopics.of(names.stream()
                .map(name -> Objects.requireNonNull(topics.get(name)))
                .toList());
    }

    int partitions(String topic) {
        return Objects.requireNonNull(topics.get(topic)).partitions().size();
    }

    /// Null if the topic follows the cluster's default.
    @Nullable
    Integer chosenReplicas(String topic) throws IOException, InterruptedException {
        var factor = Setting.valueIn(settings(topic), TopicSettings.REPLICATION_FACTOR);
        return factor.matches("[0-9]+") ? Integer.valueOf(factor) : null;
    }

    boolean isCompacted(String topic) throws IOException, InterruptedException {
        return Setting.policy(settings(topic)).isCompacted();
    }

    /// A partition that moves has more replicas for a while, so the setting counts, or else the lowest number.
    int replicas(String topic) throws IOException, InterruptedException {
        var chosen = chosenReplicas(topic);
        if (chosen != null) return chosen;
        return Objects.requireNonNull(topics.get(topic)).partitions().stream()
                .mapToInt(partition -> partition.replicaNodes().size())
                .min()
                .orElse(0);
    }

    /// The settings of the topic itself, without its number of replicas.
    SortedMap<String, String> config(String topic) throws IOException, InterruptedException {
        var own = new TreeMap<String, String>();
        for (var setting : settings(topic))
            if (setting.source().equals(Setting.TOPIC) && setting.value() != null)
                own.put(setting.name(), setting.value());
        own.remove(TopicSettings.REPLICATION_FACTOR.name());
        return own;
    }

    Optional<ViewDefinition> view(String topic) throws IOException, InterruptedException {
        return has(topic) ? ViewDefinition.in(settings(topic)) : Optional.empty();
    }

    /// The topic that has the records, as far as the user may know.
    String sourceOf(String topic) {
        return ViewDefinition.in(settings.getOrDefault(topic, List.of()))
                .map(ViewDefinition::source)
                .orElse(topic);
    }

    Set<String> names() {
        return topics.keySet();
    }

    /// Why `export` does not write a topic, and `--prune` does not delete it.
    ///
    /// @param hasOwner then a file has declared it, whatever its name suggests
    Optional<String> whyUnmanaged(String topic, boolean hasOwner) throws IOException, InterruptedException {
        if (links().containsKey(topic)) return Optional.of("it is a mirror of link " + links().get(topic));
        if (topic.equals("_schemas")) return Optional.of("it belongs to the schema registry");
        if (hasOwner) return Optional.empty();
        if (topic.startsWith("_")) return Optional.of("it is named like the topic of a tool");
        if (topic.toLowerCase(Locale.ROOT).startsWith("dlq."))
            return Optional.of("it is named like a dead-letter topic");
        return STREAMS.matcher(topic).matches()
                ? Optional.of("it is named like a topic of Kafka Streams")
                : Optional.empty();
    }

    private Map<String, String> links() throws IOException, InterruptedException {
        if (links != null) return links;
        var found = new HashMap<String, String>();
        // a tenant may not see links
        if (seesCluster())
            for (var link : new LinkRequests(kafka).list())
                for (var mirror : link.mirrors())
                    if (!mirror.state().isDetached()) found.put(mirror.topic(), link.name());
        links = found;
        return found;
    }

    SortedMap<String, List<String>> shareGroups() throws IOException, InterruptedException {
        if (shareGroups != null) return shareGroups;
        var found = new TreeMap<String, List<String>>();
        var queries = new QueueQueries(kafka);
        for (var name : queries.names()) found.put(name, queries.topics(name));
        shareGroups = found;
        return found;
    }

    Optional<NewQueue> queue(String name) throws IOException, InterruptedException {
        return new QueueQueries(kafka).definition(name);
    }

    Optional<NewQueue> queueWithDefaults(String name) throws IOException, InterruptedException {
        return new QueueQueries(kafka).definitionWithDefaults(name);
    }

    /// Whether the user sees all links and groups.
    boolean seesCluster() throws IOException, InterruptedException {
        return PermissionCheck.missing(kafka, List.of(Permission.onCluster(Operation.DESCRIBE)))
                .isEmpty();
    }

    /// The groups in `retention.consumers` of a topic.
    List<String> consumers(String topic) throws IOException, InterruptedException {
        return has(topic) ? Setting.policy(settings(topic)).consumers() : List.of();
    }

    /// The groups among them that may be queues of other tenants.
    List<String> hiddenConsumers(String topic) throws IOException, InterruptedException {
        var needed = consumers(topic).stream()
                .filter(group -> !group.equals(TopicSettings.ALL_CONSUMERS))
                .map(group -> Permission.onGroup(Operation.DESCRIBE, group))
                .toList();
        return PermissionCheck.missing(kafka, needed).stream()
                .map(Permission::name)
                .toList();
    }

    /// An interrupted deletion leaves a share group without topics and workers.
    boolean isLeftOver(String group) throws IOException, InterruptedException {
        return List.of().equals(shareGroups().get(group))
                && List.of().equals(new QueueQueries(kafka).describe(group).workers());
    }

    /// Whether the queue of this name has the topic as its own.
    boolean isOfQueue(String topic) throws IOException, InterruptedException {
        return shareGroups().containsKey(topic)
                && queue(topic).filter(queue -> queue.topic() == null).isPresent();
    }

    private List<Setting> settings(String topic) throws IOException, InterruptedException {
        var found = settings.get(topic);
        if (found != null) return found;
        throw TopicMetadata.refusal(
                kafka, Errors.TOPIC_AUTHORIZATION_FAILED, topic, Subject.topic(topic), Operation.DESCRIBE_CONFIGS);
    }
}
