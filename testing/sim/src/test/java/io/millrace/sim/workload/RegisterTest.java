package io.millrace.sim.workload;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RegisterTest {

    private final Register<Integer> register = new Register<>(-1);

    private Register.Write written(int value, long beganNs, long endedNs) {
        var write = register.startWrite(value, beganNs);
        register.onAcknowledged(write, endedNs);
        return write;
    }

    @Test
    void onlyTheLastWriteIsVisible() {
        written(10, 1, 2);
        written(20, 3, 4);
        assertTrue(register.isValidRead(20, 5, 6));
        assertFalse(register.isValidRead(10, 5, 6));
        assertFalse(register.isValidRead(-1, 5, 6));
    }

    @Test
    void aReadDuringAWriteMayReturnEitherValue() {
        written(10, 1, 2);
        written(20, 4, 8);
        assertTrue(register.isValidRead(10, 5, 6));
        assertTrue(register.isValidRead(20, 5, 6));
        assertFalse(register.isValidRead(20, 2, 3), "the write had not started");
    }

    @Test
    void aWriteWithoutAResponseMayTakeEffectAtAnyTime() {
        register.startWrite(10, 1);
        written(20, 3, 4);
        assertTrue(register.isValidRead(10, 5, 6));
        assertTrue(register.isValidRead(20, 5, 6));
    }

    @Test
    void aRefusedWriteIsNeverVisible() {
        register.onRefused(register.startWrite(10, 1));
        assertFalse(register.isValidRead(10, 5, 6));
        assertTrue(register.isValidRead(-1, 5, 6));
    }
}
