package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Opens the data directories that released versions wrote, and reads the same records and committed offsets from
/// them.
///
/// `released/COMMIT` has two directories of one release: of a node that was stopped, and of one that was killed
/// just after it had acknowledged 500 records with the key `late`. `expected.json` has what `consume --json`
/// printed for all other records, and `group describe --json` for the groups.
@MillraceOnly("the data directories are Millrace's")
class ReleasedDataScenario {

    private static final Path RELEASED = Path.of("src/test/resources/released").toAbsolutePath();
    private static final Pattern COMMITTED =
            Pattern.compile("\"group\":\"\\w+\"|\"topic\":\"\\w+\",\"partition\":\\d+,\"committed\":\\d+");

    @ParameterizedTest
    @CsvSource({"9677a8e, stopped, 0", "9677a8e, killed, 500"})
    void everythingCanBeRead(String release, String state, int lateRecords) throws IOException {
        var expected = Files.readAllLines(RELEASED.resolve(release).resolve("expected.json"));
        try (var broker = BrokerProcess.startWithData(RELEASED.resolve(release).resolve(state + ".tar.gz"))) {
            assertReadable(expected, lateRecords, broker.bootstrap());
        }
    }

    /// The cluster stays at the feature level of the released version until it is raised. Everything can be read
    /// before and after that, and through any node.
    @Test
    void aNewerNodeJoinsAndTheClusterIsUpgraded() throws IOException {
        var expected = Files.readAllLines(RELEASED.resolve("9677a8e/expected.json"));
        try (var broker = BrokerProcess.startWithData(RELEASED.resolve("9677a8e/stopped.tar.gz"))) {
            var invitation = String.join(
                    "", run(broker.bootstrap(), "cluster", "invite", "--json", "--data", "" + broker.dataDir()));
            var bootstrap = "127.0.0.1:" + Ports.free();
            var home = TempDirectories.createTemporary("joining");
            try (var _ = start(home, bootstrap, value(invitation, "join"), value(invitation, "token"))) {
                Await.value(
                        "two nodes",
                        Await.DEFAULT_TIMEOUT,
                        () -> run(broker.bootstrap(), "cluster", "wait", "--json").stream()
                                .filter(line -> line.contains("\"nodes\":2"))
                                .findFirst());
                assertReadable(expected, 0, bootstrap);
                var dryRun = String.join("", run(bootstrap, "cluster", "upgrade", "--dry-run", "--json"));
                var levels = Pattern.compile("\\{\"from\":1,\"to\":(\\d+),.*").matcher(dryRun);
                assertTrue(levels.matches(), dryRun);
                run(bootstrap, "cluster", "upgrade");
                assertTrue(run(bootstrap, "version").getLast().contains("millrace.version " + levels.group(1)));
                broker.terminate();
                broker.restart();
                assertReadable(expected, 0, broker.bootstrap());
            } finally {
                TempDirectories.delete(home);
            }
        }
    }

    private static ChildProcess start(Path home, String listen, String join, String token) {
        var command = List.of(
                Millrace.launcher().toString(),
                "start",
                "--data",
                home.resolve("data").toString(),
                "--listen",
                listen,
                "--http",
                "off",
                "--join",
                join,
                "--token",
                token);
        return ChildProcess.start("joining node", home, command, new Millrace().environment());
    }

    private static String value(String json, String name) {
        var found = Pattern.compile("\"%s\":\"([^\"]*)\"".formatted(name)).matcher(json);
        assertTrue(found.find(), json);
        return found.group(1);
    }

    /// @param expected    the contents of `expected.json`
    /// @param lateRecords how many records with the key `late` there are
    private static void assertReadable(List<String> expected, int lateRecords, String bootstrap) {
        var records = new ArrayList<String>();
        for (var topic : List.of("orders", "table", "txn")) records.addAll(run(bootstrap, "consume", topic, "--json"));
        var late = records.stream()
                .filter(record -> record.contains("\"key\":\"late\""))
                .toList();
        records.removeAll(late);
        assertEquals(String.join("\n", records(expected)), String.join("\n", records(records)));
        assertEquals(lateRecords, late.size());

        var groups = new ArrayList<String>();
        for (var group : List.of("half", "whole", "newer")) {
            groups.addAll(run(bootstrap, "group", "describe", group, "--json"));
        }
        assertEquals(committedOffsets(expected), committedOffsets(groups));
    }

    private static Set<String> records(List<String> lines) {
        var records = new TreeSet<String>();
        for (var line : lines) if (line.startsWith("{\"topic\"")) records.add(line);
        return records;
    }

    private static List<String> committedOffsets(List<String> lines) {
        var found = new ArrayList<String>();
        for (var line : lines) {
            if (!line.startsWith("{\"group\"")) continue;
            COMMITTED.matcher(line).results().forEach(match -> found.add(match.group()));
        }
        return found;
    }

    private static List<String> run(String bootstrap, String... arguments) {
        var command = new ArrayList<>(List.of(Millrace.launcher().toString()));
        command.addAll(List.of(arguments));
        var environment = Map.of("MILLRACE_BOOTSTRAP", bootstrap, "MILLRACE_AOT_AFTER", "3600");
        try (var child =
                ChildProcess.start("millrace " + String.join(" ", arguments), Path.of("."), command, environment)) {
            child.closeInput();
            return child.awaitSuccess().lines();
        }
    }
}
