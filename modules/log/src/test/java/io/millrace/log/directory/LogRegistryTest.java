package io.millrace.log.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.directory.LogRegistry.Claim;
import io.millrace.logdir.PartitionName;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class LogRegistryTest {

    private static final PartitionName NAME = new PartitionName("orders", 0);
    private static final Uuid OLD = new Uuid(1, 1);
    private static final Uuid NEW = new Uuid(2, 2);
    private static final Uuid NEWEST = new Uuid(3, 3);

    private final LogRegistry logs = new LogRegistry();
    private final List<Claim> granted = new ArrayList<>();

    @Test
    void aTopicClaimsItsNameOnlyOnce() {
        assertTrue(logs.claim(NAME, OLD, granted::add));
        assertFalse(logs.claim(NAME, OLD, granted::add));
        assertEquals(1, granted.size());
        assertEquals(granted.getFirst(), logs.find(NAME, OLD));
        assertNull(logs.find(NAME, NEW));
    }

    @Test
    void laterClaimsAreGrantedInOrder() {
        logs.claim(NAME, OLD, granted::add);
        assertTrue(logs.claim(NAME, NEW, granted::add));
        assertTrue(logs.claim(NAME, NEWEST, granted::add));
        assertEquals(1, granted.size());

        logs.release(NAME, granted.getFirst());
        assertEquals(2, granted.size());
        assertEquals(granted.get(1), logs.find(NAME, NEW));
        logs.release(NAME, granted.getFirst());
        assertEquals(2, granted.size(), "a claim can be released only once");

        logs.release(NAME, granted.get(1));
        assertEquals(granted.get(2), logs.find(NAME, NEWEST));
    }

    @Test
    void theSameTopicWaitsWhileItsEarlierLogIsDeleted() {
        logs.claim(NAME, OLD, granted::add);
        granted.getFirst().cancel();
        assertTrue(logs.claim(NAME, OLD, granted::add));
        assertEquals(1, granted.size());
        logs.release(NAME, granted.getFirst());
        assertEquals(2, granted.size());
    }

    @Test
    void aLogThatIsBeingOpenedCannotBeDeletedYet() {
        logs.claim(NAME, OLD, granted::add);
        assertThrows(IllegalStateException.class, () -> granted.getFirst().markDeleted());
    }
}
