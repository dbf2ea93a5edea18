package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every client does the same with the broker: produces with each of its codecs, lists topics, looks up offsets by
/// time, consumes in a group, and writes in transactions if it can.
///
/// For each client there is a program. Its arguments are the bootstrap server, a topic with one partition, a
/// timestamp, the end offset of the topic, and the codecs separated by commas. Record number n has offset n, the
/// given timestamp plus n ms, the key `key n`, a value that starts with `n` and a blank, and the header `codec`.
/// The program writes three records with each codec, in one batch. Then it prints:
///
/// - `listed <partitions>`, from the list of all topics
/// - `found <offset>` for the timestamp of each record that it has written
/// - `read <number>` for each record of the topic. One member of a group named as the topic reads those that were
///   there before, commits and leaves, another one reads the others.
///
/// At the end it writes the records `aborted` and `committed` in transactions with these results.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("clients")
@Weight(2)
class ClientsScenario {

    private static final int RECORDS_PER_CODEC = 3;

    @ParameterizedTest
    @MethodSource("io.millrace.acceptance.TestedClient#earlierLibrdkafkas")
    @Tag("nightly")
    void earlierVersionsOfLibrdkafkaDoTheSame(TestedClient client, BrokerProcess broker) throws IOException {
        everyClientDoesWhatItCan(client, broker);
    }

    @ParameterizedTest
    @MethodSource("io.millrace.acceptance.TestedClient#all")
    void everyClientDoesWhatItCan(TestedClient client, BrokerProcess broker) throws IOException {
        var topic = TestTopics.create(broker, "client", 1);
        long startMs = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
        write(broker, topic, startMs, client.codecs());
        int first = RECORDS_PER_CODEC * client.codecs().size();
        int end = 2 * first;

        var output = client.run(broker.bootstrap(), topic, "" + startMs, "" + first, String.join(",", client.codecs()));
        var stored = TestTopics.readCommitted(broker, topic);
        assertAll(
                () -> assertEquals(List.of("1"), output.lines("listed"), "partitions"),
                () -> assertEquals(numbers(first, end), output.lines("found"), "offsets by time"),
                () -> assertEquals(numbers(0, end), output.lines("read"), "records that the group read"),
                () -> assertEquals(end, committedOffset(broker, topic), "committed offset"),
                () -> assertEquals(
                        IntStream.range(0, end)
                                .mapToObj(n -> describe(n, client.codecs()))
                                .toList(),
                        stored.stream()
                                .limit(end)
                                .map(ClientsScenario::describe)
                                .toList()),
                () -> assertEquals(client.codecs(), codecsOfBatches(broker, topic, first, end)),
                () -> assertEquals(
                        client.hasTransactions() ? List.of("committed") : List.of(),
                        stored.stream()
                                .skip(end)
                                .map(record -> text(record.value()))
                                .toList(),
                        "records of transactions"));
    }

    /// Writes the first records, a batch with each codec.
    private static void write(BrokerProcess broker, String topic, long startMs, List<String> codecs)
            throws IOException {
        try (var rpc = RawConnection.connect(broker)) {
            for (int at = 0; at < codecs.size(); at++) {
                var header = new RecordHeader("codec", bytes(codecs.get(at)));
                var records = IntStream.range(at * RECORDS_PER_CODEC, (at + 1) * RECORDS_PER_CODEC)
                        .mapToObj(n -> new SimpleRecord(
                                startMs + n, bytes("key " + n), bytes(n + " " + ".".repeat(200)), new Header[] {header
                                }))
                        .toArray(SimpleRecord[]::new);
                var batch =
                        MemoryRecords.withRecords(Compression.of(codecs.get(at)).build(), records);
                assertEquals(0, BatchRequests.send(rpc, topic, 0, batch).errorCode());
            }
        }
    }

    private static String describe(int number, List<String> codecs) {
        return number + " key " + number + " " + codecs.get(number / RECORDS_PER_CODEC % codecs.size());
    }

    private static String describe(ConsumerRecord<byte[], byte[]> record) {
        var number = text(record.value()).split(" ", -1)[0];
        return number + " " + text(record.key()) + " "
                + text(record.headers().lastHeader("codec").value());
    }

    private static List<String> codecsOfBatches(BrokerProcess broker, String topic, long first, long end)
            throws IOException {
        return BatchRequests.readBatches(broker, topic, 1).stream()
                .filter(batch -> batch.baseOffset() >= first && batch.baseOffset() < end)
                .map(batch -> batch.compressionType().name)
                .distinct()
                .toList();
    }

    private static long committedOffset(BrokerProcess broker, String topic) {
        try (var admin = TestTopics.admin(broker)) {
            var offsets = TestTopics.get(admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata());
            return TestTopics.getValue(offsets, new TopicPartition(topic, 0)).offset();
        }
    }

    private static List<String> numbers(int first, int end) {
        return IntStream.range(first, end).mapToObj(String::valueOf).toList();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
