package io.millrace.model.metrics;

/// Work on a thread that may block has got no [Reservation]. Nothing is wrong with its input: it can be tried
/// again.
public final class NoMemoryException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final boolean isLasting;

    /// @param what      such as "a record"
    /// @param isLasting whether the bytes would not be free even if all other work ended
    public NoMemoryException(String what, long bytes, boolean isLasting) {
        super(
                "%s needs %d bytes of memory, %s"
                        .formatted(
                                what,
                                bytes,
                                isLasting
                                        ? "which is more than this node has free; give it a larger heap"
                                        : "which other requests are using"),
                null,
                false,
                false);
        this.isLasting = isLasting;
    }

    /// Whether it needs a larger heap, or less state.
    public boolean isLasting() {
        return isLasting;
    }
}
