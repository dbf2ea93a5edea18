package io.millrace.client.cost;

import static io.millrace.client.LimitedSender.ifAnswered;

import io.millrace.client.Call;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.deadletter.DeadLetterSelection;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.config.TopicSettings;
import io.millrace.config.ViewSettings;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.RetentionPreviewField;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.jspecify.annotations.Nullable;

/// What a survey has found out about topics. It asks about many topics at once.
final class SurveyedTopics {

    private static final List<String> SETTINGS = Stream.concat(
                    RetentionRules.SETTINGS.stream(),
                    Stream.of(
                            ViewSettings.SOURCE.name(),
                            TopicSettings.DELIVERY_DELAY.name(),
                            DeadLetterSelection.TOPIC_SETTING))
            .toList();

    /// Further topics are counted by their offsets.
    private static final Duration MAX_SCAN_TIME = Duration.ofSeconds(2);

    private final RequestSender kafka;
    private final Map<String, OccupiedOffsets> stored = new HashMap<>();
    private final Map<String, MetadataResponseTopic> metadata = new HashMap<>();
    private final Map<String, List<Setting>> settings = new HashMap<>();
    private final OffsetBounds bounds = new OffsetBounds(new HashMap<>(), new HashMap<>());
    private long scanNs;

    SurveyedTopics(RequestSender kafka) {
        this.kafka = kafka;
    }

    /// Asks for the partitions and the settings of those topics that are not described yet.
    void describe(Collection<String> topics, Collection<String> furtherSettings) throws InterruptedException {
        var wanted = topics.stream()
                .distinct()
                .filter(topic -> !metadata.containsKey(topic))
                .toList();
        if (wanted.isEmpty()) return;
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(MetadataRequest.convertToMetadataRequestTopic(wanted));
        ifAnswered(() -> kafka.send(Call.of(request)))
                .ifPresent(response -> response.topics().forEach(topic -> metadata.put(topic.name(), topic)));
        var names = Stream.concat(SETTINGS.stream(), furtherSettings.stream())
                .distinct()
                .toList();
        ifAnswered(() -> Setting.ofTopics(kafka, wanted, names)).ifPresent(settings::putAll);
    }

    /// Asks for the first and the end offsets of topics.
    void measure(Collection<String> topics) throws InterruptedException {
        describe(topics, List.of());
        bounds.startOffsets().putAll(lookUp(partitions(topics), OffsetLookup.EARLIEST));
        bounds.endOffsets().putAll(lookUp(bounds.startOffsets().keySet(), OffsetLookup.LATEST));
    }

    /// Leaves out the partitions that are not answered.
    Map<TopicPartition, Long> lookUp(Collection<TopicPartition> partitions, long timestamp)
            throws InterruptedException {
        return ifAnswered(() -> new PartitionOffsets(kafka).findReachable(partitions, timestamp))
                .orElse(Map.of());
    }

    /// The first offsets that the leaders would keep with this retention. Leaves out the partitions that are not
    /// answered, or whose leaders cannot tell.
    Map<TopicPartition, Long> startsWith(Collection<String> topics, RetentionPreviewField retention)
            throws InterruptedException {
        var byLeader = new HashMap<Integer, Map<String, ListOffsetsTopic>>();
        TopicMetadata.partitions(metadata(topics)).forEach((each, state) -> {
            if (state.leaderId() < 0 || isEmpty(each)) return;
            var asked = new ListOffsetsPartition()
                    .setPartitionIndex(each.partition())
                    .setTimestamp(OffsetLookup.EARLIEST);
            byLeader.computeIfAbsent(state.leaderId(), _ -> new HashMap<>())
                    .computeIfAbsent(each.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(retention.addTo(asked));
        });
        var responses = NodeRequests.sendToAll(byLeader.keySet(), leader -> {
            var asked = List.copyOf(byLeader.getOrDefault(leader, Map.of()).values());
            return kafka.send(
                    leader,
                    Call.of(new ListOffsetsRequestData().setReplicaId(-1).setTopics(asked)),
                    kafka.timeout());
        });
        var starts = new HashMap<TopicPartition, Long>();
        for (var response : responses.values())
            for (var topic : response.topics())
                for (var each : topic.partitions())
                    if (PrivateTag.RETENTION_PREVIEW.isIn(each))
                        starts.put(new TopicPartition(topic.name(), each.partitionIndex()), each.offset());
        return starts;
    }

    private boolean isEmpty(TopicPartition partition) {
        return bounds.endOffset(partition) <= bounds.startOffset(partition);
    }

    /// Finds out which offsets of a measured topic have records, unless that was tried or has taken too long.
    void scan(String topic) throws InterruptedException {
        var described = metadata.get(topic);
        if (described == null || stored.containsKey(topic) || scanNs >= MAX_SCAN_TIME.toNanos()) return;
        long beganNs = System.nanoTime();
        stored.put(
                topic, ifAnswered(() -> OccupiedOffsets.scan(kafka, described)).orElse(OccupiedOffsets.UNKNOWN));
        scanNs += System.nanoTime() - beganNs;
    }

    /// The records of a measured partition from `first` to before `end`; see [#isCountExact].
    long count(TopicPartition partition, long first, long end) {
        return stored.getOrDefault(partition.topic(), OccupiedOffsets.UNKNOWN).count(partition.partition(), first, end);
    }

    /// False if counts in the topic are upper bounds, because they include offsets that were not scanned.
    boolean isCountExact(String topic) {
        var records = stored.getOrDefault(topic, OccupiedOffsets.UNKNOWN);
        return partitions(List.of(topic)).stream()
                .allMatch(each -> isEmpty(each) || records.isExact(each.partition(), bounds.endOffset(each)));
    }

    /// Adds up a figure over the partitions of a measured topic that are not empty.
    ///
    /// @param figure null if it is unknown
    Tally sum(String topic, Function<TopicPartition, @Nullable Long> figure) {
        var partitions = partitions(List.of(topic));
        var sum = new Tally(0, !partitions.isEmpty() || isMissing(topic));
        for (var each : partitions)
            if (!bounds.endOffsets().containsKey(each)) sum = sum.plus(null);
            else if (!isEmpty(each)) sum = sum.plus(figure.apply(each));
        return sum;
    }

    OffsetBounds bounds() {
        return bounds;
    }

    /// Whether the cluster has said that the topic does not exist. An earlier step may create it.
    boolean isMissing(String topic) {
        var found = metadata.get(topic);
        return found != null && found.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code();
    }

    List<MetadataResponseTopic> metadata(Collection<String> topics) {
        return topics.stream()
                .flatMap(topic -> Stream.ofNullable(metadata.get(topic)))
                .toList();
    }

    Set<TopicPartition> partitions(Collection<String> topics) {
        return TopicMetadata.partitions(metadata(topics)).keySet();
    }

    /// Empty if they are unknown.
    List<Setting> settings(String topic) {
        return settings.getOrDefault(topic, List.of());
    }

    RetentionRules rules(String topic) {
        var values = Setting.values(settings(topic));
        return new RetentionRules(name -> Optional.ofNullable(values.get(name)));
    }

    /// The source of a view, or else the topic itself.
    String source(String topic) {
        return ViewDefinition.in(settings(topic)).map(ViewDefinition::source).orElse(topic);
    }

    boolean isView(String topic) {
        return !source(topic).equals(topic);
    }

    boolean hasDeadLetters(String topic) {
        return DeadLetterSelection.isDeadLetterTopic(
                topic, Setting.valueIn(settings(topic), TopicSettings.DEAD_LETTER_QUEUE));
    }
}
