package io.millrace.metadata.image;

/// This node's image differs from the one that the controller had at the same index of the metadata log, so it
/// cannot be trusted any more.
public final class ImageMismatchException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final long index;
    private final long expected;
    private final long actual;

    ImageMismatchException(long index, long expected, long actual) {
        super("the metadata image before index %d has hash %016x, but the controller had %016x"
                .formatted(index, actual, expected));
        this.index = index;
        this.expected = expected;
        this.actual = actual;
    }

    /// The index of the last record in the batch that contained the controller's hash.
    public long index() {
        return index;
    }

    /// The controller's hash.
    public long expected() {
        return expected;
    }

    /// The hash of this node's image.
    public long actual() {
        return actual;
    }
}
