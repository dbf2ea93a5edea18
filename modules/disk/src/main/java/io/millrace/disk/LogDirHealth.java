package io.millrace.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether a log directory is still usable. The first failed write or sync takes it offline until the next
/// start: the page cache may have dropped the unwritten pages, and a second sync would succeed although they
/// are lost. Thread-safe.
public final class LogDirHealth {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirHealth.class);

    private final Path dir;
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

    /// Guarded by itself.
    private final Set<Runnable> listeners = new LinkedHashSet<>();

    public LogDirHealth(Path dir) {
        this.dir = dir;
    }

    /// The failure that took the log directory offline; null while it is usable.
    @Nullable
    public IOException failure() {
        return failure.get();
    }

    /// Takes the log directory offline, logs the cause and notifies the listeners, unless that was done
    /// before.
    ///
    /// @return whether the log directory was usable until now
    public boolean fail(IOException cause) {
        if (!failure.compareAndSet(null, cause)) return false;
        LOG.error(
                "log directory {} failed: nothing is written to it or acknowledged from it until the next start, and"
                        + " its partitions are offline",
                dir,
                cause);
        takeListeners().forEach(Runnable::run);
        return true;
    }

    private List<Runnable> takeListeners() {
        synchronized (listeners) {
            var taken = List.copyOf(listeners);
            listeners.clear();
            return taken;
        }
    }

    /// Runs `listener` once, when the log directory fails, on the thread that detects the failure. Runs it at
    /// once if it has failed already.
    public void addFailureListener(Runnable listener) {
        synchronized (listeners) {
            listeners.add(listener);
        }
        if (failure.get() != null && removeFailureListener(listener)) listener.run();
    }

    /// @return whether it was there, and will not run any more
    public boolean removeFailureListener(Runnable listener) {
        synchronized (listeners) {
            return listeners.remove(listener);
        }
    }
}
