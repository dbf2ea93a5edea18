package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Works on a queue with `consume --exec`, and with a pipe.
@Tag("full")
@Tag("queues")
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no queues")
class JobProgramScenario {

    private final String queue = TestTopics.uniqueName("programs");
    private BrokerProcess broker;
    private Path directory;

    @BeforeEach
    void createQueue(BrokerProcess broker, @TempDir Path directory) {
        this.broker = broker;
        this.directory = directory;
        run("", "queue", "create", queue, "--partitions=1", "--retries=1", "--backoff=10ms", "--lock=15s")
                .exits(ExitCode.OK);
    }

    @Test
    void theProgramGetsTheExactValueAndTheFactsOfItsJob() throws IOException {
        produce("""
                {"keyBase64": "/wA=", "valueBase64": "AA0K/wo=", "headers": {"a": "ä"}}
                {"key": "$k 1", "value": null}
                {"value": "not taken"}""");
        var script = "cat > $MILLRACE_JOB_OFFSET; echo \"$MILLRACE_JOB_KEY|$MILLRACE_JOB_KEY_BASE64|"
                + "$MILLRACE_JOB_NULL|$MILLRACE_JOB_DELIVERY\" >> log; printenv MILLRACE_JOB_HEADERS >> log";
        assertEquals(
                "accepted 2 jobs\n", work(script, "--max=2").exits(ExitCode.OK).err());
        assertArrayEquals(new byte[] {0, '\r', '\n', -1, '\n'}, Files.readAllBytes(directory.resolve("0")));
        assertEquals(0, Files.size(directory.resolve("1")));
        assertEquals(List.of("|/wA=||1", "[{\"key\":\"a\",\"value\":\"\\u00e4\"}]", "$k 1|JGsgMQ==|1|1", "[]"), log());

        work("cat > log", "--format=%o %v").exits(ExitCode.OK);
        assertEquals(List.of("2 not taken"), log());
    }

    @Test
    void aDecodedJobKeepsItsNumberOfDeliveries() throws IOException {
        produce("{\"value\": 1}");
        work("echo $MILLRACE_JOB_DELIVERY > log", "--decode").exits(ExitCode.OK);
        assertEquals(List.of("1"), log());
    }

    @Test
    void aJobThatFailsIsRetriedAndBecomesADeadLetter() throws IOException {
        produce("{\"value\": \"%s\"}".formatted("unread".repeat(100_000)));
        var failed = work("echo $MILLRACE_JOB_DELIVERY >> log; exit 3").exits(ExitCode.FAILED);
        assertTrue(failed.err().contains("job 0:0 (delivery 2) has failed with exit code 3"), failed.err());
        assertEquals(List.of("1", "2"), log());
        Await.until(
                "a dead letter",
                () -> HttpApi.of(broker).get("queues/" + queue).get("dead").asInt() == 1);
    }

    @Test
    void aMissingProgramEndsTheCommandAndLosesNoJob() {
        produce("{\"value\": 1} {\"value\": 2}");
        var failed = work("./missing 2>/dev/null").exits(ExitCode.FAILED);
        assertTrue(failed.err().contains("the program was not found"), failed.err());
        assertEquals("accepted 2 jobs\n", work("true").exits(ExitCode.OK).err());
    }

    /// Fifteen seconds are the shortest lock.
    @Test
    void aJobMayTakeLongerThanItsLock() throws IOException {
        produce("{\"value\": 17} {\"value\": 0}");
        work("echo $MILLRACE_JOB_OFFSET $MILLRACE_JOB_DELIVERY >> log; sleep $(cat)")
                .exits(ExitCode.OK);
        assertEquals(List.of("0 1", "1 1"), log());
    }

    @Test
    void aSignalStopsTheProgramAndReleasesItsJob() {
        produce("{\"value\": 1}");
        try (var worker = spawn("--exec", "sleep 600 & echo $!; wait")) {
            worker.awaitLines("the program", lines -> !lines.isEmpty());
            var child =
                    ProcessHandle.of(Long.parseLong(worker.lines().getFirst())).orElseThrow();
            worker.terminate();
            assertEquals(143, worker.awaitExit(Await.DEFAULT_TIMEOUT));
            // a process that has ended has no command, even if nobody has waited for it yet
            Await.until("the end of the program", () -> child.info().command().isEmpty());
        }
        assertEquals("accepted 1 job\n", work("true").exits(ExitCode.OK).err());
    }

    /// Kafka's client would fetch a whole batch, and release the rest.
    @Test
    void jobsBeyondTheMaximumKeepAllTheirDeliveries() throws IOException {
        produce("{\"value\": 1} ".repeat(700));
        var printed = run("", "consume", queue, "--share-group", queue, "--max=501");
        assertEquals(501, printed.exits(ExitCode.OK).lines().size());
        work("echo $MILLRACE_JOB_OFFSET $MILLRACE_JOB_DELIVERY > log", "--max=1")
                .exits(ExitCode.OK);
        assertEquals(List.of("501 1"), log());
    }

    /// Quotas may depend on it.
    @Test
    void theWorkerHasTheClientIdOfItsFile() throws IOException {
        var file = Files.writeString(directory.resolve("client.properties"), "client.id=resizer");
        try (var _ = spawn("--follow", "--exec=true", "--command-config=" + file)) {
            Await.until(
                    "the member",
                    () -> run("", "group", "describe", queue, "--json").out().contains("resizer"));
        }
    }

    @Test
    void aPipeTakesNothingUnlessAnOptionSaysHowMuch() {
        produce("{\"value\": 1} {\"value\": 2} {\"value\": 3}");
        var inGroup = Millrace.spawn(directory, "consume", queue, "--group=readers", "--bootstrap", broker.bootstrap());
        for (var process : List.of(inGroup, spawn()))
            try (var refused = process) {
                assertEquals(ExitCode.USAGE, refused.awaitExit(Await.DEFAULT_TIMEOUT), refused::transcript);
                assertEquals(List.of(), refused.lines());
                assertTrue(refused.transcript().contains("millrace consume " + queue), refused::transcript);
            }
        try (var reader = spawn("--max=1").awaitSuccess()) {
            assertEquals(List.of("1"), reader.lines());
        }
        try (var reader = spawn("--take-all").awaitSuccess()) {
            assertEquals(List.of("2", "3"), reader.lines());
        }
    }

    private ChildProcess spawn(String... options) {
        var words =
                new ArrayList<>(List.of("consume", queue, "--share-group", queue, "--bootstrap", broker.bootstrap()));
        words.addAll(List.of(options));
        return Millrace.spawn(directory, words.toArray(String[]::new));
    }

    private void produce(String json) {
        run(json, "produce", queue, "--format=json").exits(ExitCode.OK);
    }

    private CliRun work(String script, String... options) {
        var words = new ArrayList<>(List.of(
                "consume", queue, "--share-group", queue, "--exec", "cd '%s'; %s".formatted(directory, script)));
        words.addAll(List.of(options));
        return run("", words.toArray(String[]::new));
    }

    private CliRun run(String input, String... words) {
        return CliRun.at(broker.bootstrap(), input.getBytes(UTF_8), words);
    }

    private List<String> log() throws IOException {
        return Files.readAllLines(directory.resolve("log"));
    }
}
