package io.millrace.cli.cluster;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ConnectionOptions;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace cluster wait`: waits until the next node of a rolling restart may be stopped.
@Command(
        name = "wait",
        description = "Wait until another node may be stopped, for example in a rolling restart.",
        footer = {
            "",
            "Waits until every node is up, every partition has a leader and all of its replicas in sync, and the metadata",
            "  quorum has all its voters, each with the newest metadata. Also waits for a node that does not accept",
            "  connections yet.",
            "Then names the nodes and racks whose loss would still stop writes; that does not change the exit code.",
            "Gives up after --timeout, here 10 minutes by default: exit code 1, or 3 if no node could be reached.",
            "JSON: {\"ready\",\"nodes\",\"down\":[],\"lateVoters\":[],\"missingVoters\",",
            "  \"partitions\",\"offline\",\"underReplicated\",\"unreplicated\",",
            "  \"faultTolerance\": as in cluster describe if ready, else null}"
        })
final class ClusterWait extends CliCommand {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);
    private static final long POLL_INTERVAL_NS = Duration.ofMillis(500).toNanos();

    @Mixin
    private final ConnectionOptions connectionOptions = new ConnectionOptions();

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    /// The progress message that was printed last.
    private String lastProgress = "";

    /// The result of one look at the cluster.
    private sealed interface Look {

        /// What there is to wait for, for messages.
        String obstacles();
    }

    private record Reached(RestartReadiness readiness, ToleranceOutput tolerance) implements Look {

        Map<String, @Nullable Object> toJson() {
            var fields = readiness.toJson();
            fields.put("faultTolerance", tolerance.toJson());
            return fields;
        }

        @Override
        public String obstacles() {
            return String.join(", ", readiness.obstacles());
        }
    }

    private record Unreachable(CommandException failure) implements Look {

        @Override
        public String obstacles() {
            return String.valueOf(failure.getMessage());
        }
    }

    @Override
    public int run() throws Exception {
        var timeout = connectionOptions.timeoutOr(DEFAULT_TIMEOUT);
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            var look = look();
            if (look instanceof Reached reached && reached.readiness().isReady()) return report(reached);
            if (System.nanoTime() - deadlineNs >= 0) throw timedOut(look, timeout);
            if (!look.obstacles().equals(lastProgress)) note("waiting: " + look.obstacles());
            lastProgress = look.obstacles();
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    /// Opens a new client each time: the node that it was connected to may be the one that is restarted.
    private Look look() throws CommandException {
        try (var admin = connectionOptions.adminForPolling(context())) {
            var kafka = ClusterAdmin.kafka(admin);
            var readiness = RestartReadiness.check(kafka);
            return new Reached(readiness, readiness.isReady() ? ToleranceOutput.ask(kafka) : ToleranceOutput.UNKNOWN);
        } catch (Exception e) {
            var failure = explain(e);
            if (failure.exitCode() == ExitCode.UNREACHABLE) return new Unreachable(failure);
            throw failure;
        }
    }

    private int report(Reached reached) {
        if (json) {
            print(reached.toJson());
            return ExitCode.OK;
        }
        var readiness = reached.readiness();
        out().println("ready: %s up, %s fully replicated%s"
                .formatted(
                        CountFormat.format(readiness.nodes(), "node"),
                        CountFormat.format(readiness.partitions().total(), "partition"),
                        readiness.nodes() > 1 ? reached.tolerance().toCaveat() : ""));
        long unreplicated = readiness.partitions().unreplicated();
        if (readiness.nodes() > 1 && unreplicated > 0) {
            noteWithCommand(
                    "%s with a single replica will be unavailable while that node is down; see: millrace topic list"
                            .formatted(CountFormat.format(unreplicated, "partition")));
        }
        return ExitCode.OK;
    }

    private CommandException timedOut(Look last, Duration timeout) {
        return switch (last) {
            case Unreachable(var failure) -> failure;
            case Reached reached -> {
                if (json) print(reached.toJson());
                yield CommandException.failed(
                        "do not stop another node yet: after %s, %s"
                                .formatted(DurationFormat.formatSeconds(timeout), last.obstacles()),
                        "see: millrace node list   (or wait longer: --timeout 1h)");
            }
        };
    }

    @Override
    public CommandException explain(Exception thrown) {
        return ErrorExplanation.ofCluster(thrown, connectionOptions, context());
    }
}
