package io.millrace.store;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// An [ObjectBody] in memory.
final class BytesBody implements ObjectBody {

    private final byte[] bytes;
    private final int crc32c;

    BytesBody(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        this.bytes = bytes;
        this.crc32c = (int) crc.getValue();
    }

    @Override
    public long sizeBytes() {
        return bytes.length;
    }

    @Override
    public int crc32c() {
        return crc32c;
    }

    @Override
    public void read(ByteBuffer target, long positionBytes) {
        target.put(bytes, Math.toIntExact(positionBytes), target.remaining());
    }
}
