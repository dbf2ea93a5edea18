import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;

/// Consumers at the end of a topic: `TailReaders BOOTSTRAP TOPIC PARTITIONS GROUPS MEMBERS`. Each group reads all
/// partitions, which its members share. They fetch as Kafka's consumer does with its defaults, in fetch sessions, but
/// need little CPU: they join no group and commit nothing.
///
/// A line of JSON is printed when all are waiting for records. Each line of standard input is a number of records.
/// When these are read, or after a minute, another line tells about the time since the last. A value has to begin with
/// the time at which it was due, as those of `rawload latency` do.
class TailReaders {

    private static final int VERSION = 11;

    private final LongAdder fetches = new LongAdder();

    /// Guarded by this object's lock.
    private long[] latenciesNs = new long[1 << 20];

    private int records;

    void main(String[] args) throws InterruptedException {
        var hostPort = args[0].split(":", -1);
        var address = new InetSocketAddress(hostPort[0], Integer.parseInt(hostPort[1]));
        int partitions = Integer.parseInt(args[2]);
        int members = Integer.parseInt(args[4]);
        int consumers = Integer.parseInt(args[3]) * members;
        var started = new CountDownLatch(consumers);
        for (int i = 0; i < consumers; i++) {
            var offsets = new HashMap<Integer, Long>();
            // the first record of each partition has no time
            for (int partition = i % members; partition < partitions; partition += members) offsets.put(partition, 1L);
            Thread.ofVirtual().start(() -> {
                try {
                    consume(new Rpc(address), args[1], offsets, started);
                } catch (IOException | RuntimeException e) {
                    e.printStackTrace();
                    System.exit(1);
                }
            });
        }
        started.await();
        System.out.println(takeFigures(0));
        for (var runs = new Scanner(System.in); runs.hasNext(); ) System.out.println(takeFigures(runs.nextInt()));
    }

    private void consume(Rpc rpc, String topic, Map<Integer, Long> offsets, CountDownLatch started) throws IOException {
        var request = new FetchRequestData()
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setMaxBytes(50 << 20)
                .setSessionEpoch(0);
        var changed = new ArrayList<>(offsets.keySet());
        for (boolean isFirst = true; ; isFirst = false) {
            var partitions = changed.stream()
                    .map(partition -> position(partition, offsets.get(partition)))
                    .toList();
            var topics = List.of(new FetchTopic().setTopic(topic).setPartitions(partitions));
            FetchResponseData response =
                    rpc.call(ApiKeys.FETCH, VERSION, request.setTopics(partitions.isEmpty() ? List.of() : topics));
            Errors.forCode(response.errorCode()).maybeThrow();
            fetches.increment();
            if (isFirst) started.countDown();
            boolean hasSession = response.sessionId() != 0;
            request.setSessionId(response.sessionId()).setSessionEpoch(hasSession ? request.sessionEpoch() + 1 : 0);
            changed.clear();
            for (var found : response.responses())
                for (var partition : found.partitions())
                    if (read(partition, offsets)) changed.add(partition.partitionIndex());
            if (!hasSession) changed = new ArrayList<>(offsets.keySet());
        }
    }

    private static FetchPartition position(int partition, long offset) {
        return new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1 << 20);
    }

    /// Returns whether there were records.
    private boolean read(PartitionData partition, Map<Integer, Long> offsets) {
        Errors.forCode(partition.errorCode()).maybeThrow();
        long nowNs = System.nanoTime();
        boolean hasRecords = false;
        for (var record : FetchResponse.recordsOrFail(partition).records()) {
            addLatency(nowNs - record.value().order(ByteOrder.nativeOrder()).getLong());
            offsets.put(partition.partitionIndex(), record.offset() + 1);
            hasRecords = true;
        }
        return hasRecords;
    }

    private synchronized void addLatency(long ns) {
        if (records == latenciesNs.length) latenciesNs = Arrays.copyOf(latenciesNs, 2 * records);
        latenciesNs[records++] = ns;
    }

    private synchronized String takeFigures(int expectedRecords) throws InterruptedException {
        for (int waits = 0; records < expectedRecords && waits < 6_000; waits++) wait(10);
        Arrays.sort(latenciesNs, 0, records);
        var figures = "{\"fetches\": %d, \"consumed\": %d, \"e2e_p50_ms\": %.3f, \"e2e_p99_ms\": %.3f}"
                .formatted(
                        fetches.sumThenReset(),
                        records,
                        latenciesNs[records / 2] / 1e6,
                        latenciesNs[(int) (records * 0.99)] / 1e6);
        records = 0;
        return figures;
    }
}
