package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.HostileNameSteps;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real clients use names that could control a terminal or a shell. No command passes that on, nor does the log.
@MillraceOnly("Kafka has no such commands")
@Tag("full")
@Tag("commands")
class HostileNamesScenario {

    private static final Duration POLL = Duration.ofMillis(50);

    @Test
    void everyCommandPrintsThemAsText(@TempDir Path temp) throws Exception {
        var problems = new ArrayList<String>();
        try (var node = BrokerProcess.launchSecured(
                        Map.of(), "--object-store", "file://" + Files.createDirectory(temp.resolve("store")))
                .awaitReady()) {
            for (int i = 0; i < HostileNameSteps.NAMES.size(); i++)
                problems.addAll(
                        run(node, HostileNameSteps.NAMES.get(i), "t" + i, Files.createDirectory(temp.resolve("" + i))));

            // the client id of this reset does not say that it is an administrator's
            node.awaitLog("\"client\":\"tool\",\"action\":\"OffsetCommit\",\"on\":[\"group -EVIL.idle\",\"topic t2\"]");
            for (var line : node.log()) assertTrue(line.matches("[^\\p{Cc}\\p{Cf}]*|\tat .*"), line);
        }
        assertEquals("", String.join("\n", problems));
    }

    private static List<String> run(BrokerProcess node, String name, String topic, Path files) throws Exception {
        var letters = "dlq." + topic;
        node.run("topic", "create", topic, "--partitions", "1", "--config", "delivery.delay=on");
        node.run("topic", "create", letters, "--partitions", "1");
        var client = Map.<String, Object>of("bootstrap.servers", node.bootstrap(), "client.id", name);
        try (var admin = Admin.create(with(client, "client.id", "tool"));
                var producer = node.producer(with(client, "transactional.id", name));
                var member = new KafkaConsumer<>(
                        with(client, "group.id", name), new StringDeserializer(), new StringDeserializer());
                var worker = new KafkaShareConsumer<>(
                        with(client, "group.id", name + ".shared"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            var letter = new ProducerRecord<>(letters, name, name);
            for (var header : List.of("group", "message"))
                letter.headers().add("__dlq.errors." + header, name.getBytes(UTF_8));
            for (var header : List.of("partition", "offset"))
                letter.headers().add("__dlq.errors." + header, "0".getBytes(UTF_8));
            letter.headers().add("__dlq.errors.topic", topic.getBytes(UTF_8)).add(name, new byte[0]);
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(letter).get();
            producer.send(new ProducerRecord<>(topic, name, name)).get();
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, name, name)).get();

            var first = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0, name));
            for (var group : List.of(name, name + ".idle"))
                admin.alterConsumerGroupOffsets(group, first).all().get();
            member.subscribe(List.of(topic));
            worker.subscribe(List.of(topic));
            Await.until("both members", () -> {
                var _ = member.poll(POLL);
                var _ = worker.poll(POLL);
                return !member.assignment().isEmpty()
                        && node.run("group", "list", "--type", "share", "--state", "stable")
                                        .size()
                                > 1;
            });
            return HostileNameSteps.run(node.bootstrap(), Map.of("$N", name, "$T", topic, "$D", letters), files);
        }
    }

    private static Map<String, Object> with(Map<String, Object> settings, String name, String value) {
        var all = new HashMap<>(settings);
        all.put(name, value);
        return all;
    }
}
