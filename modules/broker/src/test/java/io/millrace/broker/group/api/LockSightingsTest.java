package io.millrace.broker.group.api;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.RecordLock;
import org.junit.jupiter.api.Test;

class LockSightingsTest {

    private static final long SECOND_NS = 1_000_000_000;

    private final LockSightings sightings = new LockSightings();

    @Test
    void aLockEndsAfterItsLengthAlthoughTheClockWasSetBack() {
        var lock = new RecordLock("worker", 5_000, 900_000);
        assertTrue(sightings.isHeld(lock, 0, 0));
        assertTrue(sightings.isHeld(lock, 4_000, 4 * SECOND_NS));
        assertFalse(sightings.isHeld(lock, 5_000, 5 * SECOND_NS));
        assertTrue(sightings.isHeld(new RecordLock("worker", 5_000, 904_000), 5_000, 5 * SECOND_NS), "it was renewed");
    }
}
