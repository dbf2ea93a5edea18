package io.millrace.node.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.LoggerLevels;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.slf4j.MarkerFactory;
import org.slf4j.event.Level;

class StderrLoggerTest {

    private static final String NOW = "2026-11-21 10:16:08.029";

    @Test
    void aLineHasTimeLevelAndLogger() {
        var logger = new StderrLogger("io.millrace.log.directory.LogDirectory", LoggerLevels.Level.INFO);
        assertEquals(
                "2026-11-21 10:16:08.029 INFO  LogDirectory: opened" + System.lineSeparator(),
                logger.format(NOW, Level.INFO, "opened", null));
        assertEquals(
                "2026-11-21 10:16:08.029 ERROR LogDirectory: lost" + System.lineSeparator(),
                logger.format(NOW, Level.ERROR, "lost", null));
    }

    /// Names in messages can come from clients.
    @Test
    void aMessageIsOneLine() {
        assertEquals(
                "2026-11-21 10:16:08.029 INFO  B: user 'a\\u000ab\\u001b'" + System.lineSeparator(),
                new StderrLogger("a.B", LoggerLevels.Level.INFO).format(NOW, Level.INFO, "user 'a\nb\u001b'", null));
    }

    @Test
    void theStackTraceFollowsTheLine() {
        var line = new StderrLogger("a.B", LoggerLevels.Level.INFO)
                .format(NOW, Level.WARN, "failed", new IOException("why"));
        assertTrue(
                line.startsWith("2026-11-21 10:16:08.029 WARN  B: failed" + System.lineSeparator()
                        + "java.io.IOException: why" + System.lineSeparator()),
                line);
        assertTrue(line.contains("\tat "), line);
    }

    /// Otherwise somebody could turn the audit log off, and there would be no line about that.
    @Test
    void noLevelTurnsOffLinesThatAreKept() {
        var logger = new StderrLogger("a.B", LoggerLevels.Level.FATAL);
        assertFalse(logger.isInfoEnabled(MarkerFactory.getMarker("other")));
        assertTrue(logger.isInfoEnabled(MarkerFactory.getMarker(LoggerLevels.KEPT)));
    }

    @Test
    void librariesLogWarningsOrErrorsOnly() {
        var loggers = new StderrLogProvider().getLoggerFactory();
        assertTrue(loggers.getLogger("io.millrace.node.NodeServer").isInfoEnabled());
        assertFalse(loggers.getLogger("io.millrace.node.NodeServer").isDebugEnabled());
        assertTrue(loggers.getLogger("org.apache.kafka.common.X").isWarnEnabled());
        assertFalse(loggers.getLogger("org.apache.kafka.common.X").isInfoEnabled());
        assertTrue(loggers.getLogger("org.apache.ratis.server.X").isErrorEnabled());
        assertFalse(loggers.getLogger("org.apache.ratis.server.X").isWarnEnabled());
    }
}
