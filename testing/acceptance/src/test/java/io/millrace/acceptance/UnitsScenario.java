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

/// Times and sizes take units wherever people type them, and a value is understood or refused.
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
    void nothingIsCreatedWithANumberThatWouldDeleteRecords(@TempDir Path directory) throws IOException {
        for (var mode : List.of("", " --dry-run")) {
            assertContains(
                    "write retention.ms=7d",
                    run(1, "topic create @ --config retention.ms=7" + mode).err());
            assertContains(
                    "write 30d", run(2, "queue create @ --keep-dead 30" + mode).err());
            assertContains("write 7d", run(2, "queue create @ --ttl 7" + mode).err());
            assertContains(
                    "line 1: retention.ms=7 is",
                    apply(1, directory, "topics: [{name: @, config: {retention.ms: 7}}]", mode));
            assertContains("line 1: keep-dead: '7' is", apply(2, directory, "queues: [{name: @, keep-dead: 7}]", mode));
        }
        for (var mode : List.of("", "?dry_run=true")) {
            var refused = http(400, "POST", "topics" + mode, "{'name': '@', 'config': {'retention.bytes': 10}}");
            assertContains("write retention.bytes=10GiB", refused.toString());
            assertContains(
                    "write 30d",
                    http(400, "POST", "queues" + mode, "{'name': '@', 'keep_dead_ms': 30}")
                            .toString());
            assertContains(
                    "write 1h",
                    http(400, "POST", "queues" + mode, "{'name': '@', 'ttl_ms': 3600.0}")
                            .toString());
        }
        http(404, "GET", "topics/@", "");
    }

    @Test
    void nothingIsChangedToANumberThatWouldDeleteRecordsEvenWithConsent() {
        run(0, "queue create @");
        for (var command : List.of("topic alter @ --allow-loss --config ", "config set --topic @ --allow-loss "))
            assertContains(
                    "write retention.ms=7d", run(1, command + "retention.ms=7").err());
        assertContains(
                "write retention.ms=30d",
                http(400, "PATCH", "topics/@", "{'config': {'retention.ms': 30}}")
                        .toString());
        assertContains(
                "write log.retention.ms=7d",
                run(1, "config set log.retention.ms=7 --broker default --dry-run")
                        .err());
        assertContains(
                "write 7d", run(2, "queue alter @ --keep-dead 7 --allow-loss").err());
        assertContains(
                "write 7d", run(2, "dlq purge dlq.@ --older-than 7 --yes").err());
        assertEquals("-1", setting("retention.ms"));
    }

    @Test
    void aUnitConfirmsATinyValueAndIsExported(@TempDir Path directory) throws IOException {
        apply(0, directory, "owner: @\ntopics: [{name: @, config: {retention.ms: 7ms, retention.bytes: 10B}}]", "");
        assertEquals("7", setting("retention.ms"));
        for (var format : List.of("", " --json")) {
            var exported = run(0, "export --owner @ --only topics" + format).out();
            assertContains("7ms", exported);
            assertContains("nothing to change", apply(0, directory, exported, ""));
        }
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
        http(200, "PATCH", "topics/@", "{'config': {'retention.ms': 3.6e6}}");
        assertEquals("3600000", setting("retention.ms"));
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
        for (var noTime : List.of("'never'", "''", "true", "'1 hour'", "'24H'", "'1h30min'", "2000.5", "-2", "[]"))
            for (var field : List.of("ttl_ms", "keep_dead_ms", "delay_ms"))
                http(400, "PATCH", "queues/@", "{'%s': %s}".formatted(field, noTime));
        assertEquals("7200000", setting("delivery.ttl.ms"));
        Map.of("2000.0", "2000", "3.6e6", "3600000", "'3000'", "3000", "'7ms'", "7", "-1", "-1", "'forever'", "-1")
                .forEach((typed, stored) -> {
                    http(200, "PATCH", "queues/@", "{'ttl_ms': '1w'}");
                    http(200, "PATCH", "queues/@", "{'ttl_ms': %s}".formatted(typed));
                    assertEquals(stored, setting("delivery.ttl.ms"));
                });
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

    private String apply(int exitCode, Path directory, String content, String options) throws IOException {
        var file = Files.writeString(directory.resolve("cluster.yaml"), content.replace("@", name));
        var run = run(exitCode, "apply -f " + file + options);
        return run.out() + run.err();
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
