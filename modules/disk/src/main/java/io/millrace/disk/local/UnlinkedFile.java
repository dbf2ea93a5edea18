package io.millrace.disk.local;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.millrace.model.system.LinuxFeature;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A deleted file that only this object has open, and that has no other name. So it can be truncated without harm
/// to a fetch that is still being sent, or to a backup that reads it or has a hard link to it. The system frees
/// what remains of it when it is closed, or when the process ends.
///
/// Needs Linux. For one thread at a time.
final class UnlinkedFile implements AutoCloseable {

    /// The functions of the C library that are needed.
    private record Functions(CLibrary library, MethodHandle control, MethodHandle truncate) {

        static Functions of(CLibrary library) {
            return new Functions(
                    library,
                    library.function(
                            "fcntl",
                            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                            Linker.Option.firstVariadicArg(2)),
                    library.function("ftruncate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG)));
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(UnlinkedFile.class);
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final @Nullable Functions FUNCTIONS =
            CLibrary.INSTANCE == null || !LinuxFeature.LEASES.isEnabled() ? null : Functions.of(CLibrary.INSTANCE);

    // commands and arguments of `fcntl`
    private static final int SET_SIGNAL = 10;
    private static final int SET_LEASE = 1024;
    private static final int WRITE_LEASE = 1;
    private static final int NO_LEASE = 2;
    private static final int SIGURG = 23;

    private final Functions functions;
    private final int descriptor;
    private long sizeBytes;

    private UnlinkedFile(Functions functions, int descriptor, long sizeBytes) {
        this.functions = functions;
        this.descriptor = descriptor;
        this.sizeBytes = sizeBytes;
    }

    /// Deletes a regular file. Returns null if it may still be in use, or the system does not tell.
    static @Nullable UnlinkedFile delete(Path path) throws IOException {
        long sizeBytes = Files.size(path);
        int descriptor = FUNCTIONS == null ? -1 : FUNCTIONS.library().openToWrite(path);
        if (FUNCTIONS == null || descriptor < 0) {
            Files.delete(path);
            return null;
        }
        var file = new UnlinkedFile(FUNCTIONS, descriptor, sizeBytes);
        boolean isUnused = false;
        try {
            Files.delete(path);
            isUnused = file.hasNoName() && file.isOpenOnlyHere();
            return isUnused ? file : null;
        } finally {
            if (!isUnused) file.close();
        }
    }

    private boolean hasNoName() {
        try {
            var links = Files.getAttribute(DESCRIPTORS.resolve(Integer.toString(descriptor)), "unix:nlink");
            return links instanceof Integer count && count == 0;
        } catch (IOException e) {
            LOG.debug("the system does not tell whether a deleted file has other names", e);
            return false;
        }
    }

    /// Linux grants a write lease only for a file that is not open anywhere else. If the file were opened during
    /// the lease, this process would get a signal. The default one would end it; `SIGURG` is ignored.
    private boolean isOpenOnlyHere() {
        return control(SET_SIGNAL, SIGURG) && control(SET_LEASE, WRITE_LEASE) && control(SET_LEASE, NO_LEASE);
    }

    private boolean control(int command, int argument) {
        try {
            return (int) functions.control().invokeExact(descriptor, command, argument) == 0;
        } catch (Throwable e) {
            throw CLibrary.failedCall(e);
        }
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /// Frees the space from `newSizeBytes` on. Returns false if the system refuses that.
    boolean truncate(long newSizeBytes) {
        try {
            if ((int) functions.truncate().invokeExact(descriptor, newSizeBytes) != 0) return false;
        } catch (Throwable e) {
            throw CLibrary.failedCall(e);
        }
        sizeBytes = newSizeBytes;
        return true;
    }

    /// Call this once.
    @Override
    public void close() {
        functions.library().close(descriptor);
    }
}
