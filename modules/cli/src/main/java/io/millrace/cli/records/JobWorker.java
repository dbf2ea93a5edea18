package io.millrace.cli.records;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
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

    /// A renewal is also the poll that keeps the member in its group.
    private static final int MAX_RENEWAL_INTERVAL_MS = 60_000;

    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;
    private static final int ENDED_BY_SIGINT = 130;
    private static final int ENDED_BY_SIGPIPE = 141;

    private final ShareMember member;
    private final JobProgram program;
    private final Consumer<String> notes;
    private long accepted;
    private long failed;

    /// The client may have fetched the next job ahead, and that lock is not renewed.
    private boolean wasLastJobLong;

    /// @param notes receives messages for the user
    JobWorker(ShareMember member, JobProgram program, Consumer<String> notes) {
        this.member = member;
        this.program = program;
        this.notes = notes;
    }

    /// Runs the program and acknowledges the job. Returns false if it has not started the program.
    ///
    /// @param job the only record of the last poll that is not acknowledged
    /// @throws CommandException if the program would fail for all other jobs too
    boolean run(ConsumerRecord<byte[], byte[]> job) throws CommandException, InterruptedException {
        boolean mayHaveExpired = wasLastJobLong;
        wasLastJobLong = false;
        if (mayHaveExpired && !renew(job)) return false;
        var process = start(job);
        boolean isLocked;
        try {
            isLocked = await(process, job);
        } finally {
            if (process.isAlive()) stop(process);
        }
        int exitCode = process.waitFor();
        if (exitCode != 0) notes.accept("%s has failed with exit code %d".formatted(describe(job), exitCode));
        if (!isLocked)
            notes.accept("the lock of %s could not be renewed, so it may run again".formatted(describe(job)));
        boolean isAcknowledged =
                isLocked && acknowledge(job, exitCode == 0 ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
        if (exitCode == 0 && isAcknowledged) accepted++;
        else failed++;
        requireWorkingProgram(exitCode);
        return true;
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
            acknowledge(job, AcknowledgeType.RELEASE);
            throw CommandException.failed("--exec: " + e.getMessage(), "the jobs stay in the queue", e);
        }
    }

    /// Waits for the end of the program, or for a stop request. Returns whether this member still has the lock.
    private boolean await(Process process, ConsumerRecord<byte[], byte[]> job) throws InterruptedException {
        int lockMs = member.consumer().acquisitionLockTimeoutMs().orElse(DEFAULT_LOCK_MS);
        long intervalNs =
                Duration.ofMillis(Math.min(lockMs / 3, MAX_RENEWAL_INTERVAL_MS)).toNanos();
        long renewedNs = System.nanoTime();
        boolean isLocked = true;
        while (!process.waitFor(CHECK_INTERVAL) && !member.stopRequest().isRequested()) {
            if (!isLocked || System.nanoTime() - renewedNs < intervalNs) continue;
            renewedNs = System.nanoTime();
            wasLastJobLong = true;
            isLocked = renew(job);
        }
        return isLocked;
    }

    /// Returns whether this member still has the lock. The job can be acknowledged again only after a poll has
    /// returned it again, and until then the client returns no other job.
    private boolean renew(ConsumerRecord<byte[], byte[]> job) {
        member.consumer().acknowledge(job, AcknowledgeType.RENEW);
        if (member.commit().isPresent()) return false;
        long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < STOP_TIMEOUT.toNanos()) {
            var records = member.poll();
            boolean isBack = false;
            for (var record : records) {
                if (record.partition() == job.partition() && record.offset() == job.offset()) isBack = true;
                else member.consumer().acknowledge(record, AcknowledgeType.RELEASE);
            }
            if (!records.isEmpty()) return isBack;
        }
        return false;
    }

    private boolean acknowledge(ConsumerRecord<byte[], byte[]> job, AcknowledgeType type) {
        member.consumer().acknowledge(job, type);
        var failure = member.commit();
        failure.ifPresent(e -> notes.accept("%s may run again: %s".formatted(describe(job), e.getMessage())));
        return failure.isEmpty();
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
