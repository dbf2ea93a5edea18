package io.millrace.model.record;

import java.nio.ByteBuffer;

/// Reads and writes numbers of variable length: seven bits in each byte, the lowest first. Those of records are zig-zag
/// encoded (KIP-98; Protocol Buffers' sint64).
public final class Varint {

    private Varint() {}

    static int sizeOf(long value) {
        return 1 + (63 - Long.numberOfLeadingZeros(zigzag(value) | 1)) / 7;
    }

    static void write(ByteBuffer out, long value) {
        writeUnsigned(out, zigzag(value));
    }

    static long read(ByteBuffer in) {
        long zigzag = readUnsigned(in);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private static long zigzag(long value) {
        return (value << 1) ^ (value >> 63);
    }

    public static void writeUnsigned(ByteBuffer out, long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            out.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        out.put((byte) rest);
    }

    /// @throws java.nio.BufferUnderflowException if bytes are missing
    /// @throws IllegalArgumentException          if the number has more than 64 bits
    public static long readUnsigned(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) return value;
        }
        throw new IllegalArgumentException("a varint of more than 64 bits");
    }
}
