package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ExitCode;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Tests the `dlq` commands against any broker that speaks Kafka's protocol.
public final class DlqCommandSteps {

    private final CommandRunner operator;

    /// @param bootstrap HOST:PORT of a broker that is up
    public DlqCommandSteps(String bootstrap) {
        operator = new CommandRunner(bootstrap);
    }

    private KafkaProducer<byte[], byte[]> producer(@Nullable String transactionalId) {
        var properties = new HashMap<String, Object>(Map.of("bootstrap.servers", operator.bootstrap()));
        if (transactionalId != null) properties.put("transactional.id", transactionalId);
        return new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /// A dead letter as Kafka 4.4 writes it for a share group.
    private static ProducerRecord<byte[], byte[]> letter(String topic, String source, int offset, String reason) {
        var record = new ProducerRecord<>(topic, 0, ("k" + offset).getBytes(UTF_8), ("v" + offset).getBytes(UTF_8));
        record.headers()
                .add("trace", "t1".getBytes(UTF_8))
                .add("__dlq.errors.topic", source.getBytes(UTF_8))
                .add("__dlq.errors.partition", "1".getBytes(UTF_8))
                .add("__dlq.errors.offset", Integer.toString(offset).getBytes(UTF_8))
                .add("__dlq.errors.group", "billing".getBytes(UTF_8))
                .add("__dlq.errors.delivery.count", "5".getBytes(UTF_8))
                .add("__dlq.errors.message", reason.getBytes(UTF_8));
        return record;
    }

    private static ProducerRecord<byte[], byte[]> springLetter(String topic, String source) {
        var record = new ProducerRecord<>(topic, 0, "spring".getBytes(UTF_8), "v".getBytes(UTF_8));
        record.headers()
                .add("kafka_dlt-original-topic", source.getBytes(UTF_8))
                .add("kafka_dlt-original-partition", ByteBuffer.allocate(4).array())
                .add(
                        "kafka_dlt-original-offset",
                        ByteBuffer.allocate(8).putLong(0, 9).array())
                .add("kafka_dlt-exception-message", "timeout of the bank".getBytes(UTF_8));
        return record;
    }

    private List<String> consumed(String topic) {
        return operator.run("consume", topic, "--format", "%p %k=%v %h").exits(ExitCode.OK).lines().stream()
                .sorted()
                .toList();
    }

    /// Every dead letter goes back once, whatever is selected, repeated or interrupted.
    public void deadLetters() {
        var orders = operator.topic("orders", 2);
        var dead = operator.topic("orders-dlq", 1);
        try (var producer = producer(null)) {
            var _ = producer.send(letter(dead, orders, 10, "timeout of the bank"));
            var _ = producer.send(letter(dead, orders, 11, "no such\ncustomer"));
            var _ = producer.send(letter(dead, orders, 10, "timeout of the bank"));
            var _ = producer.send(springLetter(dead, orders));
            var _ = producer.send(new ProducerRecord<>(dead, 0, null, "from nowhere".getBytes(UTF_8)));
        }
        assertTrue(operator.run("dlq", "list").exits(ExitCode.OK).out().contains(dead));
        assertEquals(List.of("waiting", "waiting", "duplicate", "waiting", "waiting"), states(dead));
        var text = operator.run("dlq", "list", dead, "--reason", "CUSTOMER").exits(ExitCode.OK);
        assertEquals(2, text.lines().size(), text.out());
        assertTrue(text.out().contains(orders + ":1:11  billing           5  no such customer"), text.out());
        var shown = operator.json("dlq", "show", dead, "0:1");
        assertEquals("v11", shown.get("value"));
        assertEquals("no such\ncustomer", shown.get("reason"));
        operator.run("dlq", "show", dead, "0:99").exits(ExitCode.NOT_FOUND);
        operator.run("dlq", "show", dead, "first").exits(ExitCode.USAGE);

        var planned = operator.json("dlq", "redrive", dead, "--dry-run");
        assertEquals(3L, planned.get("redriven"));
        assertEquals(1L, planned.get("duplicates"));
        assertEquals(1L, planned.get("withoutSource"));
        assertEquals(List.of(), consumed(orders));

        assertEquals(
                2L, operator.json("dlq", "redrive", dead, "--reason", "bank").get("redriven"));
        assertEquals(List.of("redriven", "waiting", "redriven", "redriven", "waiting"), states(dead));
        assertEquals(List.of("0 spring=v ", "1 k10=v10 trace=t1"), consumed(orders));

        interruptRedrive(dead, orders);
        assertEquals(List.of("0 spring=v ", "1 k10=v10 trace=t1", "1 k11=v11 trace=t1"), consumed(orders));
        assertEquals(0L, operator.json("dlq", "redrive", dead).get("redriven"));

        assertEquals(
                4L, operator.json("dlq", "purge", dead, "--redriven", "--yes").get("deleted"));
        assertEquals(List.of("waiting"), states(dead));
        operator.run("dlq", "purge", dead).exits(ExitCode.USAGE);
        assertEquals(
                0L, operator.json("dlq", "purge", dead, "--older-than", "1h").get("deleted"));
        assertEquals(1L, operator.json("dlq", "purge", dead, "--yes").get("deleted"));
        assertEquals(List.of(), states(dead));
        // ordinary records are no dead letters
        assertEquals(0L, operator.json("dlq", "purge", orders, "--yes").get("deleted"));
        operator.delete(dead);
        var group = operator.name("billing");
        var set = operator.run("config", "set", "errors.deadletterqueue.topic.name=" + orders, "--group", group);
        assertEquals(
                "warning: dead letters of %s cannot be written: the name %s does not begin with 'dlq.'"
                        .formatted(group, orders),
                set.exits(ExitCode.OK).err().strip());
        operator.delete(orders);
    }

    /// Sends back all dead letters of a topic for all its readers, and returns how many they were.
    public long redrive(String dead) {
        return JsonTree.number(operator.json("dlq", "redrive", dead, "--to", "topic"), "redriven");
    }

    /// The output of `millrace dlq`, which must succeed.
    public Map<?, ?> answer(String... arguments) {
        return operator.json(
                Stream.concat(Stream.of("dlq"), Stream.of(arguments)).toArray(String[]::new));
    }

    private List<?> states(String dead) {
        return JsonTree.objects(operator.json("dlq", "list", dead), "records").stream()
                .map(record -> record.get("state"))
                .toList();
    }

    /// A redrive that has sent the last record, but has not committed, is replaced by another one.
    private void interruptRedrive(String dead, String orders) {
        var group = Map.<String, Object>of("bootstrap.servers", operator.bootstrap(), "group.id", dead + ".redrive");
        try (var interrupted = producer(dead + ".redrive");
                var consumer = new KafkaConsumer<>(group, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            interrupted.initTransactions();
            interrupted.beginTransaction();
            var _ = interrupted.send(new ProducerRecord<>(orders, 1, "k11".getBytes(UTF_8), "v11".getBytes(UTF_8)));
            interrupted.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(dead, 0), new OffsetAndMetadata(5)), consumer.groupMetadata());
            interrupted.flush();
            assertEquals(List.of("redriven", "waiting", "redriven", "redriven", "waiting"), states(dead));
            assertEquals(1L, operator.json("dlq", "redrive", dead).get("redriven"));
            assertThrows(KafkaException.class, interrupted::commitTransaction);
        }
    }
}
