package io.millrace.coordinator.sharestate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("seeds")
class OffsetSetTest {
    private static final int END = 20_000;

    @Test
    void aSetBehavesLikeABitmap() {
        for (int seed = 0; seed < Seeds.count(500); seed++) {
            var random = new Random(seed);
            var set = OffsetSet.EMPTY;
            var model = new BitSet();
            for (int step = 0; step < 30; step++) {
                int first = random.nextBoolean() ? random.nextInt(END) : 4_096 * random.nextInt(5);
                int end = first + (random.nextBoolean() ? random.nextInt(9_000) : 4_096 * random.nextInt(3));
                switch (random.nextInt(7)) {
                    case 0 -> {
                        set = set.from(first);
                        model.clear(0, first);
                    }
                    case 1 -> {
                        var scattered = OffsetSet.EMPTY;
                        for (int offset = first; offset < end; offset += 17) {
                            scattered = scattered.with(offset, offset + 2);
                            model.set(offset, offset + 2);
                        }
                        set = set.with(scattered);
                    }
                    case 2 -> {
                        set = set.before(end);
                        model = model.get(0, end);
                    }
                    default -> {
                        set = set.with(first, end);
                        model.set(first, end);
                    }
                }
                compare(model, set, random.nextInt(END), "seed " + seed + ", step " + step);
            }
        }
    }

    private static void compare(BitSet model, OffsetSet set, int offset, String where) {
        var listed = new BitSet();
        for (var range : set.ranges()) listed.set((int) range.first(), (int) range.end());
        assertEquals(model, listed, where);
        assertEquals(model.nextClearBit(offset), set.nextAbsent(offset), where);
        assertEquals(model.get(offset / 2, offset).cardinality(), set.count(offset / 2, offset), where);
        assertEquals(model.length(), set.end(), where);
        assertEquals(model.isEmpty(), set.isEmpty(), where);
        assertEquals(set, OffsetSet.fromBytes(ByteBuffer.wrap(set.toBytes())), where);
    }

    @Test
    void aLongRangeIsSmall() {
        var set = OffsetSet.EMPTY.with(5, 1L << 40).with(1L << 40, (1L << 41) + 7);

        assertEquals(List.of(new OffsetRange(5, (1L << 41) + 7)), set.ranges());
        assertEquals(
                "0000000000000000000100051000" + "0000000000001000ffff0000020000000000"
                        + "0000020000000000000100000007",
                HexFormat.of().formatHex(set.toBytes()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00",
                "0000000000000001000100000001",
                "0000000000000000000100001001",
                "0000000000001000ffff0000000000000000"
            })
    void malformedBytesAreRefused(String hex) {
        var bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));

        assertThrows(IllegalArgumentException.class, () -> OffsetSet.fromBytes(bytes));
    }
}
