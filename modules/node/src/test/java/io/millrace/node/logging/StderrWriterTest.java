package io.millrace.node.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class StderrWriterTest {

    private static final String LONG = "x".repeat(StderrWriter.MAX_CHARS / 4);

    /// Hands each line over to a reader, and blocks until there is one.
    private final SynchronousQueue<String> pipe = new SynchronousQueue<>();

    private final StderrWriter writer = StderrWriter.start(line -> {
        try {
            pipe.put(line);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    });

    @Test
    void nobodyWaitsWhenTheLinesAreNotRead() throws InterruptedException {
        for (int i = 0; i < 2; i++) writer.write(LONG, false);
        writer.write("dropped", false);
        writer.write("dropped, too", false);
        assertFalse(writer.isBehind(), "only lines that are kept prevent what causes them");
        writer.write("kept", true);
        for (int i = 0; i < 2; i++) writer.write(LONG, true);
        assertTrue(writer.isBehind());

        for (int i = 0; i < 2; i++) assertEquals(LONG, pipe.take());
        var notice = pipe.take();
        assertTrue(notice.contains("2 lines are missing here"), notice);
        assertEquals("kept", pipe.take());
        for (int i = 0; i < 2; i++) assertEquals(LONG, pipe.take());
        writer.flush();
        assertFalse(writer.isBehind());
    }

    @Test
    void flushWaitsForTheLastLine() throws InterruptedException {
        var written = new LinkedBlockingQueue<String>();
        var fast = StderrWriter.start(written::add);
        fast.write("a", false);
        fast.write("b", false);
        fast.flush();
        assertEquals(List.of("a", "b"), List.copyOf(written));
    }
}
