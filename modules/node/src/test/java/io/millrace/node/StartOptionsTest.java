package io.millrace.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.node.restore.RestoreOptions;
import io.millrace.node.startup.StartupException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartOptionsTest {

    @ParameterizedTest
    @CsvSource(quoteCharacter = '"', textBlock = """
            --bogus, start has no option '--bogus'; see
            --dtaa x, start has no option '--dtaa'; did you mean --data? See
            --listne=a:1, start has no option '--listne=a:1'; did you mean --listen? See
            --override a=b, start has no option '--override'; use --set KEY=VALUE instead. See
            --data, --data needs a value; see
            --data --insecure, --data needs a value; see
            --data a --data b, --data is given twice; see
            --take-over x, --take-over needs --restore-from; see
            --restore-from s3://aa --read-only --take-over x, --take-over and --read-only exclude each other; see
            --restore-from s3://aa --object-store s3://bb, --restore-from also sets --object-store; see
            f.properties, 'f.properties' is one argument too many; use --config for a settings file. See
            """)
    void aWrongCommandLineIsExplained(String arguments, String explanation) {
        var refused = assertThrows(StartupException.class, () -> read(arguments));
        assertEquals(explanation + " millrace start --help", refused.getMessage());
        assertTrue(refused.isUsage());
    }

    @Test
    void aRestoredClusterGoesOnInItsStoreAndAReadOnlyOneCreatesNoTopicsByItself() throws Exception {
        var restore = read("--restore-from s3://aa --object-store s3://aa --take-over x");
        assertEquals(Map.of("object.store.url", "s3://aa"), restore.settings().texts());
        assertEquals(new RestoreOptions(true, "x"), restore.restoreOptions());
        assertEquals(
                Map.of(
                        "object.store.url",
                        "s3://aa",
                        "object.store.read.only",
                        "true",
                        "auto.create.topics.enable",
                        "false",
                        "log.remote.storage.enable",
                        "false"),
                read("--restore-from s3://aa --read-only").settings().texts());
    }

    @Test
    void everyOptionSetsItsSetting() throws Exception {
        assertEquals(Map.of(), read("").settings().texts());
        var words = "--data d --listen=0.0.0.0:1 --advertise a:2 --http off --insecure --set num.partitions=3";
        assertEquals(
                Map.of(
                        "log.dirs", "d",
                        "listeners", "PLAINTEXT://0.0.0.0:1",
                        "advertised.listeners", "PLAINTEXT://a:2",
                        "http.listen", "off",
                        "insecure.ok", "true",
                        "num.partitions", "3"),
                read(words).settings().texts());
    }

    @Test
    void clientsOnTheNetworkHaveToLogInUnlessEverybodyMayConnect(@TempDir Path temp) throws Exception {
        var dataDir = temp.resolve("data").toAbsolutePath();
        var words = "--listen 10.0.0.1:9092 --advertise example.org:9092 --data " + dataDir;
        assertEquals(
                Map.of(
                        "log.dirs", dataDir.toString(),
                        "listeners", "SASL_SSL://10.0.0.1:9092",
                        "advertised.listeners", "SASL_SSL://example.org:9092",
                        "sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512,PLAIN",
                        "super.users", "User:admin",
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.location", dataDir.resolve("server.pem").toString()),
                read(words).settings().texts());
        assertEquals(
                "/etc/own.p12",
                read(words + " --set ssl.keystore.location=/etc/own.p12")
                        .settings()
                        .texts()
                        .get("ssl.keystore.location"));
        for (var open : List.of("--listen 10.0.0.1:9092 --set insecure.ok=true", "--listen 127.0.0.1:9092"))
            assertTrue(
                    String.valueOf(read(open).settings().texts().get("listeners"))
                            .startsWith("PLAINTEXT://"),
                    open);
    }

    /// The names and addresses are those of the file that comes with Kafka.
    @Test
    void listenReplacesWhatAFileForKafkaSaysAboutItsListeners(@TempDir Path temp) throws Exception {
        var file = Files.writeString(temp.resolve("f"), """
                listeners=PLAINTEXT://:9092,CONTROLLER://:9093
                advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
                controller.listener.names=CONTROLLER
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
                """);
        var listen = "--listen 10.0.0.1:9092 --config " + file;
        var settings = read(listen).settings().texts();
        assertEquals("SASL_SSL://10.0.0.1:9092", settings.get("listeners"));
        assertEquals("", settings.get("advertised.listeners"), "clients elsewhere cannot use localhost");
        Files.writeString(file, "advertised.listeners=PLAINTEXT://example.org:9092\n");
        assertEquals(
                "SASL_SSL://example.org:9092", read(listen).settings().texts().get("advertised.listeners"));
    }

    @Test
    void aListenerThatIsProtectedByTheSettingsKeepsItsName(@TempDir Path temp) throws Exception {
        var file = Files.writeString(temp.resolve("f"), """
                listener.security.protocol.map=PLAINTEXT:SSL
                ssl.client.auth=required
                ssl.keystore.location=/etc/server.p12
                """);
        var settings =
                read("--listen 10.0.0.1:9092 --config " + file).settings().texts();
        assertEquals("PLAINTEXT://10.0.0.1:9092", settings.get("listeners"));
    }

    @Test
    void optionsOverrideSetAndSetOverridesFiles(@TempDir Path temp) throws Exception {
        var file = Files.writeString(temp.resolve("f"), "log.dirs=file\nnum.partitions=1\nbroker.rack=r\n");
        var words = "--data flag --set log.dirs=set --set=num.partitions=2 --config " + file;
        assertEquals(
                Map.of("log.dirs", "flag", "num.partitions", "2", "broker.rack", "r"),
                read(words).settings().texts());
    }

    @Test
    void dataDoesNotDiscardSeveralLogDirs(@TempDir Path temp) throws Exception {
        for (var words : List.of("--data d --set log.dirs=a,b", "--set=log.dir=a,b --data=d")) {
            var refused = assertThrows(StartupException.class, () -> read(words));
            assertEquals(
                    "--data and log.dirs exclude each other: the first of log.dirs is the data directory",
                    refused.getMessage());
        }
        var file = Files.writeString(temp.resolve("f"), "log.dirs=a,b\n");
        assertEquals(
                Map.of("log.dirs", "d"),
                read("--data d --config " + file).settings().texts());
    }

    @Test
    void wrongSettingsAreListedOnePerLine() {
        var refused = assertThrows(
                StartupException.class,
                () -> read("--set a=1 --set num.partitions=x").settings());
        assertEquals(
                "--set: a: is not a setting" + System.lineSeparator()
                        + "millrace: --set: num.partitions: 'x' must be a whole number",
                refused.getMessage());
    }

    @Test
    void theHelpListsEveryOptionWithinTheLineLength() {
        for (var flag : List.of("data", "listen", "advertise", "http", "config", "set", "insecure", "help")) {
            assertTrue(StartOptions.HELP.contains("\n  --" + flag + " "), flag);
        }
        assertEquals(
                List.of(),
                StartOptions.HELP.lines().filter(line -> line.length() > 110).toList());
    }

    private static StartOptions read(String words) throws StartupException {
        return StartOptions.parse(words.isEmpty() ? List.of() : List.of(words.split(" ", -1)));
    }
}
