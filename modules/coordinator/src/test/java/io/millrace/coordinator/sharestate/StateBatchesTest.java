package io.millrace.coordinator.sharestate;

import static io.millrace.coordinator.sharestate.DeliveryState.ACKNOWLEDGED;
import static io.millrace.coordinator.sharestate.DeliveryState.ARCHIVED;
import static io.millrace.coordinator.sharestate.DeliveryState.ARCHIVING;
import static io.millrace.coordinator.sharestate.DeliveryState.AVAILABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StateBatchesTest {

    static StateBatch batch(long first, long end, DeliveryState state, int deliveryCount) {
        return new StateBatch(new OffsetRange(first, end), state, deliveryCount);
    }

    @Test
    void aChangeReplacesThePartOfABatchThatItCovers() {
        assertEquals(
                List.of(batch(10, 13, AVAILABLE, 1), batch(13, 15, ACKNOWLEDGED, 2), batch(15, 20, AVAILABLE, 1)),
                StateBatches.merge(List.of(batch(10, 20, AVAILABLE, 1)), List.of(batch(13, 15, ACKNOWLEDGED, 2))));
    }

    @Test
    void equalNeighboursBecomeOneBatch() {
        assertEquals(
                List.of(batch(0, 30, ACKNOWLEDGED, 1)),
                StateBatches.merge(
                        List.of(batch(0, 10, ACKNOWLEDGED, 1), batch(20, 30, ACKNOWLEDGED, 1)),
                        List.of(batch(10, 20, ACKNOWLEDGED, 1))));
    }

    @Test
    void finalStatesRemain() {
        var current = List.of(batch(0, 5, ACKNOWLEDGED, 1), batch(5, 9, ARCHIVED, 5));
        assertEquals(current, StateBatches.merge(current, List.of(batch(0, 9, AVAILABLE, 2))));
        assertEquals(
                List.of(batch(0, 9, ARCHIVED, 5)),
                StateBatches.merge(List.of(batch(0, 9, ARCHIVING, 5)), List.of(batch(0, 9, ARCHIVED, 5))));
    }

    @Test
    void theRestFromAnOffset() {
        var batches = List.of(batch(0, 5, AVAILABLE, 1), batch(5, 9, ARCHIVED, 5), batch(12, 14, AVAILABLE, 1));
        assertEquals(List.of(batch(7, 9, ARCHIVED, 5), batch(12, 14, AVAILABLE, 1)), StateBatches.from(7, batches));
        assertEquals(batches, StateBatches.from(0, batches));
        assertEquals(List.of(), StateBatches.from(14, batches));
    }

    /// Compares with a map from each offset to its state.
    @Test
    void anyChangesGiveTheStateOfEachOffset() {
        long seed = Seeds.any();
        var random = new Random(seed);
        for (int round = 0; round < 2_000; round++) {
            var expected = new TreeMap<Long, StateBatch>();
            var current = List.<StateBatch>of();
            for (int step = 0; step < 5; step++) {
                var changes = new ArrayList<StateBatch>();
                for (int i = random.nextInt(6); i > 0; i--) changes.add(randomBatch(random));
                var combined = new TreeMap<Long, StateBatch>();
                changes.forEach(change -> put(combined, change));
                combined.forEach((offset, batch) -> put(expected, offset, batch));
                current = StateBatches.merge(current, changes);
                assertEquals(eachOffset(expected), eachOffset(current), "seed " + seed + ", round " + round);
                assertNormal(current, seed);
            }
        }
    }

    private static StateBatch randomBatch(Random random) {
        int first = random.nextInt(30);
        var state = new DeliveryState[] {AVAILABLE, AVAILABLE, ACKNOWLEDGED, ARCHIVING, ARCHIVED}[random.nextInt(5)];
        return batch(first, first + random.nextInt(8), state, 1 + random.nextInt(2));
    }

    private static void put(Map<Long, StateBatch> map, StateBatch batch) {
        for (long at = batch.offsets().first(); at < batch.offsets().end(); at++) put(map, at, batch);
    }

    private static void put(Map<Long, StateBatch> map, long offset, StateBatch batch) {
        var before = map.get(offset);
        if (before == null || !before.state().isFinal()) map.put(offset, batch);
    }

    private static List<String> eachOffset(Map<Long, StateBatch> map) {
        var all = new ArrayList<String>();
        map.forEach((offset, batch) -> all.add(offset + " " + batch.state() + " " + batch.deliveryCount()));
        return all;
    }

    private static List<String> eachOffset(List<StateBatch> batches) {
        var map = new TreeMap<Long, StateBatch>();
        batches.forEach(batch -> put(map, batch));
        return eachOffset(map);
    }

    private static void assertNormal(List<StateBatch> batches, long seed) {
        for (int i = 0; i < batches.size(); i++) {
            var batch = batches.get(i);
            assertTrue(batch.offsets().count() > 0, "an empty batch, seed " + seed);
            if (i == 0) continue;
            var previous = batches.get(i - 1);
            boolean isOne = previous.offsets().end() == batch.offsets().first()
                    && previous.state() == batch.state()
                    && previous.deliveryCount() == batch.deliveryCount();
            assertTrue(previous.offsets().end() <= batch.offsets().first() && !isOne, () -> batches + ", seed " + seed);
        }
    }
}
