package io.millrace.http.rest.route;

/// Explains to a client why the session of its request has ended. A session ends with its login, but also while the
/// login is valid, as when the node stops.
@FunctionalInterface
public interface SessionEnd {

    /// Status 401 if a new login is refused, and otherwise [#closed].
    Problem explain() throws InterruptedException;

    /// For a client whose login may still be valid.
    static Problem closed() {
        return Problem.of(503, "not available now", "the session was closed", "repeat the request");
    }
}
