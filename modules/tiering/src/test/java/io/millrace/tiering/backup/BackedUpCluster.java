package io.millrace.tiering.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.StoreClockSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.StoreClock;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.wire.SkippedEndField;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// A cluster whose only node responds with what a test has put here.
final class BackedUpCluster implements ClusterClient {

    static final PartitionId ORDERS = new PartitionId(new Uuid(1, 1), 0);
    static final Uuid SCHEMAS = new Uuid(1, 2);

    /// The offsets in [#ORDERS] by group; -1 for a share group whose state cannot be read.
    final Map<String, Long> offsets = new TreeMap<>();

    /// Their coordinators are loading: they are not listed, and requests for them fail.
    final Set<String> loading = new HashSet<>();

    final List<LogRecord> schemaLog = new ArrayList<>();

    /// Of all share groups.
    long skippedEnd;

    boolean isDown;
    int fetches;

    private ClusterImage image = ClusterImage.EMPTY;

    BackedUpCluster(String clusterId) {
        apply(new ClusterCreated(clusterId));
        createTopic("orders", ORDERS.topicId());
        createTopic(TopicNameRules.SCHEMAS, SCHEMAS);
        createTopic(TopicNameRules.CONSUMER_OFFSETS, new Uuid(1, 3));
    }

    private void createTopic(String name, Uuid id) {
        apply(new TopicCreated(id, name), new PartitionCreated(id, 0, PartitionState.ofReplicas(List.of(1))));
    }

    void apply(MetadataRecord... records) {
        image = image.after(List.of(records), image.index() + 1);
    }

    void setClock(long nowMs) {
        apply(new StoreClockSet(new StoreClock(nowMs, 0, 0)));
    }

    static LogRecord schema(String key, @Nullable String value) {
        return LogRecord.of(7, UTF_8.encode(key), value == null ? null : UTF_8.encode(value));
    }

    /// Names that begin with `share` are those of share groups.
    static GroupOffsets group(String name, long offset) {
        return new GroupOffsets(name, name.startsWith("share"), List.of(new GroupOffsets.Entry(ORDERS, offset, "")));
    }

    @Override
    public ClusterImage image() {
        return image;
    }

    @Override
    public Map<String, String> topicDefaults() {
        return Map.of("retention.ms", "-1");
    }

    @Override
    public <R extends ApiMessage> Promise<Optional<R>> send(
            int node, ApiKeys api, int version, ApiMessage request, Class<R> type) {
        if (isDown) return Promise.completed(Optional.empty());
        return Promise.completed(Optional.of(type.cast(
                switch (request) {
                    case ListGroupsRequestData _ -> listGroups();
                    case OffsetFetchRequestData fetch ->
                        new OffsetFetchResponseData()
                                .setGroups(fetch.groups().stream()
                                        .map(group -> committed(group.groupId()))
                                        .toList());
                    case DescribeShareGroupOffsetsRequestData describe ->
                        new DescribeShareGroupOffsetsResponseData()
                                .setGroups(describe.groups().stream()
                                        .map(group -> started(group.groupId()))
                                        .toList());
                    case AlterShareGroupOffsetsRequestData alter -> alter(alter);
                    case ListOffsetsRequestData list ->
                        listOffset(
                                list.topics().getFirst().partitions().getFirst().timestamp());
                    case FetchRequestData fetch ->
                        fetch((int) fetch.topics()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .fetchOffset());
                    default -> throw new AssertionError(request);
                })));
    }

    private ListGroupsResponseData listGroups() {
        return new ListGroupsResponseData()
                .setGroups(offsets.keySet().stream()
                        .filter(name -> !loading.contains(name))
                        .map(name -> new ListedGroup()
                                .setGroupId(name)
                                .setGroupType(name.startsWith("share") ? "share" : "classic"))
                        .toList());
    }

    private OffsetFetchResponseGroup committed(String name) {
        var group = new OffsetFetchResponseGroup().setGroupId(name);
        if (loading.contains(name)) return group.setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        var offset = offsets.get(name);
        if (offset == null) return group;
        var partition = new OffsetFetchResponsePartitions().setCommittedOffset(offset);
        return group.setTopics(List.of(
                new OffsetFetchResponseTopics().setTopicId(ORDERS.topicId()).setPartitions(List.of(partition))));
    }

    private DescribeShareGroupOffsetsResponseGroup started(String name) {
        var group = new DescribeShareGroupOffsetsResponseGroup().setGroupId(name);
        var offset = offsets.get(name);
        if (offset == null) return group.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code());
        var partition = SkippedEndField.with(skippedEnd, new DescribeShareGroupOffsetsResponsePartition())
                .setStartOffset(offset);
        return group.setTopics(List.of(new DescribeShareGroupOffsetsResponseTopic()
                .setTopicId(ORDERS.topicId())
                .setPartitions(List.of(partition))));
    }

    private AlterShareGroupOffsetsResponseData alter(AlterShareGroupOffsetsRequestData request) {
        skippedEnd = SkippedEndField.read(
                request.topics().iterator().next().partitions().getFirst());
        return new AlterShareGroupOffsetsResponseData();
    }

    private ListOffsetsResponseData listOffset(long timestamp) {
        var partition = new ListOffsetsPartitionResponse()
                .setOffset(timestamp == ListOffsetsRequest.LATEST_TIMESTAMP ? schemaLog.size() : 0);
        return new ListOffsetsResponseData()
                .setTopics(List.of(new ListOffsetsTopicResponse().setPartitions(List.of(partition))));
    }

    /// One record at a time.
    private FetchResponseData fetch(int offset) {
        fetches++;
        var batch = new BatchBuilder()
                .add(schemaLog.get(offset))
                .startingAt(offset, 0)
                .build();
        var partition = new PartitionData().setRecords(MemoryRecords.readableRecords(batch));
        return new FetchResponseData()
                .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(partition))));
    }

    @Override
    public Promise<Errors> append(PartitionId partition, ByteBuffer batch) {
        for (var record : MemoryRecords.readableRecords(batch).records())
            schemaLog.add(LogRecord.of(record.timestamp(), record.key(), record.value()));
        return Promise.completed(Errors.NONE);
    }
}
