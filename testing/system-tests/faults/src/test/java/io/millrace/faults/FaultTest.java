package io.millrace.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class FaultTest {

    @Test
    void parsesOneOrSeveralFaults() {
        var kill = new Fault(Fault.Action.KILL, Fault.Target.LEADER);
        assertEquals(List.of(kill), Fault.parseAll("kill-leader"));
        assertEquals(
                List.of(new Fault(Fault.Action.PAUSE, Fault.Target.ONE), kill),
                Fault.parseAll("pause-one+kill-leader"));
    }

    @Test
    void anUnknownFaultIsRejectedWithTheKnownOnes() {
        var refused = assertThrows(IllegalArgumentException.class, () -> Fault.parseAll("kill-boss"));
        assertEquals("boss is not one of leader, controller, one, two, all", refused.getMessage());
        assertThrows(IllegalArgumentException.class, () -> Fault.parseAll("kill"));
        assertThrows(IllegalArgumentException.class, () -> Fault.parseAll("kill-one+"));
    }
}
