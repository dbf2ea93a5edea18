package io.millrace.node.logging;

import io.millrace.model.LoggerLevels;
import io.millrace.node.startup.StartupException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/// The SLF4J backend of a node: writes log lines to standard error. Only the levels can be configured, also while
/// the node runs ([StderrLoggers]). By default, libraries log warnings and errors only. Any thread.
public class StderrLogProvider implements SLF4JServiceProvider {

    /// The system property for the minimum level of Millrace's own loggers: `error`, `warn`, `info` (the default),
    /// `debug` or `trace`.
    private static final String LEVEL_PROPERTY = "millrace.log.level";

    private static final String PRODUCT = "io.millrace";

    /// After this time on a terminal, the user needs to see what the start is waiting for.
    private static final Duration SLOW_START = Duration.ofSeconds(5);

    private static final DateTimeFormatter TIMESTAMP_FORMAT = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS");

    private static volatile Supplier<String> linePrefix =
            () -> TIMESTAMP_FORMAT.format(LocalDateTime.now(ZoneId.systemDefault()));

    /// Null in programs that write their lines themselves, such as the simulator. Volatile: all threads log.
    private static volatile @Nullable StderrWriter writer;

    /// Null unless the node is starting on a terminal. Volatile: all threads log.
    private static volatile @Nullable HeldLines heldLines;

    /// Volatile: all threads log.
    private static volatile boolean isAuditForced = true;

    private final StderrLoggers loggers = new StderrLoggers(Map.of(
            LoggerLevels.ROOT,
            LoggerLevels.Level.WARN,
            "org.eclipse.jetty",
            LoggerLevels.Level.ERROR,
            "org.apache.ratis",
            LoggerLevels.Level.ERROR,
            PRODUCT,
            LoggerLevels.Level.valueOf(level())));
    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter context = new NOPMDCAdapter();

    /// Called by SLF4J.
    public StderrLogProvider() {}

    /// Makes this the SLF4J backend of the process. Must be called before the first logger is created.
    ///
    /// @throws StartupException when the configured level does not exist
    public static void install() throws StartupException {
        if (Stream.of(Level.values()).noneMatch(known -> known.name().equals(level()))) {
            throw StartupException.usage(
                    "-D%s must be one of error, warn, info, debug, trace".formatted(LEVEL_PROPERTY));
        }
        writer = StderrWriter.start(System.err::print);
        System.setProperty("slf4j.provider", StderrLogProvider.class.getName());
        System.setProperty("slf4j.internal.verbosity", "WARN");
    }

    /// For a start on a terminal: lines below WARN are shown only if the start is slow, and end when the node is
    /// [ready][#onReady]. Does nothing if the user has chosen a level.
    public static void holdBackUntilReady() {
        if (System.getProperty(LEVEL_PROPERTY) != null) return;
        var held = new HeldLines(line -> emit(line, false));
        heldLines = held;
        CompletableFuture.delayedExecutor(SLOW_START.toMillis(), TimeUnit.MILLISECONDS)
                .execute(held::release);
    }

    /// After [#holdBackUntilReady], drops the held lines, and makes WARN the level of the product.
    ///
    /// @param isForDevelopment whether only this machine can connect. Then the audit lines also follow that level
    public static void onReady(boolean isForDevelopment) {
        var held = heldLines;
        if (held == null) return;
        isAuditForced = !isForDevelopment;
        if (LoggerFactory.getILoggerFactory() instanceof StderrLoggers installed)
            installed.setStartLevel(PRODUCT, LoggerLevels.Level.WARN);
        held.discard();
        heldLines = null;
    }

    /// Replaces the timestamp at the start of each line, for example by the node and time of a simulated cluster.
    public static void setLinePrefix(Supplier<String> prefix) {
        linePrefix = prefix;
    }

    /// The text at the start of the next line.
    static String linePrefix() {
        return linePrefix.get();
    }

    /// Writes a line to standard error.
    ///
    /// @param isKept whether it must not be dropped if nobody reads standard error
    static void write(String line, Level level, boolean isKept) {
        var held = heldLines;
        if (held != null && !isKept && level.toInt() < Level.WARN.toInt()) held.add(line);
        else emit(line, isKept);
    }

    private static void emit(String line, boolean isKept) {
        var current = writer;
        if (current == null) System.err.print(line);
        else current.write(line, isKept);
    }

    /// Whether the lines with the marker [LoggerLevels#KEPT] are written at every level.
    static boolean isAuditForced() {
        return isAuditForced;
    }

    static boolean isBehind() {
        var current = writer;
        return current != null && current.isBehind();
    }

    /// Waits until the lines so far are written. Called before the process ends, and before other output.
    public static void flush() throws InterruptedException {
        var current = writer;
        if (current != null) current.flush();
    }

    private static String level() {
        return System.getProperty(LEVEL_PROPERTY, "info").toUpperCase(Locale.ROOT);
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return loggers;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return context;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }

    @Override
    public void initialize() {
        // Everything is initialized on construction.
    }
}
