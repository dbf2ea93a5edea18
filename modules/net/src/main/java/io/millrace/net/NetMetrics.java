package io.millrace.net;

import io.millrace.model.metrics.Metrics;
import io.millrace.model.metrics.Metrics.Counter;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// The metrics of this module.
final class NetMetrics {

    private final Metrics metrics;
    private final Map<CloseReason, Counter> closed = new EnumMap<>(CloseReason.class);
    private final Counter received;
    private final Counter sent;
    private final Counter acceptFailures;

    NetMetrics(Metrics metrics) {
        this.metrics = metrics;
        for (var reason : CloseReason.values()) {
            closed.put(
                    reason,
                    metrics.counter(
                            "millrace_connections_closed_total", "Connections closed.", "reason", reason.label()));
        }
        received = metrics.counter("millrace_net_received_bytes_total", "Bytes read from sockets.");
        sent = metrics.counter("millrace_net_sent_bytes_total", "Bytes written to sockets.");
        acceptFailures = metrics.counter(
                "millrace_accept_failures_total", "Failed accepts, for example for lack of file descriptors.");
    }

    void countClosed(CloseReason reason) {
        var counter = closed.get(reason);
        if (counter != null) counter.add(1);
    }

    void countReceived(long bytes) {
        if (bytes > 0) received.add(bytes);
    }

    void countSent(long bytes) {
        if (bytes > 0) sent.add(bytes);
    }

    void countAcceptFailure() {
        acceptFailures.add(1);
    }

    Counter acceptedCounter(String listener) {
        return metrics.counter("millrace_connections_accepted_total", "Connections accepted.", "listener", listener);
    }

    void countDialAttempt(String purpose, String outcome) {
        metrics.counter(
                        "millrace_connections_dialled_total",
                        "Attempts to connect to other nodes, by outcome.",
                        "purpose",
                        purpose,
                        "outcome",
                        outcome)
                .add(1);
    }

    void registerOpenGauge(String listener, LongSupplier count) {
        metrics.gauge("millrace_connections_open", "Connections open now.", count, "listener", listener);
    }

    void removeOpenGauge(String listener) {
        metrics.remove("millrace_connections_open", "listener", listener);
    }

    void registerRequestMemoryGauge(LongSupplier bytes) {
        metrics.gauge(
                "millrace_request_memory_bytes", "Memory of requests that are being received or processed.", bytes);
    }

    Counter iterationCounter(int loop) {
        return metrics.counter(
                "millrace_loop_turns_total", "Iterations of the event loop.", "loop", Integer.toString(loop));
    }

    Counter taskCounter(int loop) {
        return metrics.counter(
                "millrace_loop_tasks_total",
                "Tasks from the queue of the event loop. Most come from other threads.",
                "loop",
                Integer.toString(loop));
    }

    Counter failureCounter(int loop) {
        return metrics.counter(
                "millrace_loop_failures_total",
                "Tasks of the event loop that failed with an exception.",
                "loop",
                Integer.toString(loop));
    }

    void registerUtilisationGauge(int loop, LongSupplier percent) {
        metrics.gauge(
                "millrace_loop_utilisation_percent",
                "Share of the time since the last scrape that the event loop was busy.",
                percent,
                "loop",
                Integer.toString(loop));
    }

    /// @param durationMs how long the longest iteration took
    /// @param cpuMs      its CPU time
    void registerLongestIterationGauges(int loop, LongSupplier durationMs, LongSupplier cpuMs) {
        metrics.gauge(
                "millrace_loop_longest_iteration_milliseconds",
                "The longest iteration of the event loop in the last one to two minutes. Everything else on the loop "
                        + "waited for it.",
                durationMs,
                "loop",
                Integer.toString(loop));
        metrics.gauge(
                "millrace_loop_longest_iteration_cpu_milliseconds",
                "The CPU time of the event loop in its longest iteration. For the rest of it the loop waited: for a "
                        + "core, a garbage collection or a disk.",
                cpuMs,
                "loop",
                Integer.toString(loop));
    }
}
