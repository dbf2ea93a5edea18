package io.millrace.broker;

import io.millrace.broker.fetch.LogFileRegion;
import io.millrace.disk.FileSlice;
import io.millrace.net.OutboundFrame;
import io.millrace.wire.ResponseWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects an encoded response as an [OutboundFrame]: byte buffers, and slices of log files that `net` sends
/// without copying them through the heap.
final class OutboundFrameBuilder implements ResponseWriter.Sink {

    private final List<OutboundFrame.Part> parts = new ArrayList<>(1);

    /// Collects all buffers from the first shared buffer on; null before.
    private @Nullable SharedBytesRegion shared;

    @Override
    public void writeBytes(ByteBuffer bytes) {
        if (shared == null) parts.add(new OutboundFrame.Bytes(bytes));
        else shared.add(bytes);
    }

    @Override
    public void writeShared(ByteBuffer bytes) {
        if (shared == null) {
            shared = new SharedBytesRegion();
            parts.add(shared);
        }
        shared.add(bytes);
    }

    @Override
    public void writeZeroCopy(Object fileSlice) {
        shared = null;
        parts.add(new LogFileRegion((FileSlice) fileSlice));
    }

    OutboundFrame build() {
        return parts.size() == 1 && parts.getFirst() instanceof OutboundFrame.Bytes(ByteBuffer only)
                ? OutboundFrame.of(only)
                : OutboundFrame.of(parts);
    }
}
