package io.millrace.tiering.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ObjectId;
import io.millrace.model.PartitionId;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ObjectKeysTest {

    private static final PartitionId PARTITION = new PartitionId(new Uuid(-1, 10), 12);
    private static final String KEY = "topics/ffffffffffffffff000000000000000a/12/0000000003-fffffffffffffffe.log";

    @Test
    void theKeyOfAnObjectNeverChanges() {
        assertEquals(KEY, ObjectKeys.of(PARTITION, new ObjectId(3, -2), ObjectKeys.Kind.LOG));
        assertEquals(Optional.of(PARTITION), ObjectKeys.partitionOf(KEY));
        assertEquals(Optional.of(new ObjectId(3, -2)), ObjectKeys.idOf(KEY));
    }

    @Test
    void keysThatNoNodeWritesBelongToNothing() {
        assertEquals(Optional.empty(), ObjectKeys.idOf(KEY + ".bak"));
        assertEquals(Optional.empty(), ObjectKeys.idOf(KEY.replace("0000000003-", "9999999999-")));
        assertEquals(Optional.empty(), ObjectKeys.partitionOf(KEY.replace("/12/", "/12/saved/")));
        assertEquals(Optional.empty(), ObjectKeys.partitionOf(KEY.replace("/12/", "/012/")));
    }
}
