package io.millrace.http;

/// The state behind the pages below `/health`. Called for every request, on the thread of that request.
public interface HealthChecks {

    /// Whether the node can serve clients.
    Readiness ready();

    /// Whether its replicas have also caught up since its start. Without replicas, that is the same.
    default Readiness caughtUp() {
        return ready();
    }
}
