package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A Spring Kafka program writes in transactions, and its listener copies in transactions. Some of both are rolled
/// back and repeated.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("clients")
class SpringScenario {

    private static final int RECORDS = 100;
    private static final int ROLLED_BACK_COPIES = 15; // 0, 7, 14 and so on

    private static final SourceProgram LISTENER_COPY = SourceProgram.of("spring/ListenerCopy.java", "spring-kafka");

    @Test
    void everyRecordIsWrittenAndCopiedOnce(BrokerProcess broker) {
        var from = TestTopics.create(broker, "spring-from", 2);
        var to = TestTopics.create(broker, "spring-to", 2);
        try (var spring = LISTENER_COPY.start(List.of(broker.bootstrap(), from, to), Map.of())) {
            spring.awaitLines("every copy", _ -> spring.lines("copied").size() >= RECORDS + ROLLED_BACK_COPIES);
            spring.writeLine("stop");
            spring.awaitSuccess();
        }
        var numbers = IntStream.range(0, RECORDS).boxed().toList();
        for (var topic : List.of(from, to)) assertEquals(numbers, numbers(TestTopics.readCommitted(broker, topic)));
        assertEquals(2 * RECORDS, TestTopics.readAll(broker, from).size());
        assertEquals(
                RECORDS + ROLLED_BACK_COPIES, TestTopics.readAll(broker, to).size());
    }

    private static List<Integer> numbers(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.stream()
                .map(record -> Integer.valueOf(new String(record.value(), StandardCharsets.UTF_8)))
                .sorted()
                .toList();
    }
}
