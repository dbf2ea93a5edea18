package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.produce.TransactionalProducer;
import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.LogRecord;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Dead letters and redrives where they meet other features, on the node of [DeadLetterScenario].
final class RedriveSteps {

    private final BrokerProcess broker;
    private final HttpApi http;

    RedriveSteps(BrokerProcess broker) {
        this.broker = broker;
        this.http = HttpApi.of(broker);
    }

    private CliRun run(String command) {
        return CliRun.at(broker.bootstrap(), new byte[0], command.split(" "));
    }

    private void produce(String topic, String... values) {
        try (var producer = ShareMembers.producer(broker, "compression.type", "gzip", "max.request.size", "20000000")) {
            for (var value : values) {
                var _ = producer.send(new ProducerRecord<>(topic, "key", value));
                producer.flush();
            }
        }
    }

    /// The next records of a share group.
    private List<String> take(String group, String topic, int count, AcknowledgeType type) {
        try (var member = ShareMembers.join(broker, group, topic, "share.acknowledgement.mode", "explicit")) {
            var values = new ArrayList<String>();
            Await.until(count + " records", () -> {
                for (var record : member.poll(ShareMembers.POLL)) {
                    values.add(record.value());
                    member.acknowledge(record, type);
                }
                member.commitSync();
                return values.size() >= count;
            });
            return values;
        }
    }

    /// @param total how many dead letters the group has afterwards
    private List<String> reject(String group, String topic, int count, int total) {
        var values = take(group, topic, count, AcknowledgeType.REJECT);
        Await.until(total + " dead letters", () -> DeadLetterScenario.countDead(broker, "dlq." + group) == total);
        return values;
    }

    private static List<String> values(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.stream().map(record -> new String(record.value(), UTF_8)).toList();
    }

    /// Also when it fails again, and through a restart.
    void onlyTheGroupThatFailedGetsItsRecordAgain() {
        var topic = TestTopics.create(broker, "orders", 1);
        var failing = ShareMembers.group(broker);
        var dead = "dlq." + failing;
        TestTopics.setGroupConfig(broker, failing, "errors.deadletterqueue.copy.record.enable", "false");
        var large = "b".repeat(9_000_000);
        produce(topic, "a", large);
        reject(failing, topic, 2, 2);
        assertEquals(
                "sent 2 records to %s, only for the group that failed".formatted(topic),
                run("dlq redrive " + dead).exits(ExitCode.OK).out().strip());
        broker.kill9();
        broker.restart();
        assertTrue(List.of("a", large).equals(reject(failing, topic, 2, 4)));
        var sent = HttpApi.of(broker).expect(200, "POST", "dlq/" + dead + "/redrive", "{\"max\": 1}");
        assertEquals("group", sent.at("/to").asText());
        assertEquals(1, sent.at("/redriven").asInt());
        assertEquals(List.of("a"), take(failing, topic, 1, AcknowledgeType.ACCEPT));

        run("topic delete-records %s --before 2 --yes".formatted(topic)).exits(ExitCode.OK);
        assertReadersGet(List.of(), topic);
        produce(topic, "c");
        assertReadersGet(List.of("c"), topic);
        assertEquals(List.of("c"), take(ShareMembers.group(broker), topic, 1, AcknowledgeType.ACCEPT));
    }

    /// Each of them reads to the end of the topic.
    private void assertReadersGet(List<String> expected, String topic) {
        assertEquals(expected, values(TestTopics.readAll(broker, topic)));
        assertEquals(expected, values(TestTopics.readCommitted(broker, topic)));
        assertEquals(
                expected,
                HttpApi.of(broker)
                        .get("topics/" + topic + "/messages?partition=0&offset=2")
                        .at("/messages")
                        .findValuesAsText("value"));
        for (var isolation : List.of("read_committed", "read_uncommitted")) {
            var kcat = List.of(
                    Programs.find("kcat", "kcat"),
                    "-b",
                    broker.bootstrap(),
                    "-Cqe",
                    "-t",
                    topic,
                    "-X",
                    "isolation.level=" + isolation);
            assertEquals(expected, linesOf(ChildProcess.start("kcat", Path.of("."), kcat)));
        }
        assertEquals(
                expected,
                linesOf(ClientPrograms.python("kafka", "read_to_end.py", List.of(broker.bootstrap(), topic))));
    }

    private static List<String> linesOf(ChildProcess program) {
        try (program) {
            assertEquals(0, program.awaitExit(Duration.ofSeconds(60)), program::transcript);
            return program.lines();
        }
    }

    /// Not even a consumer that reads uncommitted records gets one twice.
    void aDeadLetterThatCannotBeSentFailsNoOther() {
        var topic = TestTopics.create(broker, "orders", 1);
        var group = ShareMembers.group(broker);
        var dead = "dlq." + group;
        var random = new BigInteger(100_000, new Random(1)).toString(36);
        var repetitive = "x".repeat(100_000);
        // as a consumer does that subscribes to it before the first dead letter
        try (var watcher = ShareMembers.producer(broker)) {
            watcher.partitionsFor(dead);
        }
        assertTrue(run("topic describe " + dead).out().contains("errors.deadletterqueue.group.enable"));
        produce(topic, "a", random, repetitive, "b");
        reject(group, topic, 4, 4);
        run("config set max.message.bytes=5000 --topic " + topic).exits(ExitCode.OK);

        var first = run("dlq redrive --to topic " + dead).exits(ExitCode.FAILED);
        assertEquals("sent 3 records to " + topic, first.out().strip());
        assertTrue(
                first.err().contains("0:1  partition 0 of " + topic)
                        && first.err().contains("max.message.bytes"),
                first.err());
        var second = http.expect(207, "POST", "dlq/" + dead + "/redrive", "{\"to\": \"topic\"}");
        assertEquals(
                List.of(0, 1, 1),
                List.of(
                        second.at("/redriven").asInt(),
                        second.at("/failed").asInt(),
                        second.at("/failures/0/offset").asInt()));
        run("config set max.message.bytes=50000 --topic " + topic).exits(ExitCode.OK);
        run("dlq redrive --to topic " + dead).exits(ExitCode.OK);
        assertEquals(
                List.of("a", random, repetitive, "b", "a", repetitive, "b", random),
                values(TestTopics.readAll(broker, topic)));
    }

    /// The share group reads uncommitted records, as by default.
    void whatAKilledRedriveHasWrittenIsNotDelivered() throws Exception {
        var topic = TestTopics.create(broker, "orders", 1);
        var group = ShareMembers.group(broker);
        var id = "dlq." + group + ".redrive";
        produce(topic, "a");
        reject(group, topic, 1, 1);
        try (var admin = new ClusterAdmin(Map.of("bootstrap.servers", broker.bootstrap()))) {
            var nodes = ClusterAdmin.kafka(admin);
            var killed = TransactionalProducer.start(nodes, id);
            var target = new TransactionalProducer.Target(topic, 0);
            var record = LogRecord.of(System.currentTimeMillis(), null, UTF_8.encode("aborted"));
            killed.begin(new CoordinatorRequests(id));
            var addressed = killed.newBatch(target).redriven(true).add(AddressedRecords.wrap(record, group));
            assertEquals(Optional.empty(), killed.write(target, addressed.build()));
            assertEquals(
                    Optional.empty(),
                    killed.write(
                            target,
                            killed.newBatch(target).redriven(false).add(record).build()));
        }
        run("dlq redrive dlq.%s --to group".formatted(group)).exits(ExitCode.OK);
        assertEquals(List.of("a"), take(group, topic, 1, AcknowledgeType.ACCEPT));
        assertEquals(List.of("a"), values(TestTopics.readCommitted(broker, topic)));
        var read = http.get("topics/" + topic + "/messages?partition=0&offset=0");
        assertEquals(List.of("a"), read.at("/messages").findValuesAsText("value"));
    }

    /// The first dead-letter topic is created by hand here, without the setting.
    void topicsThatAreCreatedAgainAreOtherTopics() {
        var topic = TestTopics.uniqueName("orders");
        var group = ShareMembers.group(broker);
        var dead = "dlq." + group;
        run("topic create %s --partitions 1".formatted(dead)).exits(ExitCode.OK);
        for (int round = 1; round <= 2; round++) {
            if (round == 2) run("topic delete %s --yes".formatted(topic)).exits(ExitCode.OK);
            run("topic create %s --partitions 1".formatted(topic)).exits(ExitCode.OK);
            produce(topic, "order " + round);
            reject(group, topic, 1, round);
        }
        var sent = run("dlq redrive --to topic " + dead).exits(ExitCode.OK);
        assertTrue(
                sent.err().contains("1 dead letter left out: topic %s was deleted and created again".formatted(topic)),
                sent.err());
        assertEquals(List.of("order 2", "order 2"), values(TestTopics.readAll(broker, topic)));
        assertEquals(
                "deleted 0 dead letters",
                run("dlq purge %s --redriven --yes".formatted(dead)).out().strip());
        run("dlq redrive %s --to topic --source %s --trust-headers".formatted(dead, topic))
                .exits(ExitCode.OK);

        run("topic delete %s --yes".formatted(dead)).exits(ExitCode.OK);
        assertEquals(List.of("order 2", "order 1"), reject(group, topic, 2, 2));
        assertEquals(
                List.of("waiting", "waiting"),
                http.get("dlq/" + dead).at("/dead_letters").findValuesAsText("state"));

        run("group delete %s --yes".formatted(group)).exits(ExitCode.OK);
        var refused = run("dlq redrive " + dead).exits(ExitCode.FAILED);
        assertTrue(refused.err().contains("millrace dlq redrive %s --to topic".formatted(dead)), refused.err());
        assertTrue(refused.err().contains("does not exist any more"), refused.err());
    }
}
