package io.millrace.node.logging;

import io.millrace.model.LoggerLevels;
import io.millrace.model.NameText;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/// A logger of [StderrLogProvider]. It writes lines like
/// `2026-11-21 10:16:08.929 INFO  LogDirectory: log directory /srv/data is open`.
///
/// Each line is written with a single call, so that lines of several threads do not mix. A node writes them on a
/// thread of their own ([StderrWriter]).
final class StderrLogger extends LegacyAbstractLogger {

    private static final long serialVersionUID = 1;

    private final String shortName;

    /// The lowest level that is logged, as a number of SLF4J. Volatile, because it is changed while all threads
    /// log.
    private volatile int minLevel;

    /// @param minLevel the lowest level that is logged
    StderrLogger(String name, LoggerLevels.Level minLevel) {
        this.name = name;
        this.shortName = name.substring(name.lastIndexOf('.') + 1);
        this.minLevel = number(minLevel);
    }

    void setMinLevel(LoggerLevels.Level level) {
        minLevel = number(level);
    }

    private static int number(LoggerLevels.Level level) {
        return level == LoggerLevels.Level.FATAL
                ? Level.ERROR.toInt() + 1
                : Level.valueOf(level.name()).toInt();
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String message,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        var text = MessageFormatter.basicArrayFormat(message, arguments);
        StderrLogProvider.write(format(StderrLogProvider.linePrefix(), level, text, thrown), level, isKept(marker));
    }

    /// Formats a log line, with the stack trace of `thrown` if there is one, and a newline at the end.
    ///
    /// @param prefix the timestamp
    String format(String prefix, Level level, String message, @Nullable Throwable thrown) {
        var line = new StringBuilder(prefix).append(' ').append(level);
        if (level.toString().length() < 5) line.append(' ');
        // names that clients have sent must not look like other lines
        line.append(' ')
                .append(shortName)
                .append(": ")
                .append(NameText.printable(message))
                .append(System.lineSeparator());
        if (thrown != null) {
            var trace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(trace, true));
            line.append(trace);
        }
        return line.toString();
    }

    private boolean isEnabled(Level level) {
        return level.toInt() >= minLevel;
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isTraceEnabled() {
        return isEnabled(Level.TRACE);
    }

    @Override
    public boolean isDebugEnabled() {
        return isEnabled(Level.DEBUG);
    }

    @Override
    public boolean isInfoEnabled() {
        return isEnabled(Level.INFO);
    }

    /// No level turns off lines that must not be lost, such as the one about the change of the level.
    @Override
    public boolean isInfoEnabled(@Nullable Marker marker) {
        return (isKept(marker) && StderrLogProvider.isAuditForced()) || isInfoEnabled();
    }

    private static boolean isKept(@Nullable Marker marker) {
        return marker != null && marker.getName().equals(LoggerLevels.KEPT);
    }

    @Override
    public boolean isWarnEnabled() {
        return isEnabled(Level.WARN);
    }

    @Override
    public boolean isErrorEnabled() {
        return isEnabled(Level.ERROR);
    }
}
