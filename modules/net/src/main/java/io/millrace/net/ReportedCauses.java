package io.millrace.net;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/// Remembers why connections from which addresses were closed, so that the log names each cause once and not at
/// every attempt of a misconfigured client. Any thread.
///
/// Above [#MAX_CAUSES] the oldest is forgotten, and may be logged again.
final class ReportedCauses {

    static final int MAX_CAUSES = 1_000;

    /// A cause that persists is logged again after this time.
    static final long REPEAT_NS = 600_000_000_000L;

    private record Cause(InetAddress remoteAddress, String details) {}

    /// @param reportedNs when the cause was logged
    /// @param repeated   how often it occurred since
    private record Report(long reportedNs, long repeated) {}

    /// The oldest first.
    private final Map<Cause, Report> reports = new LinkedHashMap<>();

    /// Adds a cause. If it is to be logged, returns how often it occurred since it was logged before.
    synchronized OptionalLong add(InetAddress remoteAddress, String details, long nowNs) {
        var cause = new Cause(remoteAddress, details);
        var last = reports.get(cause);
        if (last != null && nowNs - last.reportedNs < REPEAT_NS) {
            reports.replace(cause, new Report(last.reportedNs, last.repeated + 1));
            return OptionalLong.empty();
        }
        reports.remove(cause);
        if (reports.size() == MAX_CAUSES)
            reports.remove(reports.keySet().iterator().next());
        reports.put(cause, new Report(nowNs, 0));
        return OptionalLong.of(last == null ? 0 : last.repeated);
    }
}
