package io.millrace.node.recovery;

import io.millrace.model.Clock;
import io.millrace.node.command.CommandFailure;
import io.millrace.node.logging.StderrLogProvider;
import io.millrace.node.startup.SystemClock;
import io.millrace.quorum.Quorum;
import java.io.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// `millrace cluster recover`: makes a new metadata quorum of the nodes that run.
///
/// Unlike other commands it is no Kafka client, because a node that was started without a quorum serves none. It
/// authenticates as nodes do, with the key in a data directory.
public final class RecoverCommand {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private final RecoverOptions options;
    private final Survivors survivors;
    private final Clock clock;

    private RecoverCommand(RecoverOptions options, Survivors survivors, Clock clock) {
        this.options = options;
        this.survivors = survivors;
        this.clock = clock;
    }

    /// @param args `cluster recover`, and the options
    public static void main(String[] args) throws InterruptedException {
        CommandFailure.exitAfter("cluster recover", () -> {
            var options = RecoverOptions.parse(List.of(args).subList(2, args.length));
            StderrLogProvider.install();
            var clock = new SystemClock();
            try (var survivors = Survivors.of(options.dataDir(), clock)) {
                new RecoverCommand(options, survivors, clock).recover();
            }
        });
    }

    private void recover() throws CommandFailure, IOException, InterruptedException {
        var plan = plan();
        var text = new PlanText(plan);
        if (!options.isJson()) text.lines().forEach(System.out::println);
        if (!options.isDryRun()) {
            if (!options.isConfirmed()) confirm(plan);
            survivors.recover(plan, clock.wallMs());
            awaitStart(plan);
        }
        if (options.isJson()) System.out.println(text.json(options.isDryRun()));
        else printOutcome(plan);
    }

    /// A node notices only after the minimum session timeout that it has no quorum, also after its start.
    private RecoveryPlan plan() throws CommandFailure, IOException, InterruptedException {
        var reports = survivors.survey();
        long deadlineNs = clock.monotonicNs() + 2 * Quorum.MIN_SESSION_TIMEOUT.toNanos();
        while (reports.stream().anyMatch(SurvivorReport::hasQuorum) && clock.monotonicNs() - deadlineNs < 0) {
            RecoveryPlan.refuseIfMajorityRuns(reports);
            Thread.sleep(POLL_INTERVAL);
            reports = survivors.survey();
        }
        return RecoveryPlan.of(reports);
    }

    /// The user may take long to answer, and nodes may start meanwhile.
    private void confirm(RecoveryPlan plan) throws CommandFailure, IOException, InterruptedException {
        var console = Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .orElseThrow(() -> new CommandFailure(
                        CommandFailure.USAGE,
                        "cannot ask for confirmation without a terminal",
                        "add --yes to confirm"));
        var answer = console.readLine(
                "Make sure that the missing nodes (%s) are not just cut off from this machine. Make a new quorum without them? [y/N] ",
                RecoveryPlan.format(plan.missing()));
        if (answer == null || !answer.strip().matches("(?i)y|yes"))
            throw new CommandFailure(CommandFailure.FAILED, "nothing was changed", "");
        var now = plan();
        if (!now.generation().equals(plan.generation())
                || !now.survivors().equals(plan.survivors())
                || now.last().hash() != plan.last().hash())
            throw new CommandFailure(
                    CommandFailure.FAILED,
                    "nothing was changed, because nodes have started or stopped meanwhile",
                    "run this command again");
    }

    private void awaitStart(RecoveryPlan plan) throws CommandFailure, IOException, InterruptedException {
        System.err.println("the running nodes start again with the new quorum; this goes on if you press Ctrl-C");
        long deadlineNs = clock.monotonicNs() + START_TIMEOUT.toNanos();
        for (var starting = survivors.findStarting(plan);
                !starting.isEmpty();
                starting = survivors.findStarting(plan)) {
            if (clock.monotonicNs() - deadlineNs > 0)
                throw new CommandFailure(
                        CommandFailure.UNREACHABLE,
                        "these nodes have not started with the new quorum yet: " + RecoveryPlan.format(starting),
                        "their logs say why; start those that have stopped");
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private void printOutcome(RecoveryPlan plan) {
        System.out.println();
        if (options.isDryRun()) {
            System.out.println(
                    "nothing was changed; first start every missing node that can be started, then run this without --dry-run");
            return;
        }
        System.out.println("recovered: node %d is the controller"
                .formatted(plan.generation().voter()));
        if (plan.nextCommands().isEmpty()) return;
        System.out.println("missing nodes that are started join the new quorum; to give them up instead:");
        var program = System.getProperty("millrace.command", "millrace");
        for (var command : plan.nextCommands())
            System.out.println("  " + program + command.substring(command.indexOf(' ')));
    }
}
