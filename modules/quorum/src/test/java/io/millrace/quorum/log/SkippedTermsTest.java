package io.millrace.quorum.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SkippedTermsTest {

    private static final long NOW_MS = 1_800_000_000_000L;

    @Test
    void termsFollowTheClockAgainAfterItWasFortyYearsAhead() {
        long wrong = SkippedTerms.after(5, NOW_MS + 40 * 365 * 86_400_000L);

        assertEquals(SkippedTerms.after(5, NOW_MS), SkippedTerms.after(wrong, NOW_MS));
    }

    @Test
    void twoMajoritiesThatSkipFromOneTermGetDifferentTerms() {
        assertEquals(SkippedTerms.after(5, NOW_MS) + 30, SkippedTerms.after(5, NOW_MS + 30_000));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, NOW_MS, Long.MAX_VALUE})
    void everyClockGivesAGapAndLeavesSpaceForEpochs(long wallMs) {
        long term = SkippedTerms.after(5, wallMs);
        assertTrue(SkippedTerms.areBetween(5, term));
        assertTrue(term <= Integer.MAX_VALUE / 2 + 1);
    }
}
