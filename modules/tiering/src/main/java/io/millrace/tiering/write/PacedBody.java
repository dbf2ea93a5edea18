package io.millrace.tiering.write;

import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.TransferPace;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A body that the store sends at the pace of the node's uploads. A small body, such as a manifest, does not wait.
record PacedBody(ObjectBody body, TransferPace pace) implements ObjectBody {

    private static final int MAX_SMALL_BYTES = 256 << 10;

    @Override
    public long delayNs(int bytes) {
        return sizeBytes() <= MAX_SMALL_BYTES ? 0 : pace.delayNs(bytes);
    }

    @Override
    public long sizeBytes() {
        return body.sizeBytes();
    }

    @Override
    public int crc32c() {
        return body.crc32c();
    }

    @Override
    public void read(ByteBuffer target, long positionBytes) throws IOException {
        body.read(target, positionBytes);
    }

    @Override
    public void retain() {
        body.retain();
    }

    @Override
    public void release() {
        body.release();
    }
}
