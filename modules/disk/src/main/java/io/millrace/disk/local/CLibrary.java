package io.millrace.disk.local;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The C library of Linux, for file operations that Java has no API for. Thread-safe.
final class CLibrary {

    private static final Logger LOG = LoggerFactory.getLogger(CLibrary.class);
    private static final int READ_ONLY = 0;
    private static final int WRITE_ONLY = 1;
    private static final int CLOSE_ON_EXEC = 0x80000;

    /// Null where the C library cannot be called, or is not that of 64-bit Linux.
    static final @Nullable CLibrary INSTANCE = createOrNull();

    private final Linker linker;
    private final MethodHandle open;
    private final MethodHandle close;

    private CLibrary(Linker linker) {
        this.linker = linker;
        this.open =
                function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), Linker.Option.firstVariadicArg(2));
        this.close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    }

    private static @Nullable CLibrary createOrNull() {
        boolean is64BitLinux = System.getProperty("os.name", "").equals("Linux") && ADDRESS.byteSize() == Long.BYTES;
        if (!is64BitLinux) return null;
        try {
            return new CLibrary(Linker.nativeLinker());
        } catch (RuntimeException e) {
            LOG.debug("the C library cannot be called", e);
            return null;
        }
    }

    /// A function of the library.
    @SuppressWarnings("restricted") // the launcher permits it
    MethodHandle function(String name, FunctionDescriptor types, Linker.Option... options) {
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), types, options);
    }

    /// Opens a file for reading. Returns its descriptor, which has to be closed; negative when that failed.
    int open(Path file) {
        return open(file, READ_ONLY);
    }

    /// The same for writing.
    int openToWrite(Path file) {
        return open(file, WRITE_ONLY);
    }

    private int open(Path file, int accessMode) {
        try (var arena = Arena.ofConfined()) {
            return (int) open.invokeExact(arena.allocateFrom(file.toString()), accessMode | CLOSE_ON_EXEC);
        } catch (Throwable e) {
            throw failedCall(e);
        }
    }

    void close(int descriptor) {
        try {
            int _ = (int) close.invokeExact(descriptor);
        } catch (Throwable e) {
            throw failedCall(e);
        }
    }

    /// The size of a page of memory.
    int pageBytes() {
        try {
            return (int)
                    function("getpagesize", FunctionDescriptor.of(JAVA_INT)).invokeExact();
        } catch (Throwable e) {
            throw failedCall(e);
        }
    }

    /// For exceptions of method handles. The functions themselves throw none.
    static IllegalStateException failedCall(Throwable cause) {
        return new IllegalStateException("calling the C library failed unexpectedly", cause);
    }
}
