package io.millrace.disk.local;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/// System calls of Linux, by their numbers. Thread-safe.
final class SystemCalls {

    /// A call, with its numbers on x86-64 and on ARM.
    enum Call {
        SENDFILE(40, 71),
        SYNC_FILE_RANGE(277, 84),
        IO_SETUP(206, 0),
        IO_GETEVENTS(208, 4),
        IO_SUBMIT(209, 2);

        private final long number;

        Call(long amd64, long aarch64) {
            number = PROCESSOR.equals("amd64") ? amd64 : aarch64;
        }
    }

    static final int NOT_PERMITTED = 1;
    static final int INTERRUPTED = 4;
    static final int WOULD_BLOCK = 11;
    static final int NOT_IMPLEMENTED = 38;
    private static final int INVALID = 22;
    private static final int NOT_SUPPORTED = 95;

    private static final String PROCESSOR = System.getProperty("os.arch", "");

    /// Linking takes some megabytes, which a node with fewer commits and fetches saves.
    private static final int USES_BEFORE_LINKING = 50;

    private static final AtomicInteger USES = new AtomicInteger();

    /// Written by the thread that links, read by event loops.
    private static volatile boolean isLinked;

    private static final class Linked {
        static final StructLayout STATE_LAYOUT = Linker.Option.captureStateLayout();
        static final long ERROR_NUMBER = STATE_LAYOUT.byteOffset(PathElement.groupElement("errno"));
        static final ThreadLocal<MemorySegment> STATE =
                ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(STATE_LAYOUT));
        static final MethodHandle SYSCALL = Objects.requireNonNull(CLibrary.INSTANCE)
                .function(
                        "syscall",
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                        Linker.Option.firstVariadicArg(1),
                        Linker.Option.captureCallState("errno"));
    }

    private SystemCalls() {}

    /// Returns whether this system has the calls. The first time takes tens of milliseconds.
    static boolean link() {
        if (isLinked) return true;
        if (CLibrary.INSTANCE == null || !(PROCESSOR.equals("amd64") || PROCESSOR.equals("aarch64"))) return false;
        long _ = call(Call.SENDFILE, -1, -1, 0, 0, 0); // fails, but loads all that a call needs
        isLinked = true;
        return true;
    }

    /// Like [#link], for event loops: false until another thread has linked the calls.
    static boolean isReady() {
        if (!isLinked && USES.incrementAndGet() == USES_BEFORE_LINKING)
            Thread.ofPlatform().name("millrace-linker").daemon().start(SystemCalls::link);
        return isLinked;
    }

    /// Whether an error says that the kernel, a container or the file system does not offer a call.
    static boolean isUnsupported(int error) {
        return error == NOT_PERMITTED || error == NOT_IMPLEMENTED || error == INVALID || error == NOT_SUPPORTED;
    }

    /// Returns the result of the call, or its negated error number.
    static long call(Call call, long first, long second, long third, long fourth, long fifth) {
        var state = Linked.STATE.get();
        try {
            long result = (long) Linked.SYSCALL.invokeExact(state, call.number, first, second, third, fourth, fifth);
            return result < 0 ? -state.get(JAVA_INT, Linked.ERROR_NUMBER) : result;
        } catch (Throwable e) {
            throw CLibrary.failedCall(e);
        }
    }
}
