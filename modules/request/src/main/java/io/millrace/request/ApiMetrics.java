package io.millrace.request;

import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The request metrics of one API. Thread-safe.
public final class ApiMetrics {

    private final Metrics metrics;
    private final String api;
    private final Metrics.Counter requests;
    private final Metrics.Timing timing;
    private final Metrics.Counter tooLarge;
    private final LongAdder queued = new LongAdder();
    private final Map<Errors, Metrics.Counter> errors = new ConcurrentHashMap<>();

    public ApiMetrics(Metrics metrics, ApiKeys key) {
        this.metrics = metrics;
        this.api = key.name;
        this.requests = metrics.counter("millrace_requests_total", "Requests answered.", "api", api);
        this.timing = metrics.timing(
                "millrace_request_seconds",
                "Time from the last byte of a request until its response is ready.",
                "api",
                api);
        this.tooLarge = metrics.counter(
                "millrace_requests_too_large_total",
                "Requests refused because of their size or memory use; their connections were closed.",
                "api",
                api);
        metrics.gauge(
                "millrace_requests_queued",
                "Requests of clients that have been read and wait for their response.",
                queued::sum,
                "api",
                api);
    }

    /// Counts a request as queued until its response is ready, or its connection closes: some responses never
    /// complete then. Call it on the connection's loop.
    void countQueued(ConnectionState connection, Promise<?> response) {
        queued.increment();
        var dequeue = new Dequeue();
        connection.addCleanup(dequeue);
        response.thenAccept(_ -> {
            connection.removeCleanup(dequeue);
            dequeue.run();
        });
    }

    /// Ends the count of one request, only once.
    private final class Dequeue implements Runnable {

        private boolean isDone;

        @Override
        public void run() {
            if (!isDone) queued.decrement();
            isDone = true;
        }
    }

    /// Counts a request that was refused because of its size or memory use.
    void countTooLarge() {
        tooLarge.add(1);
    }

    void countRequest(long elapsedNs) {
        requests.add(1);
        timing.observeNs(elapsedNs);
    }

    void countError(Errors code) {
        errors.computeIfAbsent(
                        code,
                        _ -> metrics.counter(
                                "millrace_request_errors_total",
                                "Errors returned to clients, by Kafka error code; one response may contain several.",
                                "api",
                                api,
                                "error",
                                code.name()))
                .add(1);
    }
}
