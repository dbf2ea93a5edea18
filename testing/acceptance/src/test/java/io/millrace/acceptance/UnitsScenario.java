package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Times and sizes take units wherever people type them, and implausible values get warnings.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka takes no units")
@Tag("full")
@Tag("commands")
class UnitsScenario {

    private final String name = TestTopics.uniqueName("units");
    private final BrokerProcess broker;

    UnitsScenario(BrokerProcess broker) {
        this.broker = broker;
    }

    @Test
    void commandsStoreNumbers() {
        assertEquals("", run(0, "topic create @ --config retention.ms=7d").err());
        assertEquals("604800000", setting("retention.ms"));
        assertContains(
                "\"1073741824\"",
                run(0, "topic alter @ --config segment.bytes=1GB --json").out());
        assertEquals("1073741824", setting("segment.bytes"));
        run(0, "config set share.record.lock.duration.ms=45s --group @");
        assertEquals(
                List.of("45000"),
                run(0, "config get share.record.lock.duration.ms --group @").lines());
        assertContains(
                "'1GB' is a size, not a time",
                run(1, "config set retention.ms=1GB --topic @").err());
    }

    @Test
    void costsAreThoseOfTheConvertedValue() {
        run(0, "topic create @ --partitions 1");
        run(0, "produce @ a b c");
        for (var command : List.of("config set --topic @ ", "topic alter @ --config ")) {
            var costs = run(0, command + "retention.ms=1ms --dry-run");
            assertContains("3 of 3 records will be deleted", costs.out() + costs.err());
        }
    }

    @Test
    void aNewTopicOrQueueWithAnImplausibleValueIsCreatedWithAWarning() {
        assertContains(
                "write retention.ms=7d",
                run(0, "topic create @ --config retention.ms=7").err());
        assertEquals("7", setting("retention.ms"));
        assertContains(
                "dead letters after only 30s",
                run(0, "queue create @.q --keep-dead 30").err());
        var created = http(201, "POST", "topics", "{'name': '@.http', 'config': {'retention.bytes': 10}}");
        assertContains("write retention.bytes=10GiB", created.at("/warnings/0"));
    }

    @Test
    void aChangeToAnImplausibleValueGetsAWarningThoughTheTopicIsEmpty() {
        run(0, "topic create @");
        for (var command : List.of("topic alter @ --config ", "config set --topic @ ")) {
            assertContains(
                    "write retention.ms=7d", run(0, command + "retention.ms=7").err());
            assertFalse(run(0, command + "retention.ms=7ms").err().contains("warning"));
        }
        var changed = http(200, "PATCH", "topics/@", "{'config': {'retention.ms': 30}}");
        assertContains("write retention.ms=30d", changed.at("/warnings/0"));
        assertContains(
                "write log.retention.ms=7d",
                run(0, "config set log.retention.ms=7 --broker default --dry-run")
                        .err());
    }

    @Test
    void aFileWithUnitsIsAppliedOnce(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("cluster.yaml"), """
                topics: [{name: @, config: {retention.ms: 7d, segment.ms: 12}}]
                queues: [{name: @.q, config: {segment.bytes: 16MiB, max.message.bytes: 10}}]
                """.replace("@", name));
        var first = run(0, "apply -f " + file);
        assertContains("write segment.ms=12d", first.err());
        assertContains("write max.message.bytes=10MiB", first.err());
        assertEquals("604800000", setting("retention.ms"));
        var second = run(0, "apply --dry-run -f " + file);
        assertContains("nothing to change", second.out());
        assertFalse(second.err().contains("warning"), second::err);

        Files.writeString(file, "topics: [{name: %s, config: {retention.ms: 1M}}]".formatted(name));
        assertContains(
                "line 1: retention.ms: '1M' is ambiguous",
                run(1, "apply -f " + file).err());
    }

    @Test
    void theRestApiTakesUnits() {
        http(201, "POST", "topics", "{'name': '@', 'config': {'retention.ms': '1w'}}");
        assertEquals("604800000", setting("retention.ms"));
        http(200, "PATCH", "topics/@", "{'config': {'retention.bytes': '1.5 GiB'}}");
        assertEquals("1610612736", setting("retention.bytes"));
        http(400, "PATCH", "topics/@", "{'config': {'retention.bytes': '1m'}}");
        http(200, "GET", "topics/@/messages?timeout=1ms", "");
        var quota = "{'client_id': '@', 'name': 'producer_byte_rate', 'limit': '10MB/s'}";
        assertContains(
                "10485760", http(200, "PATCH", "quotas?dry_run=true", quota).at("/steps/0"));
    }

    @Test
    void theTimeToLiveOfAQueueIsATimeOrForever() {
        http(201, "POST", "queues", "{'name': '@', 'ttl_ms': '2h', 'keep_dead_ms': 'forever'}");
        assertEquals("7200000", setting("delivery.ttl.ms"));
        for (var noTime : List.of("'never'", "''", "false")) {
            http(200, "PATCH", "queues/@", "{'ttl_ms': '3000'}");
            assertEquals("3000", setting("delivery.ttl.ms"));
            http(200, "PATCH", "queues/@", "{'ttl_ms': %s}".formatted(noTime));
            assertEquals("-1", setting("delivery.ttl.ms"));
        }
    }

    @Test
    void aKafkaClientGetsKafkasRefusal() {
        try (var admin = broker.admin()) {
            var topic = new NewTopic(name, 1, (short) 1).configs(Map.of("retention.ms", "7d"));
            var creation = admin.createTopics(List.of(topic)).all();
            assertInstanceOf(
                    InvalidConfigurationException.class,
                    assertThrows(ExecutionException.class, creation::get).getCause());
        }
    }

    private String setting(String setting) {
        return run(0, "config get " + setting + " --topic @").out().strip();
    }

    private CliRun run(int exitCode, String command) {
        return CliRun.at(
                        broker.bootstrap(),
                        new byte[0],
                        command.replace("@", name).split(" ", -1))
                .exits(exitCode);
    }

    private HttpApi.Response http(int status, String method, String path, String body) {
        var response = HttpApi.of(broker)
                .send(method, path.replace("@", name), body.replace("@", name).replace('\'', '"'));
        assertEquals(status, response.status(), response::toString);
        return response;
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
