package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the parsing of command lines, help, error messages and exit codes, without a broker.
class MainTest {

    /// Holds a port without listening, so that no other test gets it.
    @AutoClose
    private final Socket portHolder = new Socket();

    /// The address of a port that refuses connections.
    private String closedPort() throws IOException {
        if (!portHolder.isBound()) portHolder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return "127.0.0.1:" + portHolder.getLocalPort();
    }

    @Test
    void theHelpNamesEveryCommandAndExitCode() {
        var help = CliRun.of("--help").exits(ExitCode.OK).out();
        for (var command : List.of(
                "start", "dev", "prepare", "sim", "topic", "produce", "consume", "group", "txn", "cluster", "node",
                "user", "cert", "config", "acl", "log", "plan", "version")) {
            assertTrue(help.lines().anyMatch(line -> line.startsWith("  " + command + " ")), command);
        }
        for (var code : List.of("0", "1", "2", "3", "4", "69", "130", "143")) {
            assertTrue(help.lines().anyMatch(line -> line.matches(" +" + code + " +\\S.*")), code);
        }
    }

    @Test
    void theHelpGroupsTheCommandsByTask() {
        var help = CliRun.of("--help").out();
        assertTrue(help.contains("\n\nRun nodes:\n  start "), help);
        assertTrue(help.contains("\n\nFind problems:\n  status "), help);
        for (var command : CommandCatalog.all())
            assertTrue(help.contains("\n  " + command.name() + " "), command.name());
        assertEquals(List.of(), help.lines().filter(line -> line.length() > 120).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic create",
                "topic list",
                "topic describe",
                "topic alter",
                "topic delete-records",
                "topic delete",
                "topic view create",
                "topic view list",
                "topic view describe",
                "topic view delete",
                "produce",
                "consume",
                "group list",
                "group describe",
                "group reset-offsets",
                "group delete-offsets",
                "group remove-members",
                "group delete",
                "txn list",
                "txn describe",
                "txn producers",
                "txn hanging",
                "txn abort",
                "txn fence",
                "topic elect-leaders",
                "topic recover-partition",
                "cluster describe",
                "cluster quorum",
                "cluster wait",
                "cluster invite",
                "cluster upgrade",
                "cluster recover",
                "cluster replace-token",
                "node list",
                "node cordon",
                "node uncordon",
                "node drain",
                "node replace",
                "node remove",
                "node locate",
                "node pre-stop",
                "dev",
                "config list",
                "config get",
                "config set",
                "config unset",
                "link create",
                "link alter",
                "link list",
                "link status",
                "link pause",
                "link resume",
                "link delete",
                "link forward",
                "link promote",
                "link failover",
                "link reverse",
                "link check",
                "link verify",
                "link unfence",
                "user create",
                "user list",
                "user password",
                "user delete",
                "quota list",
                "quota set",
                "quota remove",
                "acl allow",
                "acl deny",
                "acl remove",
                "acl list",
                "acl check",
                "log dump",
                "log verify",
                "config import",
                "plan",
                "status",
                "completion",
                "version",
                "start",
                "prepare",
                "sim"
            })
    void everyCommandHasHelpThatFitsAScreen(String command) {
        var words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.add("--help");
        var run = CliRun.of(words.toArray(String[]::new)).exits(ExitCode.OK);
        assertTrue(run.out().startsWith("Usage: millrace " + command), run.out());
        assertEquals(
                List.of(),
                run.lines().stream().filter(line -> line.length() > 120).toList());

        words.addFirst("help");
        words.removeLast();
        assertEquals(
                run.out(),
                CliRun.of(words.toArray(String[]::new)).exits(ExitCode.OK).out());
    }

    @Test
    void withoutArgumentsTheHelpIsPrinted() {
        var run = CliRun.of().exits(ExitCode.USAGE);
        assertEquals("", run.out());
        assertTrue(run.err().startsWith("Usage: millrace"), run.err());
    }

    @ParameterizedTest
    @CsvSource({
        "create topic x -p 3, 'unknown command ''create''; did you mean: topic create x -p 3?'",
        "creat topic x, 'did you mean: topic create x?'",
        "get topics, 'did you mean: topic list?'",
        "get group g --json, 'did you mean: group describe g --json?'",
        "get config a, 'did you mean: config get a?'",
        "create, 'the noun comes first: topic create, queue create'",
        "topic rm x, did you mean delete?",
        "topic produce x, use produce TOPIC",
        "completion fish, expected one of",
        "topic create x -r 0, --replicas must be at least 1",
        "topik, unknown command 'topik'; did you mean topic? See millrace --help",
        "topic creat x, unknown command 'creat'; did you mean create? See millrace topic --help",
        "topic create x --partitons 3, did you mean --partitions? See millrace topic create --help",
        "topic create x --bogus, unknown option '--bogus'; see millrace topic create --help",
        "consume x --form earliest, did you mean --from?",
        "topic, 'missing command, one of: create, list, describe, count, alter, elect-leaders, recover-partition, delete-records, cancel-delayed, delayed, delete, restore, view'",
        "topic recover-partition t, missing required parameter: 'PARTITION'",
        "node drain, missing required parameter: 'ID'",
        "node drain one, is not an int",
        "node pre-stop --pod millrace, 'has no ordinal, as the pods of a StatefulSet have'",
        "dev, run: bin/millrace dev",
        "topic create, missing required parameter: 'NAME'; see millrace topic create --help",
        "topic create x --partitions many, 'is not an int'",
        "topic create x --partitions 0, --partitions must be at least 1",
        "topic create x y, is one argument too many",
        "topic create x --config novalue, should be in KEY=VALUE format",
        "topic alter x, nothing to change",
        "topic alter x --wait --partitions 3, --wait needs --replicas N",
        "topic view create x --from y --where a=b, '--where, at character 3: a text is in single quotes'",
        "topic delete-records x, missing required option",
        "topic delete-records x --before never, is not a place in a topic",
        "topic list --timeout soon, must be a whole number of seconds",
        "topic list --timeout 0s, is not between",
        "topic list --bootstrap a:b, is not HOST:PORT",
        "produce x --acks 2, is none of all",
        "produce x --compression rar, is none of none",
        "produce x --format xml, unknown format 'xml'",
        "produce x --header novalue, is not KEY=VALUE",
        "produce x v --file f, cannot be mixed",
        "produce x --rate 0, --rate must be above 0",
        "consume x --from never, is not a place in a topic",
        "consume x --from end3, end-N for the last N",
        "consume x --from committed-3, only group reset-offsets",
        "consume x --follow --until latest, cannot be mixed",
        "consume x --group g --from 5, group reset-offsets g",
        "consume x --group g --partition 1, cannot be mixed",
        "consume x --share-group g --group g, cannot be mixed",
        "consume x --share-group g --partition 1, cannot be mixed",
        "consume x --share-group g --from earliest, share.auto.offset.reset=earliest --group g",
        "consume x --share-group g --isolation read_committed, share.isolation.level",
        "consume x --json --keys, are for text",
        "consume x --isolation none, neither read_committed",
        "group reset-offsets g, use one of --to PLACE",
        "group reset-offsets g --to latest --shift 1, use one of --to PLACE",
        "group reset-offsets g --to latest --partition 0, exactly one --topic",
        "group reset-offsets g --undo --shift 1, use one of --to PLACE",
        "quota set producer_byte_rate=fast --user a, 'producer_byte_rate: ''fast'' is not a size such as'",
        "quota set request_percentage=half --user a, 'request_percentage: ''half'' is not a number'",
        "quota set disk_bytes=5GB --prefix a. --user a, --prefix cannot be combined",
        "user create app --disk-limit 5GB, --disk-limit needs a --prefix",
        "user create app --prefix a. --disk-limit big, 'is not a size such as 500MB'",
        "group list --state stabel, did you mean stable?",
        "group list --type old, 'use one of: consumer, classic, share, streams'",
        "group delete-offsets g, missing required option",
        "group remove-members g, 'name the members to remove: INSTANCE..., or --all'",
        "group remove-members g a --all, name the members to remove",
        "txn, 'missing command, one of: list, describe, producers, hanging, abort, fence'",
        "txn list --state open, use one of: ongoing",
        "txn list --longer-than soon, must be a whole number of seconds",
        "txn fence, missing required parameter: 'ID'",
        "config list, 'config list: one of these is required: --topic=NAME, --broker=ID, --group=NAME'",
        "foo, unknown command 'foo'; see millrace --help",
        "config list --topic a --group b, mutually exclusive",
        "start --data d, bin/millrace start --data d",
        "prepare, run: bin/millrace prepare",
        "topic --list, that is a command: topic list. See millrace topic --help",
        "group --describe --group g, that is a command: group describe.",
        "group reset-offsets g --describe, that is a command: group describe.",
        "topic describe --topic a, pass NAME without a flag. See millrace topic describe --help",
        "consume --topic a, pass TOPIC without a flag.",
        "group describe --group g, pass GROUP without a flag.",
        "consume a --property print.key=true, 'use --keys, --headers, --timestamps or --format.'",
        "produce a --property parse.key=true, 'use --key-separator, --header or --format.'",
        "group reset-offsets g --to-earliest, use --to earliest.",
        "group reset-offsets g --dry-run, use one of --to PLACE",
        "cluster balance --dry-run, without --now.",
        "node list --dry-run, unknown option '--dry-run'; see millrace node list --help",
        "txn find-hanging, unknown command 'find-hanging'; use hanging. See millrace txn --help",
        "group reset g, unknown command 'reset'; did you mean reset-offsets?",
        "group lag g, unknown command 'lag'; use describe.",
        "txn describe --transactional-id a, pass ID without a flag.",
        "group --describe --members, that is a command: group describe.",
        "group reset-offsets g --to-current, save the output of group describe --json",
        "config --alter --entity-type topics, 'use: config set KEY=VALUE'",
        "topic alter a --delete-config retention.ms, use --unset KEY",
    })
    void invalidCommandLinesAreExplainedWithExitCode2(String words, String message) {
        var run = CliRun.of(words.split(" ", -1)).exits(ExitCode.USAGE);
        assertTrue(run.err().contains(message), run.err());
        assertFalse(run.err().contains("\tat "), run.err());
        assertFalse(run.err().contains("Error: "), run.err());
        assertEquals("", run.out());
    }

    /// The flags have the same meaning as ours, so the command gets as far as connecting.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic list",
                "topic create a -p 3 -r 3 -c cleanup.policy=compact",
                "topic alter a -p 6",
                "queue create a -p 3 -r 3",
                "topic create a --partitions 3 --replication-factor 1",
                "consume a --from-beginning --max-messages 5",
                "consume a --from-beginning --group g",
                "produce a v"
            })
    void flagsOfOtherToolsWithTheSameMeaningAreAccepted(String words) throws IOException {
        var address = closedPort();
        var all = new ArrayList<>(List.of(words.split(" ", -1)));
        all.addAll(List.of("--bootstrap-server", address));
        var run = CliRun.of(all.toArray(String[]::new)).exits(ExitCode.UNREACHABLE);
        assertTrue(run.err().contains("cannot connect to " + address), run.err());
    }

    @Test
    void suggestedCommandsNameTheProgramAsTheUserCalledIt() throws IOException {
        assertEquals("millrace topic: unknown command 'x'; see bin/millrace topic --help\n", asCheckout("topic", "x"));
        assertEquals("millrace: unknown command 'x'; see bin/millrace --help\n", asCheckout("x"));
        var unreachable = asCheckout("topic", "list", "--bootstrap", closedPort());
        assertTrue(unreachable.startsWith("millrace topic list: cannot connect"), unreachable);
        assertTrue(unreachable.contains("start one with: bin/millrace start "), unreachable);
    }

    /// The error output of a command that was called as `bin/millrace`.
    private static String asCheckout(String... words) {
        var err = new ByteArrayOutputStream();
        var context = CommandContext.of(InputStream.nullInputStream(), OutputStream.nullOutputStream(), err, Map.of());
        Main.run(context.withProgramName("bin/millrace"), words);
        return err.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic list",
                "topic create a",
                "topic delete a --yes",
                "produce a v",
                "consume a",
                "group list",
                "group describe g",
                "txn hanging",
                "status",
                "cluster describe",
                "config get a --topic b"
            })
    void withoutABrokerTheExitCodeIs3AndTheHintIsToStartOne(String words) throws IOException {
        var environment = Map.of("MILLRACE_BOOTSTRAP", closedPort());
        var run = CliRun.of(environment, new byte[0], words.split(" ", -1)).exits(ExitCode.UNREACHABLE);
        assertTrue(run.err().contains("cannot connect to " + environment.get("MILLRACE_BOOTSTRAP")), run.err());
        assertTrue(run.err().contains("millrace start"), run.err());
        assertTrue(run.err().contains("MILLRACE_BOOTSTRAP"), "another node may be up: " + run.err());
        assertFalse(run.err().contains("\tat "), run.err());
    }

    @Test
    void aPortThatNeverRespondsIsExitCode3() throws IOException {
        try (var socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            var run = CliRun.of(
                            "topic", "list", "--timeout", "600ms", "--bootstrap", "127.0.0.1:" + socket.getLocalPort())
                    .exits(ExitCode.UNREACHABLE);
            assertTrue(run.err().contains("within 0.6 s"), run.err());
        }
    }

    @Test
    void theFlagOverridesTheEnvironmentVariable() throws IOException {
        var flag = closedPort();
        var run = CliRun.of(
                Map.of("MILLRACE_BOOTSTRAP", "127.0.0.1:1"), new byte[0], "topic", "list", "--bootstrap", flag);
        assertTrue(run.exits(ExitCode.UNREACHABLE).err().contains(flag), run.err());
    }

    @Test
    void versionSucceedsWithoutACluster() throws IOException {
        var run = CliRun.of("version", "--json", "--bootstrap", closedPort()).exits(ExitCode.OK);
        var tree = JsonTree.object(run.out());
        assertTrue(String.valueOf(tree.get("millrace")).matches("\\d+\\.\\d+.*"), run.out());
        assertTrue(tree.containsKey("cluster"));
        assertEquals(null, tree.get("cluster"));
        assertEquals(
                "millrace %s (commit %s)".formatted(tree.get("millrace"), tree.get("commit")),
                CliRun.of("--version").exits(ExitCode.OK).out().strip());
    }

    @Test
    void stackTracesArePrintedOnlyWithDebug() throws IOException {
        var words = List.of("topic", "list", "--debug", "--bootstrap", closedPort());
        var run = CliRun.of(words.toArray(String[]::new)).exits(ExitCode.UNREACHABLE);
        assertTrue(run.err().contains("\tat "), run.err());
    }

    @Test
    void clientPropertiesAreReadAndInvalidOnesAreReported(@TempDir Path directory) throws IOException {
        var missing = CliRun.of(
                "topic", "list", "--command-config", directory.resolve("no").toString());
        assertTrue(missing.exits(ExitCode.USAGE).err().contains("no such file"), missing.err());

        var file = Files.writeString(
                directory.resolve("client"), "security.protocol=SOMETHING\nbootstrap.servers=" + closedPort());
        var refused = CliRun.of("topic", "list", "--command-config", file.toString());
        refused.exits(ExitCode.UNREACHABLE);
        try (var socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            var bootstrap = "127.0.0.1:" + socket.getLocalPort();
            var run = CliRun.of("topic", "list", "--bootstrap", bootstrap, "--command-config", file.toString());
            assertTrue(run.exits(ExitCode.USAGE).err().contains("security.protocol"), run.err());
        }
    }

    @Test
    void aClosedPipeIsNoFailureButAFullDiskIs() {
        assertEquals(ExitCode.OK, withOutput("Broken pipe"));
        assertEquals(ExitCode.FAILED, withOutput("No space left on device"));
    }

    private static int withOutput(String failure) {
        var out = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException(failure);
            }
        };
        var context = CommandContext.of(InputStream.nullInputStream(), out, OutputStream.nullOutputStream(), Map.of());
        return Main.run(context, "--help");
    }

    @Test
    void theDefaultCommandConfigIsNotUsedForAnotherCluster() {
        var environment = Map.of("MILLRACE_COMMAND_CONFIG", "missing.properties");
        var own = CliRun.of(environment, new byte[0], "topic", "list");
        assertTrue(own.err().contains("missing.properties"), own.err());
        var other = CliRun.of(environment, new byte[0], "topic", "list", "--bootstrap", "a:b");
        assertTrue(other.err().contains("is not HOST:PORT"), other.err());
    }
}
