package io.millrace.registry.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.model.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PersistentMapTest {

    /// After any changes it has what a map of the JDK has, and older copies have what they had.
    @Test
    void copiesDoNotInfluenceEachOther() {
        long seed = Seeds.any();
        var random = new Random(seed);
        for (int round = 0; round < 100; round++) {
            var map = PersistentMap.<Integer, String>empty();
            var expected = new TreeMap<Integer, String>();
            var copies = new ArrayList<PersistentMap<Integer, String>>();
            var contents = new ArrayList<List<String>>();
            for (int step = 0; step < 200; step++) {
                int key = random.nextInt(60);
                if (random.nextInt(3) == 0) {
                    map = map.without(key);
                    expected.remove(key);
                } else {
                    map = map.with(key, key + "-" + step);
                    expected.put(key, key + "-" + step);
                }
                assertEquals(expected.get(key), map.get(key), "seed " + seed);
                assertEquals(List.copyOf(expected.keySet()), map.keys(), "seed " + seed);
                assertEquals(expected.size(), map.size(), "seed " + seed);
                copies.add(map);
                contents.add(List.copyOf(expected.values()));
            }
            for (int i = 0; i < copies.size(); i++)
                assertEquals(contents.get(i), copies.get(i).values(), "seed " + seed);
        }
    }

    /// Sorted keys would make a tree that is not balanced as deep as it is large, which ends in a stack overflow.
    @Test
    void sortedKeysKeepItBalanced() {
        var map = PersistentMap.<Integer, Integer>empty();
        for (int i = 0; i < 200_000; i++) map = map.with(i, i);
        for (int i = 0; i < 199_990; i++) map = map.without(i);
        assertEquals(List.of(199_990, 199_991), map.keys().subList(0, 2));
        assertEquals(199_999, map.last());
        assertEquals(199_998, map.findLast(value -> value % 2 == 0));
        assertNull(map.findLast(value -> value < 0));
    }
}
