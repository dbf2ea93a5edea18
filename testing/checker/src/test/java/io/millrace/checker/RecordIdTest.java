package io.millrace.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RecordIdTest {

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void aValueContainsItsId() {
        long id = RecordId.of(3, 1_000_000);
        var value = RecordId.newValue(id, 5, 40, random);
        assertEquals(id, RecordId.parse(value, 5));
        assertEquals(3, RecordId.producer(id));
        assertEquals(1_000_000, RecordId.sequence(id));
    }

    @Test
    void aValueThatIsCorruptOrInAnotherPartitionIsForeign() {
        var value = RecordId.newValue(RecordId.of(1, 0), 5, 20, random);
        for (int at = 0; at < value.length; at++) {
            value[at] ^= 1;
            assertEquals(RecordId.FOREIGN, RecordId.parse(value, 5), "byte " + at);
            value[at] ^= 1;
        }
        assertEquals(RecordId.FOREIGN, RecordId.parse(value, 4));
        assertEquals(RecordId.FOREIGN, RecordId.parse(new byte[3], 5));
    }
}
