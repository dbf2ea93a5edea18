package io.millrace.model.system;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// What a node uses of Linux beyond Java's API. Without a feature, the node takes a slower way. Thread-safe.
public enum LinuxFeature {
    IO_SUBMIT("threads of the node sync files"),
    EPOLL("each event loop keeps its own thread, and leaves syncs to the commit thread"),
    SENDFILE("the JDK sends records, with more system calls"),
    CACHESTAT("older records are verified each time that they are read"),
    FADVISE("reading old records may load more than is needed"),
    SYNC_FILE_RANGE("segments are written to the disk in bursts"),
    LEASES("large files are deleted in one step"),
    DIRECT_IO("scrubbing reads through the page cache"),
    BOOT_ID("every crash of the node is treated as a power failure");

    /// The system property that lists features which are not to be used, such as `io_submit,cachestat`.
    public static final String OFF_PROPERTY = "millrace.linux.off";

    private static final Set<LinuxFeature> REPORTED = ConcurrentHashMap.newKeySet();

    private final String slowerWay;
    private final boolean isEnabled;

    LinuxFeature(String slowerWay) {
        this.slowerWay = slowerWay;
        var off = List.of(System.getProperty(OFF_PROPERTY, "").split(",", -1));
        this.isEnabled = System.getProperty("os.name", "").equals("Linux") && !off.contains(label());
    }

    private String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether to try the feature. The kernel or a container may still refuse it.
    public boolean isEnabled() {
        return isEnabled;
    }

    /// Says what the node does instead. Only the first call of a process does so.
    public void reportMissing(Consumer<String> log) {
        if (REPORTED.add(this)) log.accept("running without %s: %s".formatted(label(), slowerWay));
    }
}
