package io.millrace.wire;

/// The bytes cannot be parsed as a request. The start of the next request is unknown, so the connection must be
/// closed.
public final class MalformedRequestException extends IllegalArgumentException {

    private static final long serialVersionUID = 1;

    public MalformedRequestException(String message) {
        super(message);
    }

    public MalformedRequestException(String message, Throwable cause) {
        super(message + ": " + cause.getMessage(), cause);
    }
}
