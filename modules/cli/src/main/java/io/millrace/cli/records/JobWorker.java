package io.millrace.cli.records;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.records.ShareMember.Delivery;
import io.millrace.cli.records.ShareSession.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// Runs a [JobProgram] for one job at a time, and renews the job's lock meanwhile. Belongs to one thread.
///
/// **A job is accepted only after its program has ended with exit code 0.** Otherwise it is released, so the group
/// retries it, and finally makes it a dead letter.
final class JobWorker {

    /// How often a stop request is looked for while the program runs.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// After a stop request, a program is killed if it has not ended this long after SIGTERM.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /// Assumed if the broker does not tell: Kafka's shortest lock.
    private static final int DEFAULT_LOCK_MS = 15_000;

    /// A node closes a connection that stays idle, and that would end the session.
    private static final int MAX_RENEWAL_INTERVAL_MS = 60_000;

    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;
    private static final int ENDED_BY_SIGINT = 130;
    private static final int ENDED_BY_SIGPIPE = 141;

    private final StopRequest stopRequest;
    private final JobProgram program;
    private final Consumer<String> notes;
    private long accepted;
    private long failed;

    /// @param notes receives messages for the user
    JobWorker(StopRequest stopRequest, JobProgram program, Consumer<String> notes) {
        this.stopRequest = stopRequest;
        this.program = program;
        this.notes = notes;
    }

    /// Runs the program and acknowledges the job.
    ///
    /// @param job the only record of the delivery that is not acknowledged
    /// @throws CommandException if the program would fail for all other jobs too
    void run(ConsumerRecord<byte[], byte[]> job, Delivery delivery) throws CommandException, InterruptedException {
        var process = start(job);
        try {
            await(process, job, delivery);
        } finally {
            if (process.isAlive()) stop(process);
        }
        int exitCode = process.waitFor();
        if (exitCode != 0) notes.accept("%s has failed with exit code %d".formatted(describe(job), exitCode));
        var failure = delivery.acknowledge(List.of(job), exitCode == 0 ? Verdict.ACCEPT : Verdict.RELEASE);
        failure.ifPresent(reason -> notes.accept("%s may run again: %s".formatted(describe(job), reason)));
        if (exitCode == 0 && failure.isEmpty()) accepted++;
        else failed++;
        requireWorkingProgram(exitCode);
    }

    /// Whether any run has not finished its job.
    boolean hasFailures() {
        return failed > 0;
    }

    /// The summary for the user: `accepted 3 jobs; 1 run failed`.
    String summary() {
        var failures = failed == 0 ? "" : "; %s failed".formatted(CountFormat.format(failed, "run"));
        return "accepted " + CountFormat.format(accepted, "job") + failures;
    }

    private Process start(ConsumerRecord<byte[], byte[]> job) throws CommandException {
        try {
            return program.start(job);
        } catch (IOException e) {
            throw CommandException.failed("--exec: " + e.getMessage(), "the jobs stay in the queue", e);
        }
    }

    /// Waits for the end of the program, or for a stop request.
    private void await(Process process, ConsumerRecord<byte[], byte[]> job, Delivery delivery)
            throws InterruptedException {
        int lockMs = delivery.lockMs() > 0 ? delivery.lockMs() : DEFAULT_LOCK_MS;
        long intervalNs =
                Duration.ofMillis(Math.min(lockMs / 3, MAX_RENEWAL_INTERVAL_MS)).toNanos();
        long renewedNs = System.nanoTime();
        boolean hasWarned = false;
        while (!process.waitFor(CHECK_INTERVAL) && !stopRequest.isRequested()) {
            if (System.nanoTime() - renewedNs < intervalNs) continue;
            renewedNs = System.nanoTime();
            var failure = delivery.acknowledge(List.of(job), Verdict.RENEW);
            if (failure.isEmpty() || hasWarned) continue;
            hasWarned = true;
            notes.accept("the lock of %s could not be renewed: %s".formatted(describe(job), failure.get()));
        }
    }

    /// The shell gets its signal first, so that it starts no further command when its child has ended.
    private static void stop(Process process) throws InterruptedException {
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        all.forEach(ProcessHandle::destroy);
        if (!process.waitFor(STOP_TIMEOUT)) all.forEach(ProcessHandle::destroyForcibly);
    }

    /// After these exit codes, going on would use up the retries of every job in the queue.
    private static void requireWorkingProgram(int exitCode) throws CommandException {
        var reason = switch (exitCode) {
            case NOT_EXECUTABLE -> "cannot be executed";
            case NOT_FOUND -> "was not found";
            case ENDED_BY_SIGINT -> "was interrupted";
            case ENDED_BY_SIGPIPE -> "cannot write its output";
            default -> null;
        };
        if (reason != null)
            throw CommandException.failed("--exec: the program " + reason, "the jobs stay in the queue");
    }

    private static String describe(ConsumerRecord<byte[], byte[]> job) {
        return "job %d:%d".formatted(job.partition(), job.offset())
                + job.deliveryCount().map(count -> " (delivery " + count + ")").orElse("");
    }
}
