package io.millrace.http.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.Call;
import io.millrace.client.TestSession;
import io.millrace.client.UnansweredException;
import io.millrace.metadata.history.EpochGaps;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.link.MirrorState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// The topic `_schemas` of a cluster with one leader, and how nodes use it.
final class SchemasInMemory extends TestSession implements SchemaAppends {

    /// What goes wrong with an append.
    enum Fault {
        NONE,
        /// The batch is appended, but the sender does not learn that.
        LOST_RESPONSE,
        /// The batch is not appended, and the sender does not learn that.
        LOST_REQUEST
    }

    private static final Uuid TOPIC = new Uuid(1, 1);

    private final List<SimpleRecord> log = new ArrayList<>();

    /// The offsets before this one are compacted, and their tombstones have expired.
    private int compactedEnd;

    final Deque<Fault> faults = new ArrayDeque<>();
    volatile boolean canBeRead = true;

    /// So many responses have no records, although there are some: a leader may have to read from its disk first.
    int emptyFetches;

    final AtomicInteger refusedReads = new AtomicInteger();

    /// How often a request has prepared to wait for a leader.
    final AtomicInteger leaderSearches = new AtomicInteger();

    SchemasInMemory() {
        super(1, "Node:1", new ClusterCreated("cluster"));
    }

    @Override
    public Duration failoverTimeout() {
        leaderSearches.incrementAndGet();
        return Duration.ZERO;
    }

    /// Another topic with the same name takes its place.
    void recreate() {
        var other = new Uuid(1, 2);
        change(new TopicDeleted(TOPIC));
        change(new TopicCreated(other, SchemaTopic.NAME));
        change(new PartitionCreated(other, 0, PartitionState.ofReplicas(List.of(1))));
    }

    void loseLeader() {
        canBeRead = false;
        var partition = PartitionState.ofReplicas(List.of(1)).withLeader(PartitionState.NO_LEADER);
        change(new PartitionChanged(TOPIC, 0, partition));
    }

    /// An unclean election.
    synchronized void loseLastRecord() {
        log.removeLast();
        var state = image().topic(TOPIC).orElseThrow().partitions().getFirst();
        change(new PartitionChanged(TOPIC, 0, state.nextEpoch().asUnclean(ClusterLevel.NEWEST)));
    }

    /// Adds a topic as a restore leaves it.
    void restoreOtherTopic() {
        var id = new Uuid(2, 2);
        change(
                new TopicCreated(id, "orders"),
                new PartitionCreated(
                        id, 0, PartitionState.ofReplicas(List.of(1)).inEpoch(EpochGaps.RESTORE)));
    }

    /// A full outage at the newest feature level, with a new leader.
    void fork(Fork.Cause cause) {
        if (!History.isRecorded(image()))
            change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number()), Forks.first(image(), 0));
        long nowMs = Duration.ofDays(image().properties().forks().size()).toMillis();
        change(Forks.afterOutage(image(), cause, 1, nowMs).toArray(MetadataRecord[]::new));
    }

    void detach(MirrorState state) {
        var origin = new Mirror.Origin(SchemaTopic.NAME, new Uuid(3, 3), List.of("source"));
        change(new MetadataRecord.MirrorSet(TOPIC, new Mirror(new Uuid(4, 4), origin, state, "")));
    }

    synchronized void compact() {
        compactedEnd = log.size();
    }

    private boolean isRemoved(int offset) {
        var record = log.get(offset);
        return offset < compactedEnd
                && (record.value() == null
                        || log.subList(offset + 1, compactedEnd).stream()
                                .anyMatch(later -> later.key().equals(record.key())));
    }

    synchronized int size() {
        return log.size();
    }

    /// Appends as a client does that knows nothing of the nodes.
    synchronized void append(String key, String value) {
        log.add(new SimpleRecord(0, key.getBytes(UTF_8), value.getBytes(UTF_8)));
    }

    @Override
    public synchronized Errors append(int leader, Uuid topic, long logEnd, ByteBuffer batch, Duration timeout)
            throws UnansweredException {
        var fault = faults.isEmpty() ? Fault.NONE : faults.remove();
        if (fault == Fault.LOST_REQUEST) throw new UnansweredException("lost request");
        if (logEnd != log.size()) return Errors.OFFSET_OUT_OF_RANGE;
        StreamSupport.stream(MemoryRecords.readableRecords(batch).records().spliterator(), false)
                .map(SimpleRecord::new)
                .forEach(log::add);
        if (fault == Fault.LOST_RESPONSE) throw new UnansweredException("lost response");
        return Errors.NONE;
    }

    @Override
    public synchronized <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout)
            throws UnansweredException {
        if (!canBeRead) {
            refusedReads.incrementAndGet();
            throw new UnansweredException("no connection");
        }
        return call.responseType()
                .cast(
                        switch (call.request()) {
                            case CreateTopicsRequestData create -> create(create);
                            case FetchRequestData fetch -> fetch(fetch);
                            case ListOffsetsRequestData lookup -> end(lookup);
                            case MetadataRequestData _ -> new MetadataResponseData();
                            default ->
                                throw new IllegalArgumentException(call.api().toString());
                        });
    }

    private CreateTopicsResponseData create(CreateTopicsRequestData request) {
        var topic = request.topics().iterator().next();
        var resource = new ConfigResource(ConfigResource.Kind.TOPIC, topic.name());
        var policy = topic.configs().find("cleanup.policy").value();
        if (image().topic(topic.name()).isEmpty())
            change(
                    new TopicCreated(TOPIC, topic.name()),
                    new PartitionCreated(TOPIC, 0, PartitionState.ofReplicas(List.of(1))),
                    new ConfigSet(resource, "cleanup.policy", policy));
        var response = new CreateTopicsResponseData();
        response.topics().add(new CreatableTopicResult().setName(topic.name()));
        return response;
    }

    private ListOffsetsResponseData end(ListOffsetsRequestData request) {
        var partition = new ListOffsetsPartitionResponse().setOffset(log.size());
        return new ListOffsetsResponseData()
                .setTopics(List.of(new ListOffsetsTopicResponse()
                        .setName(request.topics().getFirst().name())
                        .setPartitions(List.of(partition))));
    }

    private FetchResponseData fetch(FetchRequestData request) {
        var topic = request.topics().getFirst();
        int position = (int) topic.partitions().getFirst().fetchOffset();
        boolean isEmpty = emptyFetches > 0;
        if (isEmpty) emptyFetches--;
        var records =
                MemoryRecords.builder(ByteBuffer.allocate(1024), Compression.NONE, TimestampType.CREATE_TIME, position);
        for (int offset = position; offset < log.size() && !isEmpty; offset++)
            if (!isRemoved(offset)) records.appendWithOffset(offset, log.get(offset));
        var partition = new PartitionData().setHighWatermark(log.size()).setRecords(records.build());
        return new FetchResponseData()
                .setResponses(List.of(
                        new FetchableTopicResponse().setTopic(topic.topic()).setPartitions(List.of(partition))));
    }
}
