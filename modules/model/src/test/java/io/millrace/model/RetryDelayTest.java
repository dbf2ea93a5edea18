package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class RetryDelayTest {

    @Test
    void theDelayDoublesUpToTheMaximum() {
        var delay = new RetryDelay(20, 100);
        assertEquals(20, delay.afterMs(1));
        assertEquals(40, delay.afterMs(2));
        assertEquals(80, delay.afterMs(3));
        assertEquals(100, delay.afterMs(4));
        assertEquals(100, delay.afterMs(Integer.MAX_VALUE));
    }

    @Test
    void theMaximumIsNotBelowTheFirstDelay() {
        assertThrows(IllegalArgumentException.class, () -> new RetryDelay(20, 10));
    }
}
