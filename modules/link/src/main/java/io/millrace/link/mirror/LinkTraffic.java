package io.millrace.link.mirror;

import io.millrace.model.ByteRateLimiter;
import io.millrace.model.metrics.Metrics;

/// Counts and limits the bytes of one link on this node. Any thread.
public final class LinkTraffic {

    private static final String COPIED = "millrace_link_copied_bytes_total";
    private static final String FORWARDED = "millrace_link_forwarded_bytes_total";

    private final ByteRateLimiter limiter = new ByteRateLimiter();
    private final Metrics.Counter copied;
    private final Metrics.Counter forwarded;

    public LinkTraffic(String link, Metrics metrics) {
        this.copied =
                metrics.counter(COPIED, "Bytes that this node has fetched from the source of a link", "link", link);
        this.forwarded = metrics.counter(
                FORWARDED, "Bytes of producers that this node has sent to the source of a link", "link", link);
    }

    /// The link is deleted.
    public static void removeMetrics(String link, Metrics metrics) {
        metrics.remove(COPIED, "link", link);
        metrics.remove(FORWARDED, "link", link);
    }

    /// @param bytesPerSecond this node's share of the limit; 0 for none
    /// @return for how long nothing may be fetched
    long onCopied(long bytes, long bytesPerSecond, long nowNs) {
        if (bytes > 0) copied.add(bytes);
        return bytesPerSecond == 0 ? 0 : limiter.delayNs(nowNs, bytes, bytesPerSecond);
    }

    void onForwarded(long bytes) {
        forwarded.add(bytes);
    }
}
