package io.millrace.model;

import java.util.Map;

/// The levels of the loggers of this process, which can be changed while it runs. Not persistent. Any thread.
public interface LoggerLevels {

    /// The logger from which all others inherit their level.
    String ROOT = "root";

    /// The name of the marker of lines that must not be lost. No others are written while the log [is
    /// behind][#isBehind].
    String KEPT = "KEPT";

    /// The lowest level that is logged, by Kafka's names, the most verbose first. Nothing is logged as `FATAL`.
    enum Level {
        TRACE,
        DEBUG,
        INFO,
        WARN,
        ERROR,
        FATAL
    }

    /// No loggers whose level can be changed.
    LoggerLevels NONE = new LoggerLevels() {
        @Override
        public Map<String, Level> all() {
            return Map.of();
        }

        @Override
        public void set(String logger, Level level) {
            throw new IllegalArgumentException("there is no logger " + logger);
        }

        @Override
        public void reset(String logger) {
            throw new IllegalArgumentException("there is no logger " + logger);
        }
    };

    /// Whether so many lines wait to be written that nothing should be done of which a line must be kept.
    default boolean isBehind() {
        return false;
    }

    /// The effective level of every logger, sorted by name.
    Map<String, Level> all();

    /// Changes the level of an existing logger, and of those that inherit it.
    void set(String logger, Level level);

    /// Returns an existing logger to its level at the start of the process, or to the inherited one if it had
    /// none.
    void reset(String logger);
}
