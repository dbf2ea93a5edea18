package io.millrace.config.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartupConfigReaderTest {

    private static final ConfigProviders NO_PROVIDERS = (_, _, key) -> {
        throw new IllegalArgumentException(key + " is unknown");
    };

    @Test
    void flagsOverrideSetAndSetOverridesFiles() {
        var read = new StartupConfigReader()
                .addFlag("--data", "log.dirs", "/flag")
                .addAssignments(List.of("num.partitions=5", "log.dirs=/set", "broker.rack=a=b"))
                .addFile("one.properties", "num.partitions=6\nlog.dir=/file\ngroup.max.size=9\n")
                .addFile("two.properties", "group.max.size=10\n")
                .read(NO_PROVIDERS);
        assertEquals(List.of(), read.problems());
        assertEquals(List.of(), read.warnings());
        assertEquals(
                Map.of("num.partitions", "5", "log.dirs", "/flag", "group.max.size", "10", "broker.rack", "a=b"),
                read.texts());
        assertEquals(
                new StartupConfig.Value("10", "two.properties:1"),
                read.settings().get("group.max.size"));
        assertEquals(List.of("/flag"), ServerSettings.dataDirectories(read.values()));
    }

    @Test
    void valuesAreReadWithoutBlanksAndCapitals() {
        var read = new StartupConfigReader()
                .addFile("server.properties", "log.retention.hours=168  \nsuper.users=User:admin \n")
                .addAssignments(List.of("auto.create.topics.enable= TRUE"))
                .read(NO_PROVIDERS);
        assertEquals(List.of(), read.problems());
        assertEquals(
                Map.of("log.retention.hours", "168", "super.users", "User:admin", "auto.create.topics.enable", "true"),
                read.texts());
    }

    /// Kafka takes a reference to an undefined provider literally.
    @Test
    void aReferenceIsReplacedOrRefused() {
        var definition = "config.providers=env\nconfig.providers.env.class=E\nconfig.providers.env.param.a=b\n";
        ConfigProviders providers = (provider, path, key) -> provider + path + key;
        var read = new StartupConfigReader()
                .addFile("f", definition + "broker.rack=/${env:X}/${env:a:b:c}/$1\n")
                .read(providers);
        assertEquals(List.of(), read.problems());
        assertEquals(List.of(), read.warnings());
        var provider = new ConfigProviders.Provider("E", Map.of("a", "b"));
        assertEquals(
                "/%sX/%sab:c/$1".formatted(provider, provider), read.texts().get("broker.rack"));

        var refused = new StartupConfigReader()
                .addFile("f", "broker.rack=${env:ZONE}\n")
                .read(providers);
        assertEquals(Map.of(), refused.texts());
        assertEquals(
                List.of("f:1: broker.rack: ${env:ZONE} cannot be replaced: there is no config provider 'env'; to"
                        + " define it, add config.providers=env and"
                        + " config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider"),
                refused.problems().stream().map(StartupConfig.Problem::toString).toList());
    }

    @Test
    void aSynonymInAnUpperLayerWinsWhateverItsUnit() {
        var read = new StartupConfigReader()
                .addFile("server.properties", "log.retention.ms=1000\nbroker.id=7\n")
                .addAssignments(List.of("log.retention.hours=2", "node.id=8"))
                .read(NO_PROVIDERS);
        assertEquals(Map.of("log.retention.hours", "2", "node.id", "8"), read.texts());
    }

    @Test
    void everyErrorHasItsLocation() {
        var read = new StartupConfigReader()
                .addFile("server.properties", """
                    num.partitions=many
                    log.segmnt.bytes=1
                    num.io.threads=4
                    =x
                    num.io.threads=5
                    """)
                .addAssignments(List.of("nonsense", "=1", "log.cleanup.policy=keep"))
                .addFlag("--listen", "listeners", "PLAINTEXT://:9092")
                .read(NO_PROVIDERS);
        assertEquals(
                List.of(
                        "server.properties:4: the line has no name before the value",
                        "server.properties:5: num.io.threads: is given twice: '5' here, '4' at server.properties:3",
                        "--set: 'nonsense' must be NAME=VALUE",
                        "--set: '=1' must be NAME=VALUE",
                        "--set: log.cleanup.policy: 'keep' must be a list of delete, compact",
                        "server.properties:2: log.segmnt.bytes: is not a setting; did you mean log.segment.bytes?",
                        "server.properties:1: num.partitions: 'many' must be a whole number"),
                read.problems().stream().map(StartupConfig.Problem::toString).toList());
    }

    @Test
    void proseIsNotAPropertyUnlessItBeginsWithASetting() {
        var read = new StartupConfigReader()
                .addFile("f", "num.partitions 5\nThis file was left empty on purpose, for a reason nobody knows\nx\n")
                .read(NO_PROVIDERS);
        assertEquals(Map.of("num.partitions", "5"), read.texts());
        assertEquals(
                List.of(
                        "f:2: 'This...' is not a property; write NAME=VALUE",
                        "f:3: 'x' is not a property; write NAME=VALUE"),
                read.problems().stream().map(StartupConfig.Problem::toString).toList());
    }

    /// A configuration file for a Kafka with ZooKeeper: every removed setting is reported, with a hint.
    @Test
    void settingsRemovedInKafka4AreRejectedWithAHint() {
        var read = new StartupConfigReader()
                .addFile("f", "zookeeper.connect=a:2181\ninter.broker.protocol.version=2.8\nport=9092\nnode.id=1\n")
                .addAssignments(List.of("zookeeper.session.timeout.ms=1"))
                .read(NO_PROVIDERS);
        assertEquals(
                List.of(
                        "f:2: inter.broker.protocol.version: is not a setting; removed in Kafka 4; remove it",
                        "f:3: port: is not a setting; removed in Kafka 4; use listeners, or --listen",
                        "f:1: zookeeper.connect: is not a setting; there is no ZooKeeper in Kafka 4 or "
                                + "Millrace; remove it",
                        "--set: zookeeper.session.timeout.ms: is not a setting; there is no ZooKeeper "
                                + "in Kafka 4 or Millrace; remove it"),
                read.problems().stream().map(StartupConfig.Problem::toString).toList());
    }

    @Test
    void conflictingSettingsAreReportedWithTheirLocation() {
        var read = new StartupConfigReader()
                .addFile("f", """
                    node.id=1
                    broker.id=2
                    group.min.session.timeout.ms=10
                    group.max.session.timeout.ms=9
                    group.consumer.session.timeout.ms=5000
                    """)
                .addFlag("--listen", "listeners", "PLAINTEXT://:9092")
                .read(NO_PROVIDERS);
        assertEquals(
                List.of(
                        "--listen: listeners: PLAINTEXT://:9092 can be reached from other machines without encryption "
                                + "or access control; allow it with --insecure (insecure.ok=true), or listen on "
                                + "127.0.0.1",
                        "f:2: broker.id: is 2, but node.id is 1; set only one of them",
                        "f:3: group.min.session.timeout.ms: is 10, more than group.max.session.timeout.ms, which is 9",
                        "f:5: group.consumer.session.timeout.ms: is 5000, and must be greater than"
                                + " group.consumer.heartbeat.interval.ms, which is 5000"),
                read.problems().stream().map(StartupConfig.Problem::toString).toList());
    }

    @Test
    void settingsWithoutEffectAreWarnedAboutOnceAndKept() {
        var read = new StartupConfigReader()
                .addFile("f", "num.replica.fetchers=3\nretention.ms=5\nnum.partitions=3\nnum.partitions=3\n")
                .read(NO_PROVIDERS);
        assertEquals(List.of(), read.problems());
        assertEquals(
                List.of(
                        "f:4: num.partitions is given twice, first at f:3",
                        "f:1: num.replica.fetchers is accepted and has no effect here",
                        "f:2: retention.ms is a setting of topics and has no effect here; the default of all topics "
                                + "is log.retention.ms"),
                read.warnings());
        assertEquals("3", read.texts().get("num.replica.fetchers"));
    }

    @Test
    void clusterSettingsHaveNoEffectInAStartupConfiguration() {
        var read = new StartupConfigReader()
                .addAssignments(List.of("leadership.allowed=false", "min.insync.replicas=2"))
                .read(NO_PROVIDERS);
        assertEquals(List.of(), read.problems());
        assertEquals(
                List.of("--set: leadership.allowed is a setting of the cluster and has no effect at startup; "
                        + "set it with: millrace config set leadership.allowed=VALUE --broker default"),
                read.warnings());
    }

    @Test
    void valuesWithoutEffectAreValidatedIfTheirTypeIsKnown() {
        var read = new StartupConfigReader()
                .addAssignments(List.of("transaction.max.timeout.ms=soon"))
                .read(NO_PROVIDERS);
        assertEquals(
                "--set: transaction.max.timeout.ms: 'soon' must be a whole number of milliseconds, or a time such as 30s, 15m, 12h or 7d",
                read.problems().getFirst().toString());
    }

    @Test
    void aVeryLargeFileIsRejected() {
        var read =
                new StartupConfigReader().addFile("core", "x".repeat(2 << 20)).read(NO_PROVIDERS);
        assertEquals(
                "core: is longer than 1 MiB and cannot be a property file",
                read.problems().getFirst().toString());
    }

    @Test
    void brokerIdIsUsedIfNodeIdIsNotSet() {
        assertEquals(7, ServerSettings.nodeId(ConfigValues.of(Map.of("broker.id", "7"))));
        assertEquals(8, ServerSettings.nodeId(ConfigValues.of(Map.of("broker.id", "8", "node.id", "8"))));
        assertEquals(1, ServerSettings.nodeId(ConfigValues.of(Map.of("broker.id", "-1"))));
    }

    /// Files for Kafka have such settings, and earlier releases accepted any value.
    @Test
    void settingsForLoginsAndTlsAreIgnoredIfNoListenerUsesThem() {
        var unusable = """
            sasl.enabled.mechanisms=DIGEST-MD5
            connections.max.reauth.ms=never
            ssl.client.auth=maybe
            listener.name.controller.sasl.enabled.mechanisms=
            """;
        var unused = new StartupConfigReader().addFile("f", unusable).read(NO_PROVIDERS);
        assertEquals(List.of(), unused.problems());
        assertEquals(Map.of(), unused.texts());
        assertEquals(4, unused.warnings().size(), unused.warnings()::toString);

        var used = new StartupConfigReader()
                .addFile("f", unusable + "listeners=SASL_SSL://127.0.0.1:9092\n")
                .read(NO_PROVIDERS);
        assertEquals(
                List.of("connections.max.reauth.ms", "sasl.enabled.mechanisms", "ssl.client.auth"),
                used.problems().stream().map(StartupConfig.Problem::setting).toList());
    }

    @Test
    void noErrorShowsAPassword() {
        var name = "listener.name.client.plain.sasl.jaas.config";
        var read = new StartupConfigReader()
                .addFile(
                        "f",
                        name + "=user_ada=\"secret\"\n" + name + "=user_bob=\"secret\"\n"
                                + "required user_eve=\"secret\";\n")
                .addAssignments(List.of("ssl.key.password secret"))
                .read(NO_PROVIDERS);
        var messages = read.problems() + " " + read.warnings();
        assertTrue(messages.contains("is given twice, with another value at f:1"), messages);
        assertFalse(messages.contains("secret"), messages);
    }

    /// Releases without access control accepted any text, and files for Kafka have the classes of other products.
    @Test
    void settingsForAccessControlDoNotPreventTheStart() {
        var texts = Map.of("authorizer.class.name", "org.example.Authorizer", "super.users", "anna");
        var settings = new StartupConfigReader()
                .addFile("f", "authorizer.class.name=org.example.Authorizer\nsuper.users=anna\n")
                .read(NO_PROVIDERS);
        assertEquals(List.of(), settings.problems());
        assertEquals(texts, settings.texts());
    }
}
