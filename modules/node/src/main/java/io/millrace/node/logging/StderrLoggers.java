package io.millrace.node.logging;

import io.millrace.model.LoggerLevels;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;

/// The loggers of [StderrLogProvider], by name, with levels that can be changed. A logger without a level of its
/// own inherits that of the nearest package with one, else that of the root. Any thread.
final class StderrLoggers implements ILoggerFactory, LoggerLevels {

    /// Below INFO, the libraries of the object store log credentials and records.
    private static final List<String> WITH_SECRETS = List.of("software.amazon.", "org.apache.hc.");

    /// Azure's libraries log each failed request, even with its URL, which may have a SAS. The store reports
    /// failures itself.
    private static final List<String> SILENCED = List.of("com.azure.", "com.microsoft.aad.");

    private final Map<String, Level> startLevels;
    private final Map<String, Level> ownLevels;
    private final Map<String, StderrLogger> loggers = new TreeMap<>();

    /// @param startLevels the own levels at the start, with one for [LoggerLevels#ROOT]
    StderrLoggers(Map<String, Level> startLevels) {
        this.startLevels = new TreeMap<>(startLevels);
        this.ownLevels = new TreeMap<>(startLevels);
    }

    @Override
    public synchronized Logger getLogger(String name) {
        return loggers.computeIfAbsent(name, _ -> new StderrLogger(name, levelOf(name)));
    }

    @Override
    public boolean isBehind() {
        return StderrLogProvider.isBehind();
    }

    @Override
    public synchronized Map<String, Level> all() {
        var all = new TreeMap<>(ownLevels);
        for (var name : loggers.keySet()) all.put(name, levelOf(name));
        return all;
    }

    @Override
    public synchronized void set(String logger, Level level) {
        change(logger, level);
    }

    @Override
    public synchronized void reset(String logger) {
        change(logger, startLevels.get(logger));
    }

    /// Sets a level, to which [#reset] also returns.
    synchronized void setStartLevel(String logger, Level level) {
        startLevels.put(logger, level);
        change(logger, level);
    }

    private void change(String name, @Nullable Level level) {
        if (level == null) ownLevels.remove(name);
        else ownLevels.put(name, level);
        loggers.forEach((other, logger) -> logger.setMinLevel(levelOf(other)));
    }

    private Level levelOf(String name) {
        for (var prefix : SILENCED) if (name.startsWith(prefix)) return Level.FATAL;
        var level = inheritedLevel(name);
        boolean showsSecrets = (level == Level.DEBUG || level == Level.TRACE)
                && WITH_SECRETS.stream().anyMatch(name::startsWith);
        return showsSecrets ? Level.INFO : level;
    }

    private Level inheritedLevel(String name) {
        for (int end = name.length(); end > 0; end = name.lastIndexOf('.', end - 1)) {
            var own = ownLevels.get(name.substring(0, end));
            if (own != null) return own;
        }
        return ownLevels.getOrDefault(ROOT, Level.WARN);
    }
}
