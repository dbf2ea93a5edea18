package io.millrace.config.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.startup.KafkaConfigImport.Outcome;
import io.millrace.config.startup.KafkaConfigImport.Setting;
import java.util.List;
import org.junit.jupiter.api.Test;

class KafkaConfigImportTest {

    /// What Kafka's own `config/server.properties` sets, apart from comments.
    private static final String KAFKA_4 = """
            process.roles=broker,controller
            node.id=1
            controller.quorum.bootstrap.servers=localhost:9093
            listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
            inter.broker.listener.name=PLAINTEXT
            advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
            controller.listener.names=CONTROLLER
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
            num.network.threads=3
            num.io.threads=8
            socket.send.buffer.bytes=102400
            log.dirs=/tmp/kraft-combined-logs
            num.partitions=1
            offsets.topic.replication.factor=1
            log.retention.hours=168
            """;

    private static KafkaConfigImport read(String text) {
        return KafkaConfigImport.read("server.properties", text);
    }

    private static Setting only(String text) {
        var settings = read(text).settings();
        assertEquals(1, settings.size());
        return settings.getFirst();
    }

    @Test
    void nodeStartsWithTheSettingsOfKafka4() {
        var imported = read(KAFKA_4);
        assertEquals(List.of(), imported.problems());
        var outcomes = imported.settings().stream().map(Setting::outcome).toList();
        assertEquals(15, outcomes.size());
        assertFalse(outcomes.contains(Outcome.REFUSED));
        assertTrue(
                imported.properties().contains("listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093\n"));
        assertTrue(imported.properties().contains("log.dirs=/tmp/kraft-combined-logs-millrace\n"));
        assertFalse(imported.properties().contains("process.roles"));
    }

    @Test
    void eachDataDirectoryIsReplaced() {
        assertEquals(
                "/disk1/kafka-millrace,/disk2/kafka-millrace",
                only("log.dirs = /disk1/kafka/, /disk2/kafka").newValue());
    }

    @Test
    void formerNamesAreReplaced() {
        assertEquals("node.id", only("broker.id=3").newName());
        assertEquals(Outcome.LEFT_OUT, only("broker.id=-1").outcome());
    }

    @Test
    void removedSettingsAreLeftOut() {
        var setting = only("zookeeper.connect=zk1:2181");
        assertEquals(Outcome.LEFT_OUT, setting.outcome());
        assertTrue(setting.explanation().contains("ZooKeeper"), setting.explanation());
        assertEquals(
                Outcome.LEFT_OUT, only("confluent.support.metrics.enable=true").outcome());
    }

    @Test
    void misspeltNamesAndWrongValuesAreRefused() {
        var misspelt = only("log.retention.hour=3");
        assertEquals(Outcome.REFUSED, misspelt.outcome());
        assertTrue(misspelt.explanation().contains("log.retention.hours"), misspelt.explanation());
        assertEquals(Outcome.REFUSED, only("num.partitions=many").outcome());
    }

    @Test
    void problemNamesTheLineOfTheFile() {
        var problems =
                read("# comment\nnode.id=1\n\nlisteners=PLAINTEXT://nowhere\n").problems();
        assertEquals(1, problems.size());
        assertEquals("server.properties:4", problems.getFirst().source());
    }

    @Test
    void valuesAreReadBackAsTheyWere() {
        var value = "C:\\data\\t\n and\ttabs";
        var imported = read("ssl.keystore.password=" + "C:\\\\data\\\\t\\n and\\ttabs");
        assertEquals(value, imported.settings().getFirst().newValue());
        var again = PropertiesParser.parse(imported.properties()).entries();
        assertEquals(value, again.getFirst().value());
    }

    @Test
    void referencesAreLookedUpAtTheStart() {
        var imported = read("""
                config.providers=env
                config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
                num.partitions=${env:PARTITIONS}
                """);
        assertEquals(List.of(), imported.problems());
        assertTrue(imported.properties().contains("num.partitions=${env:PARTITIONS}\n"));
    }
}
