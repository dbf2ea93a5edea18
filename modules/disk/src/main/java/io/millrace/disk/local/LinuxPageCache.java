package io.millrace.disk.local;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.millrace.model.system.Errno;
import io.millrace.model.system.LinuxFeature;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The page cache functions of Linux for which Java has no API, called in the C library: reading a range of a file
/// into the page cache and nothing beyond it (`posix_fadvise` with `POSIX_FADV_WILLNEED`), writing it back
/// (`sync_file_range`), and whether it is there (`cachestat`, from Linux 6.5 on).
///
/// When a cold range is simply read, Linux expects a sequential read and also fetches the device's
/// `read_ahead_kb`, which is 8 MiB on many virtual disks. A concurrent sync has to wait for all of that.
final class LinuxPageCache {

    private static final Logger LOG = LoggerFactory.getLogger(LinuxPageCache.class);
    private static final int WILL_NEED = 3;
    private static final int WRITE = 2;
    private static final int WAIT_AFTER = 4;

    /// The number of the system call, the same on all processors for which there is a JDK 25.
    private static final long CACHESTAT = 451;

    /// `struct cachestat_range`: position and length.
    private static final int RANGE_BYTES = 2 * Long.BYTES;

    /// `struct cachestat`: five numbers of pages, of which the first are those in the cache.
    private static final int RESULT_BYTES = 5 * Long.BYTES;

    private static final @Nullable LinuxPageCache INSTANCE =
            CLibrary.INSTANCE == null ? null : new LinuxPageCache(CLibrary.INSTANCE);

    private final CLibrary library;
    private final MethodHandle advise;
    private final MethodHandle systemCall;
    private final int pageBytes;

    private LinuxPageCache(CLibrary library) {
        this.library = library;
        this.advise = library.function(
                "posix_fadvise", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
        var signature = FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_INT, ADDRESS, ADDRESS, JAVA_INT);
        this.systemCall = library.function("syscall", signature, Linker.Option.firstVariadicArg(1));
        this.pageBytes = library.pageBytes();
    }

    /// Starts reading `lengthBytes` from `positionBytes` on; does not wait. Does nothing when the file does
    /// not exist, or the system does not support it.
    static void load(Path file, int openDescriptor, long positionBytes, long lengthBytes) {
        var cache = INSTANCE;
        if (cache == null || !LinuxFeature.FADVISE.isEnabled()) return;
        cache.withFile(file, openDescriptor, (descriptor, _) -> {
            int error = (int) cache.advise.invokeExact(descriptor, positionBytes, lengthBytes, WILL_NEED);
            if (error != 0) LinuxFeature.FADVISE.reportMissing(LOG::info);
            return true;
        });
    }

    /// Whether all of `lengthBytes` from `positionBytes` on are in the page cache. False when the file does not
    /// exist, or the system does not tell.
    static boolean contains(Path file, int openDescriptor, long positionBytes, long lengthBytes) {
        var cache = INSTANCE;
        if (cache == null || lengthBytes <= 0 || !LinuxFeature.CACHESTAT.isEnabled()) return false;
        long firstPage = positionBytes / cache.pageBytes;
        long endPage = (positionBytes + lengthBytes - 1) / cache.pageBytes + 1;
        return cache.withFile(file, openDescriptor, (descriptor, arena) -> {
            var range = arena.allocate(RANGE_BYTES, Long.BYTES);
            range.set(JAVA_LONG, 0, positionBytes);
            range.set(JAVA_LONG, Long.BYTES, lengthBytes);
            var result = arena.allocate(RESULT_BYTES, Long.BYTES);
            long error = (long) cache.systemCall.invokeExact(CACHESTAT, descriptor, range, result, 0);
            if (error != 0) LinuxFeature.CACHESTAT.reportMissing(LOG::info);
            return error == 0 && result.get(JAVA_LONG, 0) == endPage - firstPage;
        });
    }

    /// See `DiskFile.writeBack`. Does nothing if the system does not support it.
    static void writeBack(int descriptor, long positionBytes, long lengthBytes, boolean waits) throws IOException {
        if (descriptor < 0 || !LinuxFeature.SYNC_FILE_RANGE.isEnabled() || !SystemCalls.link()) return;
        int flags = waits ? WRITE | WAIT_AFTER : WRITE;
        int error = (int)
                -SystemCalls.call(SystemCalls.Call.SYNC_FILE_RANGE, descriptor, positionBytes, lengthBytes, flags, 0);
        if (error == 0) return;
        if (!SystemCalls.isUnsupported(error))
            throw new IOException("writing a file back failed: " + Errno.describe(error));
        LinuxFeature.SYNC_FILE_RANGE.reportMissing(LOG::info);
    }

    /// A call for an open file.
    private interface FileCall {
        boolean run(int descriptor, Arena arena) throws Throwable;
    }

    /// The result of `call`; false when the file cannot be opened.
    ///
    /// @param openDescriptor -1 if the file has to be opened for the call
    private boolean withFile(Path file, int openDescriptor, FileCall call) {
        int descriptor = openDescriptor >= 0 ? openDescriptor : library.open(file);
        if (descriptor < 0) return false;
        try (var arena = Arena.ofConfined()) {
            return call.run(descriptor, arena);
        } catch (Throwable e) {
            throw CLibrary.failedCall(e);
        } finally {
            if (openDescriptor < 0) library.close(descriptor);
        }
    }
}
