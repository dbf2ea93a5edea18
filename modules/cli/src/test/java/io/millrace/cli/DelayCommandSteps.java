package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/// Tests the commands for delayed records against a node.
public final class DelayCommandSteps {

    private final CommandRunner operator;

    /// @param bootstrap HOST:PORT of a node that is up, and creates topics at their first use
    public DelayCommandSteps(String bootstrap) {
        operator = new CommandRunner(bootstrap);
    }

    /// @param topic with `delivery.delay=on`
    public void run(String topic) {
        operator.run("produce", topic, "later", "--key", "order-7", "--delay", "1h")
                .exits(ExitCode.OK);
        operator.run("produce", topic, "later", "--delay", "soon").exits(ExitCode.USAGE);
        operator.run("produce", topic, "later", "--delay", "1h", "--at", "1").exits(ExitCode.USAGE);
        assertTrue(operator.run("topic", "cancel-delayed", topic, "--key", "order-7")
                .exits(ExitCode.OK)
                .out()
                .contains("cancelled 1 delayed record"));
        assertEquals(
                0L,
                operator.json("topic", "cancel-delayed", topic, "--key", "order-7")
                        .get("matched"));
        countListAndPurge(topic);
        cancelDespiteSchemas(topic);

        var plain = operator.topic("plain", 1, "--config", "schema.validation=id");
        assertCancellationIsValidated(plain);
        assertTrue(operator.run("produce", topic, "later", "--at", "1800000000")
                .exits(ExitCode.USAGE)
                .err()
                .contains("looks like seconds"));
        assertEquals(
                "",
                operator.run("produce", plain, "later", "--at", "2999-01-31T18:00:00Z")
                        .exits(ExitCode.USAGE)
                        .out());
        operator.run("produce", plain, "later", "--delay", "1h").exits(ExitCode.FAILED);
        operator.delete(plain);
        failWithoutCreatingATopic();
    }

    /// Without delays, a cancellation is an ordinary record. Only Kafka's clients send it then.
    private void assertCancellationIsValidated(String topic) {
        var strings = new StringSerializer();
        try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", operator.bootstrap()), strings, strings)) {
            var record = new ProducerRecord<>(topic, "7", "unchecked");
            record.headers().add("deliver-cancel", new byte[0]);
            var refusal = assertThrows(ExecutionException.class, producer.send(record)::get);
            assertTrue(refusal.toString().contains("schema id"), refusal::toString);
        }
    }

    private void failWithoutCreatingATopic() {
        var missing = operator.name("missing");
        operator.run("produce", missing, "later", "--delay", "1h").exits(ExitCode.FAILED);
        operator.run("produce", missing, "now", "--partition", "500").exits(ExitCode.NOT_FOUND);
        operator.run("produce", missing, "xy", "--format", "hex").exits(ExitCode.USAGE);
        var json = List.of("produce", missing, "--format", "json");
        operator.run("no JSON", json).exits(ExitCode.USAGE);
        operator.run("{\"value\":1,\"partition\":500}", json).exits(ExitCode.FAILED);
        operator.run("no key", List.of("produce", missing, "--key-separator", "="))
                .exits(ExitCode.USAGE);
        operator.run("topic", "describe", missing).exits(ExitCode.NOT_FOUND);
        operator.run("[{\"value\":1},{\"value\":2}]", json).exits(ExitCode.OK);
        assertEquals("2 records", operator.run("topic", "count", missing).out().strip());
        operator.delete(missing);
    }

    private void countListAndPurge(String topic) {
        operator.run("produce", topic, "first", "--delay", "1h").exits(ExitCode.OK);
        operator.run("produce", topic, "second", "--delay", "2h").exits(ExitCode.OK);
        assertTrue(delayed("count", topic, "--json").contains("\"records\":2,"));

        var page = delayed("list", topic, "--max", "1", "--json");
        assertTrue(page.contains("\"value\":\"first\""), page);
        var rest = delayed("list", topic, "--after", page.replaceAll("(?s).*\"next\":\"(.*?)\".*", "$1"));
        assertTrue(rest.contains("second") && !rest.contains("first"), rest);
        operator.run("topic", "delayed", "list", topic, "--after", "x").exits(ExitCode.USAGE);
        operator.run("topic", "delayed", "count", "missing").exits(ExitCode.NOT_FOUND);

        operator.run("topic", "delayed", "purge", topic).exits(ExitCode.USAGE);
        assertTrue(delayed("purge", topic, "--yes").startsWith("purged 2 delayed records"));
        assertTrue(delayed("count", topic, "--json").contains("\"records\":0,\"nextDue\":null"));
    }

    private void cancelDespiteSchemas(String topic) {
        operator.run("produce", topic, "later", "--key", "7", "--delay", "1h").exits(ExitCode.OK);
        operator.run("topic", "alter", topic, "--config", "schema.validation=full")
                .exits(ExitCode.OK);
        operator.run("produce", topic, "unchecked", "--delay", "1h").exits(ExitCode.FAILED);
        operator.run("topic", "cancel-delayed", topic, "--key", "7", "--hex").exits(ExitCode.USAGE);
        operator.run("topic", "cancel-delayed", topic, "--key", "37", "--hex").exits(ExitCode.OK);
        assertTrue(delayed("count", topic, "--json").contains("\"records\":0,"));
        operator.run("topic", "alter", topic, "--config", "schema.validation=off")
                .exits(ExitCode.OK);
    }

    private String delayed(String... words) {
        var command = new ArrayList<>(List.of("topic", "delayed"));
        command.addAll(List.of(words));
        return operator.run(command).exits(ExitCode.OK).out();
    }
}
