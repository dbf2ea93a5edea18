package io.millrace.disk.local;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.millrace.model.system.LinuxFeature;
import io.millrace.model.system.NioInternals;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;

/// Sends a range of a file to a socket with one system call. The JDK needs three: it asks for the size of the
/// file, and tries `copy_file_range`, before it calls `sendfile`.
final class Sendfile {

    private static final ThreadLocal<MemorySegment> POSITION =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(JAVA_LONG));

    private Sendfile() {}

    /// As [FileChannel#transferTo]. No other thread may close either channel meanwhile.
    static long transfer(FileChannel file, long positionBytes, long maxBytes, WritableByteChannel to)
            throws IOException {
        var internals = LinuxFeature.SENDFILE.isEnabled() && SystemCalls.isReady() ? NioInternals.INSTANCE : null;
        if (internals != null) {
            var position = POSITION.get();
            position.set(JAVA_LONG, 0, positionBytes);
            long sent = SystemCalls.call(
                    SystemCalls.Call.SENDFILE,
                    internals.descriptorOf(to),
                    internals.descriptorOf(file),
                    position.address(),
                    maxBytes,
                    0);
            if (sent >= 0) return sent;
            if (sent == -SystemCalls.WOULD_BLOCK) return 0;
        }
        // after an error nothing was sent: the JDK finds another way, or throws the usual exception
        return file.transferTo(positionBytes, maxBytes, to);
    }
}
