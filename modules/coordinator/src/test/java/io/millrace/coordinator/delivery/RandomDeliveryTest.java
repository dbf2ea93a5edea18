package io.millrace.coordinator.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Random members, failures and restarts, compared with a model that has the state of each single record.
class RandomDeliveryTest {

    private static final int LOG_END = 400;
    private static final DeliveryLimits LIMITS = new DeliveryLimits(40, 4, 100, true, false, RetryBackoff.NONE);
    private static final DeliveryOrder BY_KEY = new DeliveryOrder(true, false);
    private static final int KEYS = 23;
    private static final List<String> MEMBERS = List.of("a", "b", "c");

    /// Who has a record, and until when.
    private record Lock(String member, long untilMs, boolean isInherited) {}

    private final TreeMap<Long, Lock> locks = new TreeMap<>();
    private final Set<Long> finished = new HashSet<>();
    private final Set<Long> accepted = new HashSet<>();
    private final int[] deliveries = new int[LOG_END];

    /// What was stored, and what the model was then.
    private ShareState stored = ShareState.initial(0, 0, 0);

    private Set<Long> storedFinished = Set.of();
    private Map<Long, Lock> storedLocks = Map.of();
    private int[] storedDeliveries = new int[LOG_END];
    private InFlightRecords records = new InFlightRecords(0);

    /// Null if records are delivered in the order of their offsets.
    private @Nullable OrderedRecords ordered;

    private long nowMs;

    @Test
    void aRandomRunDeliversEverything() {
        long seed = Seeds.any();
        run(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void everyRecordIsDelivered(long seed) {
        run(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void everyRecordIsDeliveredInTheOrderOfItsKey(long seed) {
        ordered = new OrderedRecords(records, BY_KEY);
        run(seed);
    }

    private void run(long seed) {
        var random = new Random(seed);
        var context = "seed " + seed;
        for (int step = 0; records.startOffset() < LOG_END; step++) {
            assertTrue(step < 100_000, context + ": no progress at " + records.startOffset());
            nowMs += random.nextInt(10);
            expire();
            var member = MEMBERS.get(random.nextInt(MEMBERS.size()));
            switch (random.nextInt(22)) {
                case 0 -> {
                    records.release(member, random.nextBoolean(), LIMITS, nowMs);
                    locks.entrySet().removeIf(lock -> {
                        boolean isReleased = lock.getValue().member().equals(member);
                        if (isReleased) fail(lock.getKey());
                        return isReleased;
                    });
                }
                case 1 -> restart(context);
                case 2, 3, 4, 5, 6, 7, 8 -> acquire(member, random, context);
                case 9 -> extendLocks(member, random.nextInt(50));
                case 10 -> {
                    records.takeBack(member, new OffsetRange(0, LOG_END));
                    takeBack(lock -> lock.member().equals(member));
                }
                default -> acknowledge(member, random, context);
            }
            if (random.nextInt(3) == 0) store();
            check(context);
        }
        assertEquals(LOG_END, finished.size(), context);
    }

    private void expire() {
        records.expireLocks(LIMITS, nowMs);
        locks.entrySet().removeIf(lock -> {
            boolean isExpired = lock.getValue().untilMs() <= nowMs;
            if (isExpired && lock.getValue().isInherited())
                deliveries[lock.getKey().intValue()]--;
            else if (isExpired) fail(lock.getKey());
            return isExpired;
        });
    }

    private void takeBack(Predicate<Lock> isTaken) {
        locks.forEach((offset, lock) -> deliveries[offset.intValue()] -= isTaken.test(lock) ? 1 : 0);
        locks.values().removeIf(isTaken);
    }

    private void extendLocks(String member, long addedMs) {
        assertEquals(records.hasAny(member), records.extendLocks(member, addedMs));
        locks.replaceAll((_, lock) ->
                lock.member().equals(member) ? new Lock(member, lock.untilMs() + addedMs, lock.isInherited()) : lock);
    }

    private void fail(long offset) {
        if (deliveries[(int) offset] >= LIMITS.maxDeliveries()) finished.add(offset);
    }

    private void acquire(String member, Random random, String context) {
        records.releaseEarlier(member);
        takeBack(lock -> lock.isInherited() && lock.member().equals(member));
        if (ordered == null) acquireNext(member, random, context);
        else acquireByKey(ordered, member, 1 + random.nextInt(20), context);
    }

    /// The keys take turns.
    private void acquireByKey(OrderedRecords from, String member, int maxRecords, String context) {
        long end = Math.min(LOG_END, from.end() + 50);
        var found = LongStream.range(from.end(), end)
                .mapToObj(offset -> new RecordTraits(offset, 1 + offset % KEYS, 0, Long.MAX_VALUE))
                .toList();
        if (!found.isEmpty()) from.add(found, end);
        var selection = from.select(member, maxRecords, LIMITS, new Moment(nowMs, nowMs));
        if (selection.firstOffset() != InFlightRecords.NONE) selection.add(new OffsetRange(0, LOG_END));
        for (var part : selection.acquired())
            for (long offset = Math.max(KEYS, part.offsets().first());
                    offset < part.offsets().end();
                    offset++) assertTrue(storedFinished.contains(offset - KEYS), context + ": out of order: " + offset);
        onAcquired(member, selection, context);
    }

    /// The log has batches of seven records.
    private void acquireNext(String member, Random random, String context) {
        long next = records.nextOffset(LIMITS, nowMs);
        if (next == InFlightRecords.NONE || next >= LOG_END) return;
        var options = new AcquireOptions(1 + random.nextInt(20), 10, random.nextBoolean());
        var acquisition = new Acquisition(records, member, options, LIMITS, next, nowMs);
        for (long first = next / 7 * 7; first < LOG_END && !acquisition.isFull(); first += 7)
            acquisition.add(new OffsetRange(first, Math.min(LOG_END, first + 7)));
        assertTrue(acquisition.count() > 0, context);
        assertTrue(!options.isRecordLimit() || acquisition.count() <= options.maxRecords(), context);
        onAcquired(member, acquisition, context);
    }

    private void onAcquired(String member, BatchSelection selection, String context) {
        for (var part : selection.acquired()) {
            for (long offset = part.offsets().first(); offset < part.offsets().end(); offset++) {
                assertTrue(!locks.containsKey(offset), context + ": two members have " + offset);
                assertTrue(!finished.contains(offset), context + ": delivered again: " + offset);
                assertEquals(++deliveries[(int) offset], part.deliveryCount(), context);
                locks.put(offset, new Lock(member, nowMs + LIMITS.lockDurationMs(), false));
            }
        }
    }

    private void acknowledge(String member, Random random, String context) {
        if (records.startOffset() == LOG_END) return;
        long first = random.nextLong(records.startOffset(), LOG_END);
        long end = Math.min(LOG_END, first + 1 + random.nextInt(6));
        boolean hasAll = true;
        for (long offset = first; offset < end; offset++) {
            var lock = locks.get(offset);
            hasAll &= lock != null && lock.member().equals(member);
        }
        var type = random.nextInt(3) > 0 ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE;
        var acknowledgement = new Acknowledgement(new OffsetRange(first, end), type);
        var code = records.acknowledge(member, List.of(acknowledgement), LIMITS, nowMs);
        assertEquals(hasAll, code == Errors.NONE, context);
        if (!hasAll) return;
        for (long offset = first; offset < end; offset++) {
            locks.remove(offset);
            if (type == AcknowledgeType.RELEASE) fail(offset);
            else finished.add(offset);
        }
        store(); // before the acknowledgement is confirmed
        if (type == AcknowledgeType.ACCEPT) for (long offset = first; offset < end; offset++) accepted.add(offset);
    }

    /// In either form, because a cluster may be upgraded at any time.
    private void store() {
        if (!records.hasChanges()) return;
        var changes = records.takeChanges(new Moment(nowMs, nowMs));
        boolean isBatches = nowMs % 5 == 0;
        stored = stored.after(
                0,
                changes.startOffset(),
                changes.completeCount(),
                isBatches ? changes.allAsBatches() : changes.batches(),
                isBatches ? Progress.NONE : new Progress(changes.finished(), 0));
        records.onChangesStored();
        storedFinished = Set.copyOf(finished);
        storedDeliveries = deliveries.clone();
        storedLocks = Map.copyOf(locks);
    }

    /// Another node leads the partition, and knows only what was stored.
    private void restart(String context) {
        records = new InFlightRecords(stored, new Moment(nowMs, nowMs));
        if (ordered != null) ordered = new OrderedRecords(records, BY_KEY);
        locks.clear();
        // the locks are shorter than the time that a new leader leaves to their members
        storedLocks.forEach(
                (offset, lock) -> locks.put(offset, new Lock(lock.member(), nowMs + LIMITS.lockDurationMs(), true)));
        finished.retainAll(storedFinished);
        System.arraycopy(storedDeliveries, 0, deliveries, 0, LOG_END);
        assertTrue(finished.containsAll(accepted), context + ": an acknowledgement was forgotten");
    }

    private void check(String context) {
        for (long offset = 0; offset < records.startOffset(); offset++)
            assertTrue(finished.contains(offset), context + ": skipped " + offset);
        assertEquals(locks.size(), records.acquiredCount(), context);
        assertEquals(LOG_END - finished.size(), records.unfinishedCount(LOG_END), context);
        assertTrue(locks.size() <= 2L * LIMITS.maxRecordLocks(), context);
    }
}
