package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class LongestActivityTest {

    private final LongestActivity activity = new LongestActivity();

    private static final class Nested implements Runnable {

        @Override
        public void run() {}
    }

    private void assertLongest(String name, long durationNs) {
        assertEquals(name, activity.name());
        assertEquals(durationNs, activity.durationNs());
    }

    @Test
    void eachEndsTheOneBefore() {
        activity.start("short", 100);
        activity.start("long", 110);
        activity.start("shorter", 150);
        activity.end(155);
        activity.end(1_000);
        assertLongest("long", 40);
    }

    @Test
    void theTimeBeforeAnIterationDoesNotCount() {
        activity.start("one", 100);
        activity.end(110);
        activity.clear();
        assertLongest("nothing", 0);
        activity.start("two", 5_000);
        activity.end(5_001);
        assertLongest("two", 1);
    }

    @Test
    void aTaskIsNamedAfterTheClassThatContainsIt() {
        Runnable lambda = () -> {};
        activity.start(lambda, 0);
        activity.end(1);
        assertLongest("LongestActivityTest", 1);
        activity.start(new Nested(), 1);
        activity.end(3);
        assertLongest("LongestActivityTest.Nested", 2);
        activity.start(Nested.class, 3);
        activity.end(6);
        assertLongest("LongestActivityTest.Nested", 3);
    }
}
