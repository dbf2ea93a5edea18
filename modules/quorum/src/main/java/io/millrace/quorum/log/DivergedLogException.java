package io.millrace.quorum.log;

import java.io.IOException;

/// The metadata log of this node has committed entries that the log of the leader lacks.
public final class DivergedLogException extends IOException {

    private static final long serialVersionUID = 1;

    public DivergedLogException(String message) {
        super(message);
    }
}
