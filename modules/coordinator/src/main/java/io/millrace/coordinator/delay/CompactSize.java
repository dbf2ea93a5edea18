package io.millrace.coordinator.delay;

/// The size of a record in one byte: its four highest bits, and their position. It is too small by an eighth at
/// most.
final class CompactSize {

    private static final int EXACT_BELOW = 16;

    private CompactSize() {}

    /// @param bytes from 0 to 2 GiB
    static byte encode(long bytes) {
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(bytes) - 4);
        return (byte) (shift * 8L + (bytes >> shift));
    }

    static long decode(byte size) {
        int code = Byte.toUnsignedInt(size);
        return code < EXACT_BELOW ? code : (8L + code % 8) << (code / 8 - 1);
    }
}
