package io.millrace.faults.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DemotionsTest {

    private static final String DEMOTED = "WARN node 3 is demoted: node 2 cannot reach it\n";

    private final Demotions demotions = new Demotions();

    @Test
    void onlyANodeThatAFaultHasTouchedMayBeDemoted() {
        demotions.onMinute("link", Set.of("2", "3"), DEMOTED);
        demotions.onMinute("drain", Set.of(), "INFO node 3 is no longer demoted\n");
        demotions.onMinute("disk", Set.of("2"), DEMOTED);
        assertEquals(List.of("FALSE ALARM in disk: node 3 is demoted: node 2 cannot reach it"), demotions.violations());
    }

    @Test
    void aSickNodeHasToBeDemotedOrFencedAndWritersHaveToGoOn() {
        demotions.onSickness("link", Set.of("2", "3"), DEMOTED, 799, 10_000);
        demotions.onSickness("isolation", Set.of("1"), "WARN fencing node 1, which sent no heartbeat\n", 5, 3_000);
        demotions.onSickness("disk", Set.of("1"), DEMOTED, 800, 10_001);
        assertEquals(
                List.of(
                        "NOT WORKED AROUND in disk: the node was neither demoted nor fenced",
                        "NOT WORKED AROUND in disk: the median write took 800 ms",
                        "NOT WORKED AROUND in disk: a write took 10001 ms"),
                demotions.violations());
    }
}
