package io.millrace.coordinator.sharestate;

import static io.millrace.coordinator.sharestate.DeliveryState.ACKNOWLEDGED;
import static io.millrace.coordinator.sharestate.DeliveryState.ARCHIVED;
import static io.millrace.coordinator.sharestate.DeliveryState.AVAILABLE;
import static io.millrace.coordinator.sharestate.StateBatchesTest.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.ShareCommand.CheckLog;
import io.millrace.coordinator.sharestate.ShareCommand.Delete;
import io.millrace.coordinator.sharestate.ShareCommand.Initialize;
import io.millrace.coordinator.sharestate.ShareCommand.LogInspected;
import io.millrace.coordinator.sharestate.ShareCommand.LogPruned;
import io.millrace.coordinator.sharestate.ShareCommand.Read;
import io.millrace.coordinator.sharestate.ShareCommand.ReadSummary;
import io.millrace.coordinator.sharestate.ShareCommand.Write;
import io.millrace.coordinator.sharestate.ShareRecord.Snapshot;
import io.millrace.coordinator.sharestate.ShareRecord.Update;
import io.millrace.coordinator.sharestate.ShareResponse.Done;
import io.millrace.coordinator.sharestate.ShareResponse.Found;
import io.millrace.coordinator.sharestate.ShareResponse.Refused;
import io.millrace.model.HeapSize;
import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.statemachine.Effect.Reply;
import io.millrace.model.statemachine.Effect.RunTask;
import io.millrace.model.statemachine.Effect.SetTimer;
import io.millrace.model.statemachine.Ephemeral;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ShareStateMachineTest {

    private static final Uuid ORDERS = new Uuid(4, 4);
    private static final SharePartition FIRST = new SharePartition("billing", ORDERS, 0);
    private static final SharePartition SECOND = new SharePartition("billing", ORDERS, 1);
    private static final ShareResponse DONE = new Done();

    private ShareCoordinatorConfig config = ShareCoordinatorConfig.defaults();
    private ShareStateMachine machine = new ShareStateMachine(config);
    private final List<ShareRecord> log = new ArrayList<>();
    private final List<Object> effects = new ArrayList<>();
    private long nowMs = 1_000;

    private void restartWith(ShareCoordinatorConfig newConfig) {
        config = newConfig;
        machine = replayed(log);
    }

    private ShareStateMachine replayed(List<ShareRecord> records) {
        var next = new ShareStateMachine(config);
        records.forEach(next::apply);
        return next;
    }

    /// Applies the records of a command, and returns its reply.
    private ShareResponse submit(ShareCommand command) {
        var replies = execute(command).stream()
                .filter(Reply.class::isInstance)
                .map(reply -> (ShareResponse) ((Reply<?, ?>) reply).response())
                .toList();
        assertEquals(1, replies.size(), command::toString);
        return replies.getFirst();
    }

    private List<?> execute(ShareCommand command) {
        var decision = machine.decide(command, nowMs);
        for (var record : decision.records()) {
            machine.apply(record);
            if (!(record instanceof Ephemeral)) log.add(record);
        }
        effects.addAll(decision.effects());
        return decision.effects();
    }

    private ShareState state(ShareStateMachine of, SharePartition partition) {
        var reply = (Reply<?, ?>)
                of.decide(new ReadSummary(1, partition), nowMs).effects().getFirst();
        return assertInstanceOf(Found.class, reply.response()).state();
    }

    private static Write write(
            SharePartition partition, int epoch, int leaderEpoch, long start, StateBatch... changes) {
        return new Write(1, partition, epoch, leaderEpoch, start, ShareState.UNKNOWN_COUNT, List.of(changes));
    }

    private static ShareResponse refused(Errors code) {
        return new Refused(code);
    }

    @Test
    void theNextLeaderReadsWhatWasWritten() {
        assertEquals(DONE, submit(new Initialize(1, FIRST, 0, ShareState.UNKNOWN_OFFSET)));
        assertEquals(new Found(ShareState.initial(0, 3, -1)), submit(new Read(1, FIRST, 3)));
        assertEquals(DONE, submit(write(FIRST, 0, 3, 10, batch(12, 14, ACKNOWLEDGED, 1))));
        assertEquals(DONE, submit(new Write(1, FIRST, 0, 3, 11, 2, List.of(batch(11, 12, AVAILABLE, 1)))));
        var expected =
                new ShareState(0, 4, 11, 2, List.of(batch(11, 12, AVAILABLE, 1), batch(12, 14, ACKNOWLEDGED, 1)));
        assertEquals(new Found(expected), submit(new Read(1, FIRST, 4)));
        assertEquals(expected, state(replayed(log), FIRST));
    }

    @Test
    void withoutAStateNothingCanBeReadOrWritten() {
        assertEquals(refused(Errors.INVALID_REQUEST), submit(new Read(1, FIRST, 0)));
        assertEquals(refused(Errors.INVALID_REQUEST), submit(write(FIRST, 0, 0, 5)));
        assertEquals(new Found(ShareState.initial(0, 0, -1)), submit(new ReadSummary(1, FIRST)));
        assertEquals(DONE, submit(new Delete(1, FIRST)));
        assertEquals(List.of(), log);
    }

    @Test
    void anEarlierLeaderIsFencedAsSoonAsTheNextOneHasRead() {
        submit(new Initialize(1, FIRST, 0, 0));
        submit(new Read(1, FIRST, 3));
        submit(new Read(1, FIRST, 4));
        assertEquals(refused(Errors.FENCED_LEADER_EPOCH), submit(write(FIRST, 0, 3, 5)));
        assertEquals(refused(Errors.FENCED_LEADER_EPOCH), submit(new Read(1, FIRST, 3)));
        machine = replayed(log);
        assertEquals(refused(Errors.FENCED_LEADER_EPOCH), submit(write(FIRST, 0, 3, 5)));
        assertEquals(0, state(machine, FIRST).startOffset());
    }

    @Test
    void aResetMovesTheStartBackAndFencesWritersOfTheOldState() {
        submit(new Initialize(1, FIRST, 0, 0));
        submit(write(FIRST, 0, 3, 100, batch(101, 102, ACKNOWLEDGED, 1)));
        assertEquals(DONE, submit(new Initialize(1, FIRST, 1, 50)));
        assertEquals(refused(Errors.FENCED_STATE_EPOCH), submit(write(FIRST, 0, 3, 103)));
        assertEquals(refused(Errors.FENCED_LEADER_EPOCH), submit(write(FIRST, 1, 2, 103)));
        assertEquals(ShareState.initial(1, 3, 50), state(machine, FIRST));
    }

    /// Otherwise a second initialization would discard what was acknowledged after the first one.
    @Test
    void aRepeatedInitializationSucceedsOnlyIfNothingHasChanged() {
        submit(new Initialize(1, FIRST, 2, 7));
        assertEquals(DONE, submit(new Initialize(1, FIRST, 2, 7)));
        assertEquals(1, log.size());
        assertEquals(refused(Errors.FENCED_STATE_EPOCH), submit(new Initialize(1, FIRST, 2, 8)));
        assertEquals(refused(Errors.FENCED_STATE_EPOCH), submit(new Initialize(1, FIRST, 1, 7)));
        submit(write(FIRST, 2, 0, 9));
        assertEquals(refused(Errors.FENCED_STATE_EPOCH), submit(new Initialize(1, FIRST, 2, 7)));
        assertEquals(refused(Errors.INVALID_REQUEST), submit(new Initialize(1, FIRST, -1, 7)));
    }

    @Test
    void aLateWriteTakesNothingBack() {
        submit(new Initialize(1, FIRST, 0, 0));
        submit(write(FIRST, 0, 3, 10, batch(12, 20, ACKNOWLEDGED, 1)));
        assertEquals(DONE, submit(write(FIRST, 0, 3, 5, batch(5, 20, AVAILABLE, 1))));
        assertEquals(
                new ShareState(0, 3, 10, 0, List.of(batch(10, 12, AVAILABLE, 1), batch(12, 20, ACKNOWLEDGED, 1))),
                state(machine, FIRST));
    }

    @Test
    void aSnapshotIsWrittenAfterTheConfiguredNumberOfUpdates() {
        restartWith(config.withUpdatesPerSnapshot(3));
        submit(new Initialize(1, FIRST, 0, 0));
        for (int i = 1; i <= 9; i++) submit(write(FIRST, 0, 0, i));
        var kinds = log.stream()
                .map(record -> record instanceof Snapshot snapshot ? "snapshot " + snapshot.snapshotEpoch() : "update")
                .toList();
        assertEquals(
                List.of(
                        "snapshot 0",
                        "update",
                        "update",
                        "update",
                        "snapshot 1",
                        "update",
                        "update",
                        "update",
                        "snapshot 2",
                        "update"),
                kinds);
        assertEquals(2, assertInstanceOf(Update.class, log.getLast()).snapshotEpoch());
        assertEquals(9, state(replayed(log), FIRST).startOffset());
    }

    @Test
    void theHeapLimitsTheStates() {
        machine = new ShareStateMachine(config, 4_000, MemoryAccount.UNLIMITED);
        submit(new Initialize(1, FIRST, 0, 0));
        assertEquals(refused(Errors.POLICY_VIOLATION), submit(new Initialize(1, SECOND, 0, 0)));
        assertEquals(DONE, submit(write(FIRST, 0, 0, 0, batch(0, 1, AVAILABLE, 1))));
        submit(new Delete(1, FIRST));
        assertEquals(0, machine.usedPercent());
    }

    @Test
    void theNumberOfStatesAndBatchesIsLimited() {
        restartWith(new ShareCoordinatorConfig(500, 10_000, 10, 1, 4, 5_000));
        submit(new Initialize(1, FIRST, 0, 0));
        assertEquals(refused(Errors.POLICY_VIOLATION), submit(new Initialize(1, SECOND, 0, 0)));
        var four = new StateBatch[] {
            batch(0, 1, AVAILABLE, 1), batch(2, 3, AVAILABLE, 1), batch(4, 5, AVAILABLE, 1), batch(6, 7, AVAILABLE, 1)
        };
        assertEquals(DONE, submit(write(FIRST, 0, 0, 0, four)));
        assertEquals(
                refused(Errors.COORDINATOR_NOT_AVAILABLE), submit(write(FIRST, 0, 0, 0, batch(8, 9, AVAILABLE, 1))));
        assertEquals(DONE, submit(write(FIRST, 0, 0, 3, batch(4, 7, ARCHIVED, 5))), "progress is possible");
        assertEquals(DONE, submit(write(FIRST, 0, 0, 3, batch(8, 9, AVAILABLE, 1))));
        submit(new Delete(1, FIRST));
        submit(new Initialize(1, FIRST, 0, 0));
        assertEquals(DONE, submit(write(FIRST, 1, 0, 0, four)), "deleted batches do not count");
    }

    /// The leader of the partition may still have the deleted state in memory, and write it.
    @Test
    void aStateNeverHasTheEpochOfADeletedOne() {
        submit(new Initialize(1, FIRST, 0, 0));
        submit(new Delete(1, FIRST));
        machine = replayed(log);
        submit(new Initialize(1, FIRST, 0, 0));
        assertEquals(refused(Errors.FENCED_STATE_EPOCH), submit(write(FIRST, 0, 0, 9)));
        assertEquals(0, state(machine, FIRST).startOffset());
        machine = replayed(List.of()); // both were deleted so long ago that the log does not have them any more
        nowMs = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
        submit(new Initialize(1, FIRST, 0, 0));
        assertEquals(TimeUnit.DAYS.toSeconds(365), state(machine, FIRST).epoch());
    }

    /// Runs the timers and tasks of a pruning, with `between` before each step.
    ///
    /// @return the records that remain
    private List<ShareRecord> prune(Runnable between) {
        long endOffset = log.size();
        for (ShareCommand next = new CheckLog(); ; ) {
            between.run();
            var effect = execute(next).getFirst();
            if (effect instanceof SetTimer<?, ?>(var _, long delayMs, var command)) {
                if (delayMs > 0) return log;
                next = (ShareCommand) command;
            } else if (assertInstanceOf(RunTask.class, effect).task() instanceof DeleteRecordsTask(var pruning)) {
                execute(new LogPruned(pruning));
                return log.subList((int) pruning.endOffset(), log.size());
            } else {
                next = new LogInspected(endOffset, Set.of());
            }
        }
    }

    @Test
    void aLongLogIsReplacedBySnapshots() {
        restartWith(new ShareCoordinatorConfig(500, 10_000, 100, 1_000, 1_000, 5_000));
        for (int i = 0; i < 300; i++) submit(new Initialize(1, new SharePartition("group " + i, ORDERS, 0), 0, i));
        assertEquals(log, prune(() -> {}), "300 states need 300 records");
        for (int i = 0; i < 900; i++)
            submit(write(new SharePartition("group " + i % 300, ORDERS, 0), 0, 0, i, batch(i + 1, i + 2, ARCHIVED, 1)));
        int[] writes = {0};
        var rest = prune(() -> submit(write(new SharePartition("group 7", ORDERS, 0), 0, 0, 2_000 + writes[0]++)));
        assertTrue(writes[0] > 3, "in several steps");
        assertEquals(300 + writes[0], rest.size());
        var next = replayed(rest);
        for (int i = 0; i < 300; i++) {
            var partition = new SharePartition("group " + i, ORDERS, 0);
            assertEquals(state(machine, partition), state(next, partition), partition::toString);
        }
        assertEquals(log, prune(() -> {}), "nothing to do");
    }

    @Test
    void theStatesOfDeletedTopicsAreDeletedAfterAWhile() {
        var other = new SharePartition("billing", new Uuid(5, 5), 0);
        submit(new Initialize(1, FIRST, 0, 0));
        submit(new Initialize(1, other, 0, 0));
        var effect = assertInstanceOf(RunTask.class, execute(new CheckLog()).getFirst());
        assertEquals(new InspectLogTask(Set.of(ORDERS, new Uuid(5, 5))), effect.task());
        execute(new LogInspected(2, Set.of(ORDERS)));
        assertEquals(2, machine.size(), "the metadata may be older than the state");
        nowMs += TimeUnit.MINUTES.toMillis(10);
        execute(new LogInspected(2, Set.of(ORDERS)));
        assertEquals(1, machine.size());
        assertEquals(0, state(replayed(log), other).startOffset());
        assertEquals(-1, state(replayed(log), FIRST).startOffset());
    }

    /// Any requests, with restarts from any part of the log that pruning leaves: what was acknowledged stays so.
    @Test
    void acknowledgedStatesAreNeverTakenBack() {
        long seed = Seeds.any();
        var random = new Random(seed);
        restartWith(new ShareCoordinatorConfig(5, 10_000, 40, 10, 10_000, 5_000));
        submit(new Initialize(1, FIRST, 0, 0));
        int epoch = 0;
        int leaderEpoch = 0;
        long start = 0;
        var acknowledged = new TreeSet<Long>();
        var kept = new ArrayList<ShareRecord>();
        for (int i = 0; i < 5_000; i++) {
            var before = state(machine, FIRST);
            switch (random.nextInt(12)) {
                case 0 -> submit(new Read(1, FIRST, ++leaderEpoch));
                case 1 -> {
                    if (random.nextInt(20) > 0) continue;
                    start = random.nextInt(50);
                    acknowledged.clear();
                    assertEquals(DONE, submit(new Initialize(1, FIRST, ++epoch, start)));
                }
                case 2 -> {
                    int late = random.nextInt(leaderEpoch + 1);
                    var response = submit(write(FIRST, epoch, late, start + 5, batch(start, start + 9, ARCHIVED, 1)));
                    if (late < leaderEpoch) assertEquals(refused(Errors.FENCED_LEADER_EPOCH), response);
                    else start += 5;
                }
                case 3 -> {
                    kept.clear();
                    kept.addAll(prune(() -> {}));
                    log.clear();
                    log.addAll(kept);
                    machine = replayed(log);
                }
                default -> {
                    long first = start + random.nextInt(20);
                    long end = first + 1 + random.nextInt(5);
                    boolean isFinal = random.nextBoolean();
                    var change = new StateBatch(new OffsetRange(first, end), isFinal ? ACKNOWLEDGED : AVAILABLE, 1);
                    assertEquals(DONE, submit(write(FIRST, epoch, leaderEpoch, -1, change)));
                    if (isFinal) for (long at = first; at < end; at++) acknowledged.add(at);
                }
            }
            var now = state(machine, FIRST);
            assertTrue(
                    now.epoch() > before.epoch() || now.startOffset() >= before.startOffset(),
                    "seed " + seed + ", round " + i);
            for (long at : acknowledged.tailSet(now.startOffset())) {
                assertTrue(
                        now.batches().stream()
                                .anyMatch(one -> one.offsets().contains(at)
                                        && one.state().isFinal()),
                        "offset " + at + ", seed " + seed + ", round " + i + ": " + now);
            }
        }
        assertTrue(effects.stream().anyMatch(effect -> effect.toString().contains("DeleteRecordsTask")));
    }

    /// Returns how many states were admitted.
    private int fill(Uuid topicId) {
        int count = 0;
        while (submit(new Initialize(1, new SharePartition("g" + count, topicId, 0), 0, 0))
                .equals(DONE)) count++;
        return count;
    }

    @Test
    void theCapacityIsKnownInAdvanceAndADeletedTopicFreesItAtOnce() {
        machine = new ShareStateMachine(config, 16 << 20, MemoryAccount.UNLIMITED);
        submit(new Initialize(1, FIRST, 0, 0));
        assertEquals(DONE, submit(new ShareCommand.CheckCapacity(1, "g1000", 1_500)));
        assertEquals(new Refused(Errors.POLICY_VIOLATION), submit(new ShareCommand.CheckCapacity(1, "g1000", 2_000)));
        var wide = new Uuid(9, 9);
        assertTrue(fill(wide) > 1_500);
        assertEquals(new Refused(Errors.POLICY_VIOLATION), submit(new ShareCommand.CheckCapacity(1, "g", 1)));

        var timer = assertInstanceOf(
                SetTimer.class, execute(new ShareCommand.TopicDeleted(wide)).getFirst());
        assertEquals(List.of(), execute((ShareCommand) timer.command()));
        assertEquals(1, machine.size());
        assertEquals(DONE, submit(new ShareCommand.CheckCapacity(1, "g1000", 1_500)));
    }

    @Test
    void statesTakeNoMoreThanTheirBudgetCounts() {
        long before = HeapSize.of(machine);
        var partitions = new ArrayList<SharePartition>();
        // each request has its own name and id
        for (int i = 0; i < 1_000; i++) partitions.add(new SharePartition("queue-" + i / 10, new Uuid(4, 4), i % 10));
        for (var partition : partitions) {
            submit(new Initialize(1, partition, 0, 0));
            var progress = new Progress(OffsetSet.EMPTY, 7);
            assertEquals(DONE, submit(new Write(1, partition, 0, 1, 100, 0, List.of(), progress)));
        }
        HeapSize.assertAtMost(machine.usedBytes(), HeapSize.of(machine) - before, machine);

        for (var partition : partitions) {
            var batches = new ArrayList<StateBatch>();
            for (int i = 0; i < 5; i++) {
                var lock = new RecordLock(new Uuid(5, i).toString(), 30_000, nowMs + 30_000);
                batches.add(new StateBatch(
                        new OffsetRange(100 + i, 101 + i), DeliveryState.AVAILABLE, 1, Pause.NONE, lock));
            }
            assertEquals(DONE, submit(new Write(1, partition, 0, 1, 100, 0, batches)));
        }
        HeapSize.assertAtMost(machine.usedBytes(), HeapSize.of(machine) - before, machine);
    }
}
