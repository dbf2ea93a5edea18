package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Runs the examples in `docs/develop/queues.md` from top to bottom, as they are written. Only the addresses of
/// the node and the path of the worker are replaced.
@MillraceOnly("the page describes Millrace")
@Tag("full")
@Tag("commands")
@Slow
class QueuesPageScenario {

    private static final Path HOME = Millrace.launcher().resolve("../..").normalize();
    private static final String PAGE = "develop/queues.md";
    private static final String WORKER = "Worker.java";
    private static final String PYTHON = "python3 ";

    /// @param output the lines that the page shows; empty if it shows none
    private record Command(String text, List<String> output) {

        /// Whether it runs until it is stopped.
        boolean isWorker() {
            return text.contains(WORKER) || text.contains("--follow") || text.startsWith(PYTHON);
        }

        boolean printed(List<String> lines) {
            return lines.stream().map(Command::withoutTime).toList().equals(output);
        }

        private static String withoutTime(String line) {
            return line.replaceAll("\"timestamp\":\\d+", "\"timestamp\":0");
        }
    }

    private static final Path DIRECTORY = TempDirectories.createTemporary("queues");

    private static BrokerProcess broker;

    @BeforeAll
    static void start() {
        broker = BrokerProcess.start(Map.of());
    }

    @AfterAll
    static void end() {
        if (broker != null) broker.close();
        TempDirectories.delete(DIRECTORY);
    }

    /// A test for each example. They run in the order of the page, because dead letters are those of the example
    /// before.
    @TestFactory
    Stream<DynamicTest> theExamplesDoWhatThePageShows() throws IOException {
        var page = ManualPage.read(PAGE);
        var worker = DIRECTORY.resolve(WORKER);
        Files.writeString(worker, atBroker(page.blocks("java").getFirst()));
        return page.blocks("console").stream().map(example -> {
            var commands = commands(atBroker(example));
            return DynamicTest.dynamicTest(commands.getFirst().text(), () -> run(commands, worker));
        });
    }

    @Test
    void theLogSaysThatANewGroupDoesNotGetOlderRecords() {
        var topic = TestTopics.create(broker, "older", 1);
        Millrace.run(broker.bootstrap(), "produce", topic, "1", "2", "3");
        var group = TestTopics.uniqueName("workers");
        try (var member = ShareMembers.join(broker, group, topic)) {
            Await.until("a line in the log", () -> {
                member.poll(ShareMembers.POLL);
                var log = new ArrayList<>(broker.process().lines());
                log.addAll(broker.process().errorLines());
                return log.stream()
                        .anyMatch(line -> line.contains(group) && line.contains("the 3 records before offset 3"));
            });
        }
    }

    /// The jobs take much longer together than a lock lasts.
    @Test
    @Tag("nightly")
    void theJavaWorkerRunsEachOfManySlowJobsOnce() throws IOException {
        var source = atBroker(ManualPage.read(PAGE).blocks("java").getFirst())
                .replace("process(String job) {", "process(String job) { LockSupport.parkNanos(1_000_000_000);");
        var file = Files.writeString(DIRECTORY.resolve("Slow" + WORKER), source);
        var jobs = IntStream.range(0, 40).mapToObj(i -> "job" + i).toList();
        runOnce(new Command(
                "bin/millrace queue create slow --lock 15s && bin/millrace produce slow " + String.join(" ", jobs),
                List.of()));
        try (var worker = start("exec java -cp 'lib/*' %s slow".formatted(file))) {
            for (var job : jobs) worker.awaitLines(job, lines -> lines.contains(job + ", delivery 1"));
            new HttpWorker(HttpApi.of(broker), "slow", "slow").awaitNoLag();
            assertEquals(jobs.size(), worker.lines().size(), worker::transcript);
        }
        runOnce(new Command("bin/millrace topic delete dlq.slow --yes", List.of()));
    }

    private static String atBroker(String example) {
        return example.replace("127.0.0.1:9092", broker.bootstrap())
                .replace("http://127.0.0.1:9644", broker.httpUri("").toString());
    }

    private static List<Command> commands(String example) {
        var commands = new ArrayList<Command>();
        for (var line : example.lines().toList()) {
            if (line.startsWith("$ ")) commands.add(new Command(line.substring(2), new ArrayList<>()));
            else commands.getLast().output().add(Command.withoutTime(line));
        }
        return commands;
    }

    /// Workers run until the end of the example, as in a second terminal.
    private static void run(List<Command> commands, Path worker) {
        var workers = new ArrayList<ChildProcess>();
        try {
            for (var command : commands) {
                if (command.isWorker()) {
                    var started = start("exec " + program(command.text(), worker));
                    workers.add(started);
                    started.awaitLines(command.output().toString(), command::printed);
                } else if (command.output().isEmpty()) {
                    runOnce(command);
                } else {
                    // what the workers have done may be visible a little later
                    Await.until(command.toString(), () -> command.printed(runOnce(command)));
                }
            }
        } catch (AssertionError e) {
            var outputs = workers.stream().map(ChildProcess::lines).toList();
            throw new AssertionError(e.getMessage() + "\nthe workers printed: " + outputs, e);
        } finally {
            workers.forEach(ChildProcess::close);
        }
    }

    private static String program(String command, Path worker) {
        return command.startsWith(PYTHON)
                ? command.replace(PYTHON, ClientPrograms.pythonWith("confluent_kafka") + " ")
                : command.replace(WORKER, worker.toString());
    }

    private static List<String> runOnce(Command command) {
        try (var process = start(command.text())) {
            return process.awaitSuccess().lines();
        }
    }

    private static ChildProcess start(String command) {
        var environment = new HashMap<>(new Millrace().environment());
        environment.put("MILLRACE_BOOTSTRAP", broker.bootstrap());
        environment.put("NODE_URL", broker.httpUri("").toString());
        if (command.contains(WORKER)) environment.put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        environment.put(
                "PATH", HOME.resolve("bin") + ":" + Path.of(JavaHome.java()).getParent() + ":" + System.getenv("PATH"));
        return ChildProcess.start(command, HOME, List.of("sh", "-c", command), environment);
    }
}
