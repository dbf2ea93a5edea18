package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PersistentTreeMapTest {

    private static final int KEYS = 200;

    @Test
    void everyVersionAgreesWithATreeMap() {
        var random = new Random(1);
        var versions = new ArrayList<>(List.of(PersistentTreeMap.<Integer, Integer>empty()));
        var copies = new ArrayList<>(List.of(new TreeMap<Integer, Integer>()));
        for (int step = 0; step < 3_000; step++) {
            int key = random.nextInt(KEYS);
            int value = random.nextInt(3);
            // the map grows and shrinks in turns
            boolean isRemoval = random.nextInt(10) < (step / 500 % 2 == 0 ? 2 : 9);
            var map = isRemoval
                    ? versions.getLast().without(key)
                    : versions.getLast().with(key, value);
            var expected = new TreeMap<>(copies.getLast());
            if (isRemoval) expected.remove(key);
            else expected.put(key, value);
            if (step % 50 == 0) {
                var batch = Stream.generate(() -> Map.entry(random.nextInt(key + 1), random.nextInt(3)))
                        .limit(random.nextInt(40))
                        .toList();
                map = map.withAll(batch);
                batch.forEach(entry -> expected.put(entry.getKey(), entry.getValue()));
            }
            versions.add(map);
            copies.add(expected);

            assertEquals(expected, map);
            assertRange(expected, map, key, key + random.nextInt(30));
            int earlier = random.nextBoolean() ? step : random.nextInt(versions.size());
            var before = copies.get(earlier);
            assertEquals(
                    List.copyOf(before.entrySet()),
                    List.copyOf(versions.get(earlier).entrySet()));
            var changed = IntStream.range(0, KEYS)
                    .boxed()
                    .filter(each -> !Objects.equals(before.get(each), expected.get(each)));
            assertEquals(changed.toList(), map.changedKeys(versions.get(earlier)));
        }
    }

    private static void assertRange(
            SortedMap<Integer, Integer> all, PersistentTreeMap<Integer, Integer> map, int first, int end) {
        ToIntFunction<Integer> range = key -> key < first ? -7 : key < end ? 0 : 7;
        var expected = all.subMap(first, end);
        assertEquals(List.copyOf(expected.entrySet()), map.entries(range).toList());
        assertEquals(List.copyOf(expected.values()), map.values(range));
        assertEquals(expected.size(), map.count(range));
    }

    @Test
    void aChangeAndItsComparisonReadFewKeysAfterInsertionsInOrder() {
        var comparisons = new AtomicInteger();
        var map = PersistentTreeMap.<Integer, String>empty((first, second) -> {
            comparisons.incrementAndGet();
            return first.compareTo(second);
        });
        for (int i = 0; i < 10_000; i++) map = map.with(i, "old");
        for (int first = 0; first < 10_000; first += 50)
            map = map.withAll(IntStream.range(first, first + 50)
                    .mapToObj(i -> Map.entry(-i, "old"))
                    .toList());
        for (int i = 0; i < 5_000; i++) map = map.without(i);

        for (int key : List.of(-9_999, -1, 5_000, 9_999)) {
            comparisons.set(0);
            assertEquals(List.of(key), map.without(key).changedKeys(map));
            assertTrue(comparisons.get() < 100, comparisons::toString);
        }
    }
}
