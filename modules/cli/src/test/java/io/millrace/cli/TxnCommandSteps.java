package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Tests the `txn` commands against any broker that speaks Kafka's protocol.
public final class TxnCommandSteps {

    private final CommandRunner operator;

    /// @param bootstrap HOST:PORT of a broker that is up
    public TxnCommandSteps(String bootstrap) {
        operator = new CommandRunner(bootstrap);
    }

    /// An open transaction is listed, blocks a consumer group, and is aborted by fencing its producer.
    public void transactions() {
        var topic = operator.topic("transactions", 1);
        var group = operator.name("waits");
        var id = operator.name("writer");
        try (var producer = inTransaction(topic, id)) {
            var listed = operator.json("txn", "list", "--state", "ongoing", "--id", operator.name(".*"));
            var open = JsonTree.objects(listed, "transactions").getFirst();
            assertEquals(id, open.get("id"));
            assertTrue(JsonTree.number(open, "ageMs") < TimeUnit.HOURS.toMillis(1));
            assertEquals(
                    "",
                    operator.run("txn", "list", "--longer-than", "1d")
                            .exits(ExitCode.OK)
                            .out());
            var described = operator.json("txn", "describe", id);
            assertEquals(
                    topic, JsonTree.objects(described, "partitions").getFirst().get("topic"));
            assertTrue(operator.run("txn", "describe", id)
                    .exits(ExitCode.OK)
                    .out()
                    .contains("partitions   " + topic + ":0"));
            var writers = operator.json("txn", "producers", topic);
            var writer = JsonTree.objects(writers, "producers").getFirst();
            assertEquals(id, writer.get("id"));
            assertEquals(0L, writer.get("first"));
            assertEquals(open.get("producer"), writer.get("producer"));

            operator.run("group", "reset-offsets", group, "--topic", topic, "--to", "earliest", "--execute")
                    .exits(ExitCode.OK);
            var waits = operator.run("group", "describe", group).exits(ExitCode.OK);
            assertTrue(waits.err().contains("millrace txn producers " + topic + " --partition 0"), waits.err());

            operator.run("txn", "hanging", "--topic", topic).exits(ExitCode.OK);
            for (var argument : List.of(topic, id)) {
                var refused = operator.run("txn", "abort", argument, "--yes").exits(ExitCode.NOT_FOUND);
                assertTrue(refused.err().contains("millrace txn fence " + id), refused.err());
            }
            assertTrue(
                    operator.run("txn", "fence", id).exits(ExitCode.USAGE).out().contains(topic + ":0"));
            var fenced = operator.run("txn", "fence", id, "--yes").exits(ExitCode.OK);
            assertEquals("fenced " + id, fenced.lines().getLast());
            assertThrows(KafkaException.class, producer::commitTransaction);
        }
        operator.run("txn", "fence", id + "x", "--yes").exits(ExitCode.NOT_FOUND);
        operator.run("txn", "describe", id + "x").exits(ExitCode.NOT_FOUND);
        assertEquals(
                "", operator.run("group", "describe", group).exits(ExitCode.OK).err());
        assertEquals(
                List.of(), operator.run("consume", topic).exits(ExitCode.OK).lines());
        operator.run("group", "delete", group, "--yes").exits(ExitCode.OK);
        operator.delete(topic);
    }

    /// `consume --from -N` counts records, and not the offsets of transaction markers and aborted records.
    public void lastRecordsAreBeforeMarkers() {
        var topic = operator.topic("last", 2);
        operator.run("produce", topic, "first", "--partition", "0").exits(ExitCode.OK);
        try (var producer = inTransaction(topic, operator.name("last"))) {
            producer.commitTransaction();
            for (int i = 0; i < 3; i++) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>(topic, 0, null, "aborted".getBytes(UTF_8)));
                producer.flush();
                producer.abortTransaction();
            }
        }
        assertEquals(List.of("open"), last(topic, 1));
        assertEquals(List.of("first", "open"), last(topic, 2));
        assertEquals(List.of("first", "open"), last(topic, 100));
        operator.run("produce", topic, "other", "--partition", "1").exits(ExitCode.OK);
        assertEquals(List.of("open", "other"), last(topic, 1).stream().sorted().toList());
        operator.delete(topic);
    }

    private List<String> last(String topic, int count) {
        return operator.run("consume", topic, "--from", "-" + count)
                .exits(ExitCode.OK)
                .lines();
    }

    /// A producer that has sent a record in an open transaction.
    private KafkaProducer<byte[], byte[]> inTransaction(String topic, String id) {
        Map<String, Object> properties = Map.of(
                "bootstrap.servers", operator.bootstrap(), "transactional.id", id, "enable.metrics.push", "false");
        var producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
        producer.initTransactions();
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>(topic, 0, null, "open".getBytes(UTF_8)));
        producer.flush();
        return producer;
    }

    /// Deletes the topic of the transaction coordinators. A transaction that was open then hangs until it is
    /// aborted by command.
    ///
    /// Not for a cluster in use.
    public void hangingTransactions() {
        var topic = operator.topic("hanging", 1);
        try (var _ = inTransaction(topic, operator.name("lost"))) {
            operator.delete("__transaction_state");
            operator.run("produce", topic, "behind").exits(ExitCode.OK);
            assertEquals(
                    List.of(), operator.run("consume", topic).exits(ExitCode.OK).lines());

            var found = operator.run("txn", "hanging", "--json").exits(ExitCode.FAILED);
            var hanging = JsonTree.objects(JsonTree.object(found.out()), "hanging");
            assertEquals(1, hanging.size());
            assertEquals(topic, hanging.getFirst().get("topic"));
            assertEquals(0L, hanging.getFirst().get("first"));
            var reported = operator.run("txn", "hanging").exits(ExitCode.FAILED);
            assertTrue(reported.err().contains("millrace txn abort " + topic), reported.err());

            assertTrue(operator.run("txn", "abort", topic)
                    .exits(ExitCode.USAGE)
                    .out()
                    .contains(topic));
            var aborted = operator.run("txn", "abort", topic, "--yes").exits(ExitCode.OK);
            assertEquals("aborted 1 transaction", aborted.lines().getLast());
            assertEquals(
                    List.of("behind"),
                    operator.run("consume", topic).exits(ExitCode.OK).lines());
            operator.run("txn", "hanging").exits(ExitCode.OK);
        }
        operator.delete(topic);
    }
}
