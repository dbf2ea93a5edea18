package io.millrace.client.read;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.UnansweredException;
import io.millrace.client.topic.PartitionLeaders;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/// Wakes requests that wait for new records. One thread per leader waits for all of them, with one fetch for all
/// their partitions, so thousands of waiting requests cost the leaders nothing.
///
/// What was written, a request fetches itself, with the rights of its user. Any thread may use this.
public final class NewRecords {

    /// A fetch ends after this, so that it does not delay partitions that were added since.
    private static final Duration ROUND = Duration.ofMillis(50);

    /// With this many partitions a round takes twice as long.
    private static final int PARTITIONS_PER_ROUND = 1_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofMillis(200);
    private static final long LOGIN_CHECK_NS = Duration.ofSeconds(1).toNanos();

    /// A request that waits; each object is one.
    private static final class Waiter {

        private final Wakeup wakeup;
        private final Map<Integer, Long> endOffsets;

        Waiter(Wakeup wakeup, Map<Integer, Long> endOffsets) {
            this.wakeup = wakeup;
            this.endOffsets = endOffsets;
        }

        /// The end of a partition, as the request knows it.
        long endOffset(PartitionId id) {
            return endOffsets.getOrDefault(id.partition(), 0L);
        }
    }

    private record PartitionId(String topic, int partition) {}

    private final NodeFetches fetches;
    private final WaitPermits waitPermits;

    /// The waiting requests by leader and partition. Guarded by `this`. A leader with an entry has a thread.
    private final Map<Integer, Map<PartitionId, Set<Waiter>>> waiters = new TreeMap<>();

    /// @param waitPermits one for each request that may wait; further requests are refused
    public NewRecords(NodeFetches fetches, WaitPermits waitPermits) {
        this.fetches = fetches;
        this.waitPermits = waitPermits;
    }

    /// Waits until one of the partitions has more records, or somebody else wakes the thread, or for `timeout`.
    ///
    /// @param endOffsets the high watermarks of the partitions, as the last fetch has reported them
    public void await(KafkaSession kafka, String topic, Map<Integer, Long> endOffsets, Wakeup wakeup, Duration timeout)
            throws ClientException, InterruptedException {
        if (!waitPermits.tryAcquire()) throw new ClientException(new Failure.TooManyWaiting());
        try {
            awaitRecords(kafka, topic, endOffsets, wakeup, timeout);
        } finally {
            waitPermits.release();
        }
    }

    private void awaitRecords(
            KafkaSession kafka, String topic, Map<Integer, Long> endOffsets, Wakeup wakeup, Duration timeout)
            throws ClientException, InterruptedException {
        var waiter = new Waiter(wakeup, Map.copyOf(endOffsets));
        var byLeader = PartitionLeaders.group(kafka, topic, endOffsets.keySet());
        byLeader.forEach((leader, partitions) -> add(leader, topic, partitions, waiter));
        try {
            for (long leftNs = timeout.toNanos(); leftNs > 0; leftNs -= LOGIN_CHECK_NS) {
                boolean isWoken = wakeup.await(Duration.ofNanos(Math.min(leftNs, LOGIN_CHECK_NS)));
                kafka.requireOpen();
                if (isWoken) break;
            }
        } finally {
            byLeader.forEach((leader, partitions) -> remove(leader, topic, partitions, waiter));
        }
    }

    private synchronized void add(int leader, String topic, List<Integer> partitions, Waiter waiter) {
        var ofLeader = waiters.get(leader);
        if (ofLeader == null) {
            ofLeader = new LinkedHashMap<>();
            waiters.put(leader, ofLeader);
            Thread.ofVirtual().name("new records of node " + leader).start(() -> watch(leader));
        }
        for (int partition : partitions)
            ofLeader.computeIfAbsent(new PartitionId(topic, partition), _ -> new HashSet<>(2))
                    .add(waiter);
    }

    private synchronized void remove(int leader, String topic, List<Integer> partitions, Waiter waiter) {
        var ofLeader = waiters.get(leader);
        if (ofLeader == null) return;
        for (int partition : partitions) {
            var id = new PartitionId(topic, partition);
            var ofPartition = ofLeader.get(id);
            if (ofPartition != null && ofPartition.remove(waiter) && ofPartition.isEmpty()) ofLeader.remove(id);
        }
    }

    private void watch(int leader) {
        try {
            for (var request = nextRequest(leader); !request.topics().isEmpty(); request = nextRequest(leader)) {
                try {
                    var response = fetches.fetch(leader, request, TIMEOUT);
                    if (response.errorCode() != Errors.NONE.code()) Thread.sleep(RETRY);
                    for (var topic : response.responses())
                        for (var partition : topic.partitions()) wake(leader, topic.topic(), partition);
                } catch (UnansweredException _) {
                    // the requests that wait ask again after a while, and tell their clients
                    Thread.sleep(RETRY);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Asks for what is after the lowest end that a request knows. Without topics if nobody waits: then the thread
    /// ends.
    private synchronized FetchRequestData nextRequest(int leader) {
        var ofLeader = waiters.getOrDefault(leader, Map.of());
        var byTopic = new LinkedHashMap<String, List<FetchPartition>>();
        ofLeader.forEach((id, ofPartition) -> byTopic.computeIfAbsent(id.topic(), _ -> new ArrayList<>())
                .add(new FetchPartition()
                        .setPartition(id.partition())
                        .setFetchOffset(lowestEnd(id, ofPartition))
                        .setPartitionMaxBytes(1)));
        if (byTopic.isEmpty()) waiters.remove(leader);
        long rounds = 1L + ofLeader.size() / PARTITIONS_PER_ROUND;
        int waitMs = (int) ROUND.multipliedBy(rounds).toMillis();
        var request = new FetchRequestData().setMaxWaitMs(waitMs).setMinBytes(1).setMaxBytes(1);
        byTopic.forEach((topic, partitions) ->
                request.topics().add(new FetchTopic().setTopic(topic).setPartitions(partitions)));
        return request;
    }

    private static long lowestEnd(PartitionId id, Set<Waiter> ofPartition) {
        long lowest = Long.MAX_VALUE;
        for (var waiter : ofPartition) lowest = Math.min(lowest, waiter.endOffset(id));
        return lowest;
    }

    /// Wakes the requests that know a lower end. After an error all of them look for the new leader.
    private synchronized void wake(int leader, String topic, PartitionData partition) {
        var ofLeader = waiters.get(leader);
        var id = new PartitionId(topic, partition.partitionIndex());
        var ofPartition = ofLeader == null ? null : ofLeader.get(id);
        if (ofLeader == null || ofPartition == null) return;
        boolean hasFailed = partition.errorCode() != Errors.NONE.code();
        ofPartition.removeIf(waiter -> {
            boolean isBehind = hasFailed || waiter.endOffset(id) < partition.highWatermark();
            if (isBehind) waiter.wakeup.wake();
            return isBehind;
        });
        if (ofPartition.isEmpty()) ofLeader.remove(id);
    }
}
