package io.millrace.http.server;

/// A request that the server cannot understand, or that exceeds its limits. The connection is closed after the
/// response.
final class MalformedRequestException extends Exception {

    private static final long serialVersionUID = 1;

    private final int status;

    /// @param status of the response
    MalformedRequestException(int status, String message) {
        super(message);
        this.status = status;
    }

    int status() {
        return status;
    }
}
