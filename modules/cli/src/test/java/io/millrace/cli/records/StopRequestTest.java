package io.millrace.cli.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.apache.kafka.common.errors.WakeupException;
import org.junit.jupiter.api.Test;

class StopRequestTest {

    private final StopRequest stopRequest = new StopRequest(() -> {});
    private int commits;

    private void commitAfterWakeup() {
        if (commits++ == 0) throw new WakeupException();
    }

    @Test
    void aCommitIsRepeatedThatTheRequestHasInterrupted() {
        stopRequest.run();
        stopRequest.commit(this::commitAfterWakeup);
        assertEquals(2, commits);
    }

    @Test
    void otherWakeupsAreErrors() {
        assertThrows(WakeupException.class, () -> stopRequest.commit(this::commitAfterWakeup));
        assertEquals(1, commits);
    }
}
