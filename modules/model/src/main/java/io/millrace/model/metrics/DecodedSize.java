package io.millrace.model.metrics;

/// Estimates the heap for what a client has sent in a private format, while it is decoded. The decoder reports the
/// length of each list before it reads its elements.
///
/// Belongs to the thread that decodes.
public final class DecodedSize {

    /// Counts nothing, so any thread may use it. For what a node has stored, which must always be readable.
    public static final DecodedSize UNLIMITED = new DecodedSize(Long.MAX_VALUE);

    /// An element, and what a handler makes for it.
    private static final int ELEMENT_BYTES = 256;

    private final long maxBytes;
    private long bytes;

    /// @param maxBytes decoding is aborted above this estimate
    public DecodedSize(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Reports that a list of so many elements follows, and returns that number.
    ///
    /// @throws IllegalArgumentException if all lists together have too many elements
    public int addList(int elements) {
        if (this == UNLIMITED) return elements;
        bytes += (long) elements * ELEMENT_BYTES;
        if (bytes <= maxBytes) return elements;
        throw new IllegalArgumentException(
                "the request has more than " + maxBytes / ELEMENT_BYTES + " elements; send them in several requests");
    }

    /// The estimate so far.
    public long bytes() {
        return bytes;
    }
}
