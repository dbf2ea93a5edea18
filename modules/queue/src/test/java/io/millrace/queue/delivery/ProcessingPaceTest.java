package io.millrace.queue.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProcessingPaceTest {

    private static final int WANTED = 500;

    private final ProcessingPace pace = new ProcessingPace();

    @Test
    void memberGetsWhatItProcessesInATenthOfASecond() {
        assertEquals(2500, nextCountAfter(500, Duration.ofMillis(20)));
    }

    @Test
    void slowMemberGetsWhatItWants() {
        assertEquals(WANTED, nextCountAfter(500, Duration.ofSeconds(5)));
    }

    @Test
    void veryQuickMemberGetsSixteenTimesWhatItWants() {
        assertEquals(16 * WANTED, nextCountAfter(8000, Duration.ofNanos(1)));
    }

    @Test
    void memberThatGotNothingGetsWhatItWants() {
        assertEquals(WANTED, pace.nextCount(WANTED, 1));
        assertEquals(WANTED, nextCountAfter(0, Duration.ofMillis(1)));
    }

    @Test
    void memberMayWantTheLargestNumber() {
        pace.onDelivered(Integer.MAX_VALUE, 0);

        assertEquals(Integer.MAX_VALUE, pace.nextCount(Integer.MAX_VALUE, 1));
    }

    private int nextCountAfter(int delivered, Duration time) {
        pace.onDelivered(delivered, 1000);
        return pace.nextCount(WANTED, 1000 + time.toNanos());
    }
}
