package io.millrace.tiering.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PermitsTest {

    @Test
    void workWaitsForItsPermitsInOrderAndTooMuchWorkRunsAlone() {
        var permits = new Permits(10);
        var running = new ArrayList<Promise<Boolean>>();
        for (int weight : List.of(6, 99, 1)) {
            permits.run(weight, () -> {
                running.add(new Promise<>());
                return running.getLast().asTask();
            });
        }
        assertEquals(1, running.size());
        assertFalse(permits.hasRoomFor(1));
        running.get(0).complete(true);
        assertEquals(2, running.size());
        running.get(1).complete(true);
        assertEquals(3, running.size());
        assertTrue(permits.hasRoomFor(9));
    }
}
