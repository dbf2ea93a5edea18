package io.millrace.coordinator.group.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.DeletedUnread;
import io.millrace.model.EmptyRange;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TopicOffsetsTest {

    @Test
    void anyValuesAreKeptAsInAMap() {
        for (int seed = 0; seed < 100; seed++) {
            var random = new SplittableRandom(seed);
            var packed = new TopicOffsets(draw(random, 1));
            var expected = new TreeMap<Integer, CommittedOffset>();
            for (int step = 0; step < 256; step++) {
                int partition = random.nextInt(20) * seed * seed;
                if (random.nextInt(3) == 0) {
                    packed.remove(partition);
                    expected.remove(partition);
                } else {
                    var offset = draw(random, 1 + step / 4);
                    packed.put(partition, offset);
                    expected.put(partition, offset);
                }
                assertEquals(expected.get(partition), packed.get(partition), "seed " + seed);
                assertEquals(
                        List.copyOf(expected.entrySet()),
                        List.copyOf(packed.toMap().entrySet()),
                        "seed " + seed);
            }
        }
    }

    private static CommittedOffset draw(SplittableRandom random, int bits) {
        long[] values =
                random.longs(8).map(value -> value >> (Long.SIZE - bits)).toArray();
        return new CommittedOffset(
                values[0],
                (int) values[1],
                "m".repeat(random.nextInt(3)),
                values[2],
                values[3],
                new Uuid(values[4], values[5]),
                DeletedUnread.NONE,
                new EmptyRange(values[6], values[7], random.nextBoolean()));
    }
}
