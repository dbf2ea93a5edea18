package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class EmptyRangeTest {

    @Test
    void aGroupResumesAfterTheRangeOnceItsOffsetIsDeleted() {
        var range = new EmptyRange(7, 10);

        assertEquals(7, range.withLogStart(7, 7).resumeOffset(7));
        assertEquals(10, range.withLogStart(8, 7).resumeOffset(7));
    }

    @Test
    void aGroupDoesNotResumeAfterARecordThatItOnlySeemsToHaveProcessed() {
        assertEquals(7, new EmptyRange(8, 10).withLogStart(10, 7).resumeOffset(7));
    }
}
