package io.millrace.sim.readers;

import io.millrace.checker.readers.ReaderHabit;
import io.millrace.checker.readers.ReaderHabit.Commit;
import io.millrace.checker.readers.ReaderHabit.Start;
import io.millrace.checker.readers.ReaderHabit.Stop;
import io.millrace.model.activity.SplitWaitReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The cells in which an application may get other records than from a plain topic. docs/reference/readers.md says
/// the same to users.
enum KnownDifference {

    /// The event assigns the partitions of a running member anew, and its habit loses its position in any
    /// rebalance.
    REASSIGNED,

    /// The same in a restore, whose report names the group.
    NAMED_BY_RESTORE,

    /// A job exits because it is idle, in its first wait at a split that no commit ends. Its coordinator reports
    /// that.
    LEFT_WHILE_WAITING,

    /// A running member has a position without a leader epoch, and takes it to another leader of the new topic.
    KEPT_POSITION,

    /// A stopped group begins all partitions of the new topic at their first records. In the plain topic, it
    /// goes to the end of a partition in which it has not committed.
    SKIPS_LESS,

    /// A reader of a view asks for a deleted offset, and gets the records that are left. In the plain topic, it
    /// goes to the end.
    GOES_ON_AFTER_DELETION;

    enum Phase {
        BEFORE,
        EVENT,
        RESTART
    }

    /// @param warnings of the restore
    /// @param waits    what the group's coordinator reports
    record Facts(
            Comparison comparison, Phase phase, int nodes, List<String> warnings, List<SplitWaitReport.State> waits) {}

    static Optional<KnownDifference> find(Facts facts) {
        return Stream.of(values())
                .filter(each -> facts.phase() != Phase.BEFORE && each.explains(facts))
                .findFirst();
    }

    private boolean explains(Facts facts) {
        var comparison = facts.comparison();
        var kind = comparison.cell.kind();
        var habit = comparison.cell.habit();
        return switch (this) {
            case REASSIGNED ->
                losesPosition(facts)
                        && (kind == TopicKind.RECREATED
                                || (kind == TopicKind.GROWN
                                        && (comparison.cell.isClassic() || habit.start() == Start.SEEK_TO_END)));
            case NAMED_BY_RESTORE ->
                losesPosition(facts)
                        && facts.warnings().stream()
                                .anyMatch(line -> line.contains(
                                        seeks(habit)
                                                ? comparison.tested.group
                                                : "group %s ".formatted(comparison.tested.group)));
            case LEFT_WHILE_WAITING ->
                kind == TopicKind.GROWN
                        && habit.stop() == Stop.WHEN_IDLE
                        && (facts.waits().contains(SplitWaitReport.State.ABANDONED)
                                ? !comparison.hasLeftWaiting()
                                        && (commitsTooLittle(habit) || comparison.tested.hasBegunAtEnd())
                                : comparison.hasDiffered()
                                        && (comparison.missed().isEmpty() || comparison.tested.hasBegunAtEnd()));
            case KEPT_POSITION ->
                facts.nodes() > 1
                        && facts.phase() == Phase.EVENT
                        && comparison.tested.hadPositionWithoutEpoch()
                        && comparison.extra().isEmpty()
                        && (kind == TopicKind.RECREATED
                                || facts.warnings().stream()
                                        .anyMatch(line -> line.contains(
                                                "group %s may have skipped".formatted(comparison.tested.group))));
            case SKIPS_LESS ->
                kind == TopicKind.RECREATED
                        && comparison.twin.hasBegunAtEnd()
                        && comparison.cell.presence() != Cell.Presence.NEW
                        && comparison.skipped().isEmpty()
                        && comparison.hasNoRepetition();
            case GOES_ON_AFTER_DELETION ->
                kind == TopicKind.VIEW
                        && comparison.twin.hasBegunAtEnd()
                        && comparison.skipped().isEmpty()
                        && (habit.start() == Start.RESUME || comparison.hasNoRepetition());
        };
    }

    /// Only an application that goes to the end by itself may skip records.
    private static boolean losesPosition(Facts facts) {
        var comparison = facts.comparison();
        var habit = comparison.cell.habit();
        if (comparison.cell.presence() != Cell.Presence.RUNNING || habit.stop() != Stop.NEVER) return false;
        if (facts.phase() == Phase.RESTART && !comparison.hasDiffered()) return false;
        if (!comparison.missed().isEmpty()) return comparison.tested.hasBegunAtEnd();
        return seeks(habit) || commitsTooLittle(habit) || comparison.twin.hasBegunAtEnd();
    }

    private static boolean seeks(ReaderHabit habit) {
        return habit.start() == Start.SEEK_TO_BEGINNING || habit.start() == Start.SEEK_TO_END;
    }

    private static boolean commitsTooLittle(ReaderHabit habit) {
        return habit.commit() == Commit.NEVER || habit.commit() == Commit.ONE_TOO_LOW;
    }
}
