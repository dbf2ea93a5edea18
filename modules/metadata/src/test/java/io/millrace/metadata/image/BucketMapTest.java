package io.millrace.metadata.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BucketMapTest {

    @Test
    void agreesWithAHashMapWhileItGrowsAndSplits() {
        var random = new Random(1);
        var expected = new HashMap<Integer, String>();
        var map = BucketMap.<Integer, String>empty();
        for (int step = 0; step < 600; step++) {
            var before = map;
            var expectedBefore = new HashMap<>(expected);
            int removed = random.nextInt(1_000);
            var changed = Map.of(random.nextInt(1_000), "step " + step);
            expected.remove(removed);
            expected.putAll(changed);
            map = map.with(List.of(removed), changed);

            assertEquals(expected, map);
            assertEquals(expected, new HashMap<>(map.sharing(before)));
            assertEquals(expectedBefore, before);
            var visited = new HashMap<Integer, String>();
            map.forEachNotIn(before, visited::put);
            assertEquals(changed, visited);
        }
    }

    @Test
    void aChangeAndItsComparisonTouchFewKeys() {
        var hashed = new AtomicInteger();
        record Key(int number, AtomicInteger hashed) {
            @Override
            public boolean equals(@Nullable Object other) {
                return other instanceof Key key && key.number == number;
            }

            @Override
            public int hashCode() {
                hashed.incrementAndGet();
                return number;
            }
        }
        var all = new HashMap<Key, String>();
        for (int i = 0; i < 10_000; i++) all.put(new Key(i, hashed), "old");
        var map = BucketMap.<Key, String>empty().with(List.of(), all);
        var builtApart = BucketMap.<Key, String>empty().with(List.of(), all).sharing(map);
        hashed.set(0);

        map.with(List.of(), Map.of(new Key(7, hashed), "new")).forEachNotIn(builtApart, (_, _) -> {});

        assertTrue(hashed.get() < 200, hashed::toString);
    }
}
