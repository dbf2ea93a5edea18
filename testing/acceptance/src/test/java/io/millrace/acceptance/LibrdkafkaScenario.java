package io.millrace.acceptance;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// librdkafka copies a topic in transactions, with its Python client.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("clients")
class LibrdkafkaScenario {

    private static final int RECORDS = 100;

    /// Every record is copied once, although one transaction is aborted, one belongs to a producer that is fenced,
    /// and one to a process that is killed.
    @Test
    void everyRecordIsCopiedOnce(BrokerProcess broker) {
        var from = TestTopics.create(broker, "librdkafka-from", 2);
        var to = TestTopics.create(broker, "librdkafka-to", 2);
        var settings = Map.of("topic", from, "count", "" + RECORDS, "plain", "true");
        try (var producer = JavaClient.V4_4.start("ProduceProgram", broker, settings)) {
            producer.awaitSuccess();
        }
        try (var fenced = copy(broker, from, to)) {
            endTransaction(fenced, "commit", "committed");
            endTransaction(fenced, "abort", "aborted");
            fenced.awaitLines("a third transaction", _ -> openedTransactions(fenced) == 3);
            try (var killed = copy(broker, from, to)) {
                killed.awaitLine("initialized");
                endTransaction(fenced, "commit", "_FENCED");
                endTransaction(killed, "commit", "committed");
                killed.awaitLines("a second transaction", _ -> openedTransactions(killed) == 2);
                killed.kill9();
            }
        }
        try (var last = copy(broker, from, to)) {
            for (int i = 0; i < RECORDS; i++) last.writeLine("commit");
            last.awaitLine("committed"); // after the session timeout of the killed member
            last.awaitLines(
                    "every copy", _ -> TestTopics.readCommitted(broker, to).size() >= RECORDS);
        }
        var copied = TestTopics.readCommitted(broker, to).stream()
                .map(ConsumedRecord::of)
                .toList();
        ConsumedRecord.assertEachOnceInOrder(copied, RECORDS);
    }

    private static void endTransaction(ChildProcess copier, String how, String response) {
        copier.awaitLine("open");
        copier.writeLine(how);
        copier.awaitLine(response);
    }

    private static long openedTransactions(ChildProcess copier) {
        return copier.lines().stream().filter("open"::equals).count();
    }

    private static ChildProcess copy(BrokerProcess broker, String from, String to) {
        return ClientPrograms.librdkafka("copy_in_transactions.py", List.of(broker.bootstrap(), from, to));
    }
}
