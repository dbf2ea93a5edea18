package io.millrace.metadata.layout;

/// The bytes are not valid metadata records or messages, or were written by a newer release.
public final class UnreadableRecordException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final boolean isOfNewerRelease;

    public UnreadableRecordException(String message) {
        this(message, false);
    }

    private UnreadableRecordException(String message, boolean isOfNewerRelease) {
        super(message);
        this.isOfNewerRelease = isOfNewerRelease;
    }

    /// Whether the bytes may be valid for a newer release.
    public boolean isOfNewerRelease() {
        return isOfNewerRelease;
    }

    /// @param what a clause that says which part of the metadata this release does not know
    public static UnreadableRecordException ofNewerRelease(String what) {
        return new UnreadableRecordException(
                what + ", which only newer releases of Millrace can read; start this node with the"
                        + " newest release that its cluster has run",
                true);
    }

    public UnreadableRecordException(String message, Throwable cause) {
        super(message, cause);
        this.isOfNewerRelease = false;
    }
}
