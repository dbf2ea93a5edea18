package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.DlqCommandSteps;
import io.millrace.cli.JsonTree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares `millrace dlq` with the REST API: both must do the same with the same dead letters.
@MillraceOnly("Kafka has no REST API")
@Tag("full")
@Tag("queues")
class DeadLetterAnswersScenario {

    /// Of the records that the dead letters are about.
    private static final long TIMESTAMP_MS = System.currentTimeMillis();

    /// What both say about a redrive, with the names of the REST API first.
    private static final Map<String, String> COUNTS = Map.of(
            "redriven", "redriven",
            "duplicates", "duplicates",
            "without_source", "withoutSource",
            "without_content", "withoutContent",
            "more", "more");

    /// @param options of the command
    /// @param fields  of the request, each followed by a comma
    private record Question(List<String> options, String fields) {

        String[] command(String name, String topic, String... more) {
            var command = new ArrayList<>(List.of(name, topic));
            command.addAll(options);
            command.addAll(Arrays.asList(more));
            return command.toArray(String[]::new);
        }
    }

    private static final List<Question> QUESTIONS = List.of(
            new Question(List.of(), ""),
            new Question(List.of("--reason", "REJECTED"), "\"reason\": \"REJECTED\","),
            new Question(List.of("--group", "billing", "--max", "2"), "\"group\": \"billing\", \"max\": 2,"),
            new Question(List.of("--source", "missing"), "\"source\": \"missing\","),
            new Question(List.of("--reason", "late", "--max", "1"), "\"reason\": \"late\", \"max\": 1,"));

    private static ProducerRecord<String, String> letter(
            String dead, @Nullable String value, String source, int partition, long offset, String reason) {
        var record = new ProducerRecord<String, String>(dead, 0, null, value);
        record.headers()
                .add("__dlq.errors.topic", source.getBytes(UTF_8))
                .add("__dlq.errors.partition", Integer.toString(partition).getBytes(UTF_8))
                .add("__dlq.errors.offset", Long.toString(offset).getBytes(UTF_8))
                .add("__dlq.errors.timestamp", Long.toString(TIMESTAMP_MS).getBytes(UTF_8))
                .add("__dlq.errors.group", "billing".getBytes(UTF_8))
                .add("__dlq.errors.message", reason.getBytes(UTF_8));
        return record;
    }

    private static void fill(BrokerProcess broker, String dead, String orders) {
        var settings = Map.<String, Object>of("bootstrap.servers", broker.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (var record : List.of(
                    new ProducerRecord<String, String>(orders, 0, TIMESTAMP_MS, null, "read from the source"),
                    letter(dead, "a", orders, 1, 1, "rejected"),
                    letter(dead, "b", orders, 1, 2, "too late"),
                    letter(dead, "a", orders, 1, 1, "rejected"),
                    letter(dead, "c", "missing", 0, 1, "rejected"),
                    letter(dead, "d", "no topic!", 0, 1, "rejected"),
                    letter(dead, "e", dead, 0, 1, "rejected"),
                    letter(dead, null, orders, 0, 0, "too large"),
                    letter(dead, null, orders, 0, 99, "too large"),
                    letter(dead, null, orders, 7, 0, "too large"),
                    letter(dead, "b", orders, 1, 2, "rejected later"),
                    new ProducerRecord<String, String>(dead, 0, null, "from nowhere"),
                    letter(dead, "f", orders, 9, 3, "rejected"))) {
                var _ = producer.send(record);
            }
        }
    }

    private final BrokerProcess broker = BrokerProcess.start(Map.of());
    private final HttpApi http = HttpApi.of(broker);
    private final DlqCommandSteps commands = new DlqCommandSteps(broker.bootstrap());

    private JsonNode post(String dead, String action, String fields) {
        return http.expect(200, "POST", "dlq/%s/%s".formatted(dead, action), "{%s}".formatted(fields));
    }

    /// What both would do now.
    private void compare(String dead) {
        for (var question : QUESTIONS) {
            var byCommand = commands.answer(question.command("redrive", dead, "--dry-run"));
            var byRequest = post(dead, "redrive", question.fields() + "\"dry_run\": true");
            COUNTS.forEach((field, name) ->
                    assertEquals(byRequest.get(field).asText(), String.valueOf(byCommand.get(name)), question + name));
            var sources = new TreeMap<String, Object>();
            byRequest
                    .get("sources")
                    .forEach(source -> sources.put(
                            source.get("name").asText(), source.get("messages").asLong()));
            assertEquals(sources, byCommand.get("sources"), question.toString());
        }
        assertEquals(
                http.get("dlq").at("/topics").findValuesAsText("waiting"),
                JsonTree.objects(commands.answer("list"), "topics").stream()
                        .map(topic -> String.valueOf(topic.get("waiting")))
                        .toList());
        assertEquals(
                http.get("dlq/" + dead).at("/dead_letters").findValuesAsText("state"),
                JsonTree.objects(commands.answer("list", dead), "records").stream()
                        .map(record -> Objects.toString(record.get("state")))
                        .toList());
        assertEquals(
                post(dead, "purge", "\"redriven\": true, \"dry_run\": true")
                        .get("deleted_messages")
                        .asLong(),
                commands.answer("purge", dead, "--redriven", "--dry-run").get("deleted"));
    }

    /// A redrive that was interrupted leaves its transaction open, for a minute at most.
    private void compareDuringTransaction(String dead) {
        var group = dead + ".redrive";
        var bootstrap = broker.bootstrap();
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "transactional.id", group);
        var members = Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", group);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(members, new StringDeserializer(), new StringDeserializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(dead, 0), new OffsetAndMetadata(12)), consumer.groupMetadata());
            compare(dead);
            producer.abortTransaction();
        }
    }

    @Test
    void commandsAndRequestsAgree() {
        try (broker) {
            var orders = TestTopics.create(broker, "orders", 2);
            var dead = TestTopics.create(broker, "orders-dlq", 1);
            fill(broker, dead, orders);
            compare(dead);
            assertEquals(1L, commands.answer("redrive", dead, "--max", "1").get("redriven"));
            compare(dead);
            assertEquals(
                    1,
                    post(dead, "redrive", "\"reason\": \"late\"")
                            .get("redriven")
                            .asInt());
            compareDuringTransaction(dead);
            assertEquals(2L, commands.answer("redrive", dead).get("redriven"));
            compare(dead);
            assertEquals(
                    12 - 4 - 2,
                    http.get("dlq").at("/topics/0/waiting").asInt(),
                    "four were sent, and two duplicates are noted");
            assertEquals(
                    List.of("a", "b", "f", "read from the source", "read from the source"),
                    TestTopics.readCommitted(broker, orders).stream()
                            .map(record -> new String(record.value(), UTF_8))
                            .sorted()
                            .toList());
        }
    }
}
