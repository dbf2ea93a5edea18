package io.millrace.client.share;

import io.millrace.client.Call;
import io.millrace.client.TestSession;
import io.millrace.client.UnansweredException;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.wire.LeaseField;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// The coordinator of a share group, and the leaders of the topic `jobs`: node 1 has the partitions 0 and 1, and
/// node 2 has partition 2.
final class LeadersInMemory extends TestSession {

    static final Uuid JOBS = new Uuid(1, 1);

    private static final String AVAILABLE = "";
    private static final String FINISHED = "finished";

    final Set<String> members = ConcurrentHashMap.newKeySet();
    final AtomicInteger fetches = new AtomicInteger();
    final AtomicInteger probes = new AtomicInteger();

    /// The errors of the next acknowledgements.
    final Queue<Errors> acknowledgeErrors = new ConcurrentLinkedQueue<>();

    /// This many heartbeats get no partitions.
    final AtomicInteger emptyAssignments = new AtomicInteger();

    volatile int throttleMs;

    /// The node that does not answer.
    volatile int silentNode = -1;

    /// For each offset the lease that holds it, [#AVAILABLE] or [#FINISHED]; by partition.
    private final List<List<String>> states = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

    /// Offsets without a record, in each partition.
    private final Set<Long> gaps = new HashSet<>();

    LeadersInMemory() {
        super(
                1,
                "User:ada",
                new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.QUEUES.number()),
                new TopicCreated(JOBS, "jobs"),
                new PartitionCreated(JOBS, 0, PartitionState.ofReplicas(List.of(1))),
                new PartitionCreated(JOBS, 1, PartitionState.ofReplicas(List.of(1))),
                new PartitionCreated(JOBS, 2, PartitionState.ofReplicas(List.of(2))));
    }

    synchronized void append(int partition, int count) {
        states.get(partition).addAll(Collections.nCopies(count, AVAILABLE));
        notifyAll();
    }

    synchronized void removeRecord(long offset) {
        gaps.add(offset);
    }

    synchronized void expireLock(Receipt receipt) {
        states.get(receipt.partition().index()).set((int) receipt.offset(), AVAILABLE);
    }

    synchronized int available(int partition) {
        return Collections.frequency(states.get(partition), AVAILABLE);
    }

    synchronized int finished(int partition) {
        return Collections.frequency(states.get(partition), FINISHED);
    }

    @Override
    public synchronized <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout)
            throws UnansweredException, InterruptedException {
        if (node == silentNode) throw new UnansweredException("no response");
        return call.responseType()
                .cast(
                        switch (call.request()) {
                            case FindCoordinatorRequestData _ ->
                                new FindCoordinatorResponseData()
                                        .setCoordinators(
                                                List.of(new FindCoordinatorResponseData.Coordinator().setNodeId(1)));
                            case ShareGroupHeartbeatRequestData heartbeat -> heartbeat(heartbeat);
                            case ShareFetchRequestData fetch ->
                                LeaseField.read(fetch).orElseThrow().isProbe() ? probe(fetch) : fetch(fetch);
                            case ShareAcknowledgeRequestData acknowledge -> acknowledge(acknowledge);
                            default ->
                                throw new IllegalArgumentException(call.api().toString());
                        });
    }

    private ShareGroupHeartbeatResponseData heartbeat(ShareGroupHeartbeatRequestData request) {
        if (request.memberEpoch() < 0) members.remove(request.memberId());
        else members.add(request.memberId());
        var assignment = new ShareGroupHeartbeatResponseData.Assignment();
        boolean isEmpty = emptyAssignments.getAndDecrement() > 0;
        if (!isEmpty)
            assignment
                    .topicPartitions()
                    .add(new ShareGroupHeartbeatResponseData.TopicPartitions()
                            .setTopicId(JOBS)
                            .setPartitions(List.of(0, 1, 2)));
        return new ShareGroupHeartbeatResponseData()
                .setMemberEpoch(1)
                .setHeartbeatIntervalMs(isEmpty ? 600_000 : 20)
                .setAssignment(assignment);
    }

    private ShareFetchResponseData probe(ShareFetchRequestData request) throws InterruptedException {
        probes.incrementAndGet();
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.maxWaitMs());
        while (deadlineNs - System.nanoTime() > 0) {
            for (var wanted : request.topics().find(JOBS).partitions())
                if (available(wanted.partitionIndex()) > 0)
                    return responseWith(List.of(new PartitionData().setPartitionIndex(wanted.partitionIndex())));
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
        }
        return new ShareFetchResponseData();
    }

    private ShareFetchResponseData fetch(ShareFetchRequestData request) {
        fetches.incrementAndGet();
        int left = request.maxRecords();
        var partitions = new ArrayList<PartitionData>();
        for (var wanted : request.topics().find(JOBS).partitions()) {
            var data = acquire(wanted.partitionIndex(), request.memberId(), left);
            left -= data.acquiredRecords().size();
            partitions.add(data);
        }
        return responseWith(partitions).setThrottleTimeMs(throttleMs);
    }

    private PartitionData acquire(int partition, String lease, int max) {
        var data = new PartitionData().setPartitionIndex(partition);
        var ofPartition = states.get(partition);
        try (var batch =
                MemoryRecords.builder(ByteBuffer.allocate(1 << 10), Compression.NONE, TimestampType.CREATE_TIME, 0)) {
            for (int offset = 0;
                    offset < ofPartition.size() && data.acquiredRecords().size() < max;
                    offset++) {
                if (!ofPartition.get(offset).equals(AVAILABLE)) continue;
                ofPartition.set(offset, lease);
                data.acquiredRecords()
                        .add(new AcquiredRecords().setFirstOffset(offset).setLastOffset(offset));
                if (!gaps.contains((long) offset)) batch.appendWithOffset(offset, 0, null, new byte[100_000]);
            }
            return data.setRecords(batch.build());
        }
    }

    private static ShareFetchResponseData responseWith(List<PartitionData> partitions) {
        var response = new ShareFetchResponseData();
        response.responses()
                .add(new ShareFetchableTopicResponse().setTopicId(JOBS).setPartitions(partitions));
        return response;
    }

    private ShareAcknowledgeResponseData acknowledge(ShareAcknowledgeRequestData request) {
        var partition = request.topics().find(JOBS).partitions().iterator().next();
        var ofPartition = states.get(partition.partitionIndex());
        var changed = new ArrayList<>(ofPartition);
        var code = Objects.requireNonNullElse(acknowledgeErrors.poll(), Errors.NONE);
        for (var batch : partition.acknowledgementBatches()) {
            var state = batch.acknowledgeTypes().getFirst() == AcknowledgeType.RELEASE.id ? AVAILABLE : FINISHED;
            for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++)
                if (!changed.set((int) offset, state).equals(request.memberId())) code = Errors.INVALID_RECORD_STATE;
        }
        if (code == Errors.NONE) Collections.copy(ofPartition, changed);
        var topic = new ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse().setTopicId(JOBS);
        topic.partitions().add(new ShareAcknowledgeResponseData.PartitionData().setErrorCode(code.code()));
        var response = new ShareAcknowledgeResponseData();
        response.responses().add(topic);
        return response;
    }
}
