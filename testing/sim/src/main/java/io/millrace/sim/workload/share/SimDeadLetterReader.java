package io.millrace.sim.workload.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sim.workload.SimKafkaClient;
import java.util.List;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/// Reads the dead letters of a share group, from when its topic exists. Runs on the client's event loop.
final class SimDeadLetterReader {
    private static final int FETCH = 18;
    private static final int MAX_WAIT_MS = 500;
    private static final int RESPONSE_TIMEOUT_MS = 2_000;
    private static final int MAX_BYTES = 100_000;
    private static final int RETRY_DELAY_MS = 100;

    private final SimKafkaClient client;
    private final QueueGroup group;
    private final String topic;
    private long nextOffset;

    SimDeadLetterReader(SimKafkaClient client, QueueGroup group) {
        this.client = client;
        this.group = group;
        this.topic = "dlq." + group.name();
    }

    /// The topic has one partition.
    void read() {
        client.metadata().topic(topic).thenAccept(found -> {
            var leader = found.leaderAddress(0);
            if (leader == null) {
                retry();
                return;
            }
            var partition = new FetchRequestData.FetchPartition()
                    .setFetchOffset(nextOffset)
                    .setPartitionMaxBytes(MAX_BYTES);
            var request = new FetchRequestData()
                    .setMaxWaitMs(MAX_WAIT_MS)
                    .setMinBytes(1)
                    .setTopics(List.of(new FetchRequestData.FetchTopic()
                            .setTopicId(found.id())
                            .setPartitions(List.of(partition))));
            client.<FetchResponseData>send(leader, request, FETCH, RESPONSE_TIMEOUT_MS)
                    .thenAccept(result -> {
                        var data = result.flatMap(response ->
                                        response.responses().stream().findFirst())
                                .map(each -> each.partitions().getFirst());
                        if (data.isEmpty() || data.get().errorCode() != Errors.NONE.code()) {
                            retry();
                            return;
                        }
                        if (data.get().records() instanceof MemoryRecords records)
                            records.records().forEach(this::onLetter);
                        read();
                    });
        });
    }

    private void retry() {
        client.metadata().invalidate(topic);
        client.schedule(RETRY_DELAY_MS, this::read);
    }

    private void onLetter(Record letter) {
        if (letter.offset() < nextOffset) return;
        nextOffset = letter.offset() + 1;
        var job = group.jobOf(
                letter, Integer.parseInt(header(letter, "partition")), Long.parseLong(header(letter, "offset")));
        long ageMs = client.wallMs() - letter.timestamp();
        group.checker()
                .onDeadLetter(
                        job,
                        header(letter, "message"),
                        client.simulation().eventQueue().elapsedMs() - ageMs);
    }

    private static String header(Record letter, String name) {
        var header = new RecordHeaders(letter.headers()).lastHeader("__dlq.errors." + name);
        return new String(header.value(), UTF_8);
    }
}
