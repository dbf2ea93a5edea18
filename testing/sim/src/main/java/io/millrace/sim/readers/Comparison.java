package io.millrace.sim.readers;

import io.millrace.checker.readers.ReaderHabit;
import io.millrace.checker.readers.ReaderHabit.Commit;
import io.millrace.checker.readers.ReaderHabit.Reset;
import io.millrace.checker.readers.ReaderHabit.Start;
import io.millrace.checker.readers.ReaderHabit.Stop;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.SimulationContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// The applications of a cell: one reads the tested topic, and its twin the plain topic.
final class Comparison {

    final Cell cell;
    final Application tested;
    final Application twin;

    /// With a neighbour of the other `auto.offset.reset`, if the client id is shared.
    final List<Application> applications = new ArrayList<>();

    private final Set<String> seen = new HashSet<>();
    private boolean hasDiffered;
    private boolean hasLeftWaiting;

    Comparison(Cell cell, int workMs, SimulationContext simulation) {
        this.cell = cell;
        tested = new Application(cell, cell.toString(), Topics.TESTED, workMs, simulation);
        twin = new Application(
                cell, "twin-" + Integer.toHexString(cell.toString().hashCode()), Topics.PLAIN, workMs, simulation);
        applications.addAll(List.of(tested, twin));
        if (!cell.habit().sharesClientId()) return;
        var reset = cell.habit().reset() == Reset.LATEST ? Reset.EARLIEST : Reset.LATEST;
        var habit = new ReaderHabit(reset, Commit.AUTOMATIC, Start.AT_ONCE, Stop.NEVER, true);
        applications.add(new Application(
                new Cell(cell.kind(), habit, cell.presence(), true),
                "beside-" + twin.group,
                Topics.TESTED,
                1,
                simulation));
    }

    void start(Topics topics, SplittableRandom random) {
        for (var each : applications)
            each.start(
                    topics.clientOf(each.topic).kafka.sibling(each == twin ? twin.group : tested.group),
                    random.split());
    }

    /// The records that the twin has processed more often.
    List<String> skipped() {
        return without(twin.processed, tested.processed);
    }

    /// The skipped records that the application has never got.
    List<String> missed() {
        return skipped().stream()
                .filter(record -> !seen.contains(record) && !tested.processed.contains(record))
                .toList();
    }

    /// The records that the twin has processed less often.
    List<String> extra() {
        return without(tested.processed, twin.processed);
    }

    /// Whether the extra records are new to the application, or are repeated only because it commits one too low.
    boolean hasNoRepetition() {
        return extra().stream()
                .allMatch(record -> (!seen.contains(record) || isLeftUncommitted(record))
                        && Collections.frequency(tested.processed, record) == 1);
    }

    /// Such a record was the last of its key in the earlier phases.
    private boolean isLeftUncommitted(String record) {
        var parts = record.split("=", 2);
        return cell.habit().commit() == Commit.ONE_TOO_LOW
                && seen.stream()
                        .map(each -> each.split("=", 2))
                        .filter(each -> each[0].equals(parts[0]))
                        .allMatch(each -> Integer.parseInt(each[1]) <= Integer.parseInt(parts[1]));
    }

    /// Whether there was a difference in an earlier phase, after which the twins may have committed differently.
    boolean hasDiffered() {
        return hasDiffered;
    }

    /// Whether the application has exited during a wait at a split, in an earlier phase.
    boolean hasLeftWaiting() {
        return hasLeftWaiting;
    }

    void onLeftWaiting() {
        hasLeftWaiting = true;
    }

    void endPhase() {
        hasDiffered |= !skipped().isEmpty() || !extra().isEmpty();
        checkOrder();
        applications.forEach(Application::endPhase);
    }

    /// N1: the records of a key come in their order, apart from repetitions.
    private void checkOrder() {
        var highest = new HashMap<String, Integer>();
        for (var record : tested.processed) {
            if (!seen.add(record)) continue;
            var parts = record.split("=", 2);
            int number = Integer.parseInt(parts[1]);
            if (highest.merge(parts[0], number, Math::max) > number)
                throw new InvariantViolation("N1", "%s got %s too late: %s".formatted(cell, record, tested.processed));
        }
    }

    private static List<String> without(List<String> records, List<String> others) {
        var rest = new ArrayList<>(records);
        others.forEach(rest::remove);
        return rest;
    }
}
