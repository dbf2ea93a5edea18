package io.millrace.wire;

/// A request exceeds the limits for memory or time. It was not parsed to its end, so the connection must be
/// closed.
public final class RequestTooLargeException extends IllegalArgumentException {

    private static final long serialVersionUID = 1;

    public RequestTooLargeException(String message) {
        super(message);
    }
}
