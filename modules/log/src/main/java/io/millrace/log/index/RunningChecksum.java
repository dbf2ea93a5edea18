package io.millrace.log.index;

/// A checksum of a sequence of numbers that can be continued from its value alone. It changes whenever one of the
/// numbers does. Checkpoints contain such checksums.
public final class RunningChecksum {

    /// The checksum of no numbers.
    public static final long EMPTY = 0;

    /// Odd, so that the multiplication loses nothing.
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private RunningChecksum() {}

    /// The checksum after two more numbers.
    public static long add(long checksum, long first, long second) {
        return add(add(checksum, first), second);
    }

    private static long add(long checksum, long number) {
        return Long.rotateLeft((checksum + number + 1) * GOLDEN_RATIO, Integer.SIZE);
    }
}
