package io.millrace.log.segment;

import java.io.IOException;

/// A segment holds invalid data at a position where acknowledged records should be.
public final class CorruptSegmentException extends IOException {

    private static final long serialVersionUID = 1;

    private final long baseOffset;

    /// @param baseOffset of the segment
    public CorruptSegmentException(long baseOffset, String message) {
        super(message);
        this.baseOffset = baseOffset;
    }

    public long baseOffset() {
        return baseOffset;
    }
}
