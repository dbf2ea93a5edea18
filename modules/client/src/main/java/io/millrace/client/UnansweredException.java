package io.millrace.client;

import java.io.IOException;

/// A node did not answer a request. It may have carried the request out.
public final class UnansweredException extends IOException {

    private static final long serialVersionUID = 1;

    public UnansweredException(String message) {
        super(message);
    }

    UnansweredException(String message, ClientException cause) {
        super(message, cause);
    }
}
