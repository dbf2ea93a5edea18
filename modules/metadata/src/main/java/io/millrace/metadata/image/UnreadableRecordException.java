package io.millrace.metadata.image;

/// The bytes are not valid metadata records or messages, or were written by a newer release.
public final class UnreadableRecordException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public UnreadableRecordException(String message) {
        super(message);
    }

    /// @param what a clause that says which part of the metadata this release does not know
    static UnreadableRecordException ofNewerRelease(String what) {
        return new UnreadableRecordException(
                what
                        + ", which only newer releases of Millrace can read; start this node with the newest release that its cluster has run");
    }

    UnreadableRecordException(String message, Throwable cause) {
        super(message, cause);
    }
}
