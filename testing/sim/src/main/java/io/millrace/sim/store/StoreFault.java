package io.millrace.sim.store;

/// What happens to one request. A fault that does not apply to the method of a request has no effect.
public enum StoreFault {
    NONE,
    /// It succeeds after about a second.
    SLOW,
    /// It is refused at once, as by a store that throttles or does not run.
    THROTTLED,
    /// It is refused for its credentials.
    DENIED,
    /// It never arrives, and times out.
    DROPPED,
    /// It takes effect, but the connection breaks during the response.
    CUT,
    /// It times out, and takes effect seconds later, even if its sender has died.
    LATE,
    /// Like [#LATE], but the body of a PUT is read only after the timeout.
    STALLED,
    /// A GET returns a wrong bit.
    CORRUPTED,
    /// A GET says that an existing object is missing; a listing leaves objects out.
    HIDDEN,
    /// A PUT or a DELETE is acknowledged, and has no effect.
    IGNORED,
    /// A PUT is acknowledged, and stores only the first bytes.
    TRUNCATED
}
