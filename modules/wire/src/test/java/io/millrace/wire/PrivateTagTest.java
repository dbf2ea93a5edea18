package io.millrace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.ProduceRequestData;
import org.junit.jupiter.api.Test;

class PrivateTagTest {

    /// Other releases know these numbers. Tags that share a number never meet in one structure.
    private static final Map<Integer, String> SHARED = Map.of(
            20_000,
            "ORIGINAL_TIMESTAMP PRODUCER_SNAPSHOT DELAYED_RECORDS GROUP_POSITIONS LEASE"
                    + " DELIVERY_COUNTS PROGRESS BUILD_VERSION LOG_DIR_STATUS HELD_RECORDS BALANCE_PLAN",
            20_001,
            "REFUSED_AFTER_APPEND PURGE_POINT RECORD_LOCK LAST_ADMINISTRATOR BUILD_COMMIT"
                    + " PARTITION_RECOVERY STORAGE",
            20_002,
            "SEGMENT_AGE REDRIVE_CHECK");

    @Test
    void noFurtherTagsShareANumber() {
        var names = new TreeMap<Integer, String>();
        for (var tag : PrivateTag.values()) names.merge(tag.number(), tag.name(), (first, next) -> first + " " + next);
        names.values().removeIf(text -> !text.contains(" "));

        assertEquals(SHARED, names);
    }

    @Test
    void aFieldIsFoundByItsOwnTagUnlessItIsTooShort() {
        var request = PrivateTag.METADATA_INDEX.add(new byte[] {7}, new ProduceRequestData());

        assertEquals(7, PrivateTag.METADATA_INDEX.find(request, 1).orElseThrow().get());
        assertEquals(Optional.empty(), PrivateTag.METADATA_INDEX.find(request, 2));
        assertFalse(PrivateTag.RELAYED.isIn(request));
    }
}
