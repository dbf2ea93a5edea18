package io.millrace.registry.protobuf;

import io.millrace.registry.protobuf.Scalar.Encoding;
import java.io.ByteArrayOutputStream;

/// Writes Protobuf's binary format.
final class ProtoOutput {

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /// What comes before each value.
    void writeTag(int field, Encoding encoding) {
        writeVarint((long) field << 3 | encoding.number);
    }

    void writeVarint(long number) {
        long rest = number;
        while ((rest & ~0x7fL) != 0) {
            bytes.write((int) (rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        bytes.write((int) rest);
    }

    /// @param size how many of its bytes to write, the lowest first
    void writeFixed(long number, int size) {
        for (int i = 0; i < size; i++) bytes.write((int) (number >>> (8 * i)));
    }

    void writeWithLength(byte[] value) {
        writeVarint(value.length);
        bytes.writeBytes(value);
    }

    void writeAll(byte[] value) {
        bytes.writeBytes(value);
    }

    byte[] toBytes() {
        return bytes.toByteArray();
    }
}
