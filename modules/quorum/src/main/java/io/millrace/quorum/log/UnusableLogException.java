package io.millrace.quorum.log;

import java.io.IOException;

/// This voter's log is damaged or incomplete, but there are other voters. So the node can take part in the
/// cluster, only without voting.
public final class UnusableLogException extends IOException {

    private static final long serialVersionUID = 1;

    private final boolean isTemporary;

    /// @param message     what is wrong, and what to do
    /// @param isTemporary whether the log can be used as soon as another voter has sent what is missing
    public UnusableLogException(String message, boolean isTemporary) {
        super(message);
        this.isTemporary = isTemporary;
    }

    public boolean isTemporary() {
        return isTemporary;
    }
}
