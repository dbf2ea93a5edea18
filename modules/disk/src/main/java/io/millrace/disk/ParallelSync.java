package io.millrace.disk;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Syncs several files at the same time. One system call passes all of them to Linux, which runs `fdatasync` for each
/// on a thread of its own (`io_submit` with `IOCB_CMD_FDSYNC`). So the disk writes them together, and this process
/// needs one thread, which wakes up once.
///
/// An instance is a queue of the kernel, for one caller at a time.
final class ParallelSync {

    /// The calls for which the C library has no functions, by their numbers.
    private record SystemCalls(long setUp, long submit, long getEvents) {}

    /// How many files are synced at the same time. Each needs a file descriptor meanwhile.
    static final int MAX_FILES = 64;

    private static final Logger LOG = LoggerFactory.getLogger(ParallelSync.class);
    private static final Map<String, SystemCalls> SYSTEM_CALLS =
            Map.of("amd64", new SystemCalls(206, 209, 208), "aarch64", new SystemCalls(0, 2, 4));

    /// Instances that no caller uses. There are never more than there were callers at the same time.
    private static final ConcurrentLinkedQueue<ParallelSync> IDLE = new ConcurrentLinkedQueue<>();

    /// Whether the system never permits this: it is not asked again.
    private static volatile boolean isRefused;

    // `struct iocb` and `struct io_event`
    private static final int REQUEST_BYTES = 64;
    private static final int REQUEST_DATA = 0;
    private static final int REQUEST_OPERATION = 16;
    private static final int REQUEST_DESCRIPTOR = 20;
    private static final short FDATASYNC = 3;
    private static final int EVENT_BYTES = 32;
    private static final int EVENT_DATA = 0;
    private static final int EVENT_RESULT = 16;
    private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final long ERROR_NUMBER = CALL_STATE.byteOffset(PathElement.groupElement("errno"));
    private static final int NOT_PERMITTED = 1;
    private static final int INTERRUPTED = 4;
    private static final int NOT_IMPLEMENTED = 38;

    private final CLibrary library;
    private final SystemCalls systemCalls;
    private final MethodHandle systemCall;
    private final MemorySegment callState;
    private final MemorySegment requests;
    private final MemorySegment pointers;
    private final MemorySegment events;
    private long context;

    private ParallelSync(CLibrary library, SystemCalls systemCalls) {
        this.library = library;
        this.systemCalls = systemCalls;
        this.systemCall = library.function(
                "syscall",
                FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                Linker.Option.firstVariadicArg(1),
                Linker.Option.captureCallState("errno"));
        var arena = Arena.ofAuto();
        this.callState = arena.allocate(CALL_STATE);
        this.requests = arena.allocate((long) REQUEST_BYTES * MAX_FILES, Long.BYTES);
        this.pointers = arena.allocate((long) Long.BYTES * MAX_FILES, Long.BYTES);
        this.events = arena.allocate((long) EVENT_BYTES * MAX_FILES, Long.BYTES);
    }

    /// Syncs files. Returns those that could not be opened, or that the system does not sync in this way: the caller
    /// has to sync them itself.
    ///
    /// @throws IOException when a sync failed
    static List<Path> sync(List<Path> files) throws IOException {
        var queue = IDLE.poll();
        if (queue == null && !isRefused) queue = createOrNull();
        if (queue == null) return files;
        var remaining = new ArrayList<Path>();
        for (int from = 0; from < files.size(); from += MAX_FILES)
            queue.syncTogether(files.subList(from, Math.min(files.size(), from + MAX_FILES)), remaining);
        // not after an exception: the queue may still have results
        IDLE.add(queue);
        return remaining;
    }

    private static @Nullable ParallelSync createOrNull() {
        var systemCalls = SYSTEM_CALLS.get(System.getProperty("os.arch", ""));
        if (CLibrary.INSTANCE == null || systemCalls == null) return null;
        var queue = new ParallelSync(CLibrary.INSTANCE, systemCalls);
        return queue.setUp() ? queue : null;
    }

    private boolean setUp() {
        pointers.set(JAVA_LONG, 0, 0);
        if (call(systemCalls.setUp(), MAX_FILES, pointers.address(), 0, 0, 0) == 0) {
            context = pointers.get(JAVA_LONG, 0);
            return true;
        }
        int error = errorNumber();
        LOG.debug("io_setup failed with error {}; files are synced one after the other", error);
        isRefused |= error == NOT_PERMITTED || error == NOT_IMPLEMENTED;
        return false;
    }

    private void syncTogether(List<Path> files, List<Path> remaining) throws IOException {
        var opened = new ArrayList<Path>(files.size());
        var descriptors = new int[files.size()];
        for (var file : files) {
            int descriptor = library.open(file);
            if (descriptor < 0) {
                remaining.add(file);
            } else {
                descriptors[opened.size()] = descriptor;
                opened.add(file);
            }
        }
        try {
            int submitted = submit(descriptors, opened.size());
            remaining.addAll(opened.subList(submitted, opened.size()));
            awaitAll(opened, submitted);
        } finally {
            for (int i = 0; i < opened.size(); i++) library.close(descriptors[i]);
        }
    }

    /// Returns how many syncs the kernel has accepted, in their order.
    private int submit(int[] descriptors, int count) {
        requests.fill((byte) 0);
        for (int i = 0; i < count; i++) {
            long request = (long) REQUEST_BYTES * i;
            requests.set(JAVA_LONG, request + REQUEST_DATA, i);
            requests.set(JAVA_SHORT, request + REQUEST_OPERATION, FDATASYNC);
            requests.set(JAVA_INT, request + REQUEST_DESCRIPTOR, descriptors[i]);
            pointers.set(JAVA_LONG, (long) Long.BYTES * i, requests.address() + request);
        }
        int submitted = 0;
        while (submitted < count) {
            long from = pointers.address() + (long) Long.BYTES * submitted;
            long accepted = call(systemCalls.submit(), context, count - submitted, from, 0, 0);
            if (accepted <= 0) {
                LOG.debug("io_submit failed with error {}", errorNumber());
                break;
            }
            submitted += (int) accepted;
        }
        return submitted;
    }

    /// Waits until all syncs have ended, also if one of them failed.
    private void awaitAll(List<Path> files, int submitted) throws IOException {
        IOException failure = null;
        for (int ended = 0; ended < submitted; ) {
            int expected = submitted - ended;
            long count = call(systemCalls.getEvents(), context, expected, expected, events.address(), 0);
            if (count < 0 && errorNumber() == INTERRUPTED) continue;
            if (count <= 0) throw new IOException("io_getevents failed with error " + errorNumber());
            for (int i = 0; i < count; i++) {
                long event = (long) EVENT_BYTES * i;
                long result = events.get(JAVA_LONG, event + EVENT_RESULT);
                var file = files.get((int) events.get(JAVA_LONG, event + EVENT_DATA));
                if (result != 0) failure = new IOException("syncing %s failed with error %d".formatted(file, -result));
            }
            ended += (int) count;
        }
        if (failure != null) throw failure;
    }

    private long call(long number, long first, long second, long third, long fourth, long fifth) {
        try {
            return (long) systemCall.invokeExact(callState, number, first, second, third, fourth, fifth);
        } catch (Throwable e) {
            throw CLibrary.failedCall(e);
        }
    }

    /// Why the last call failed, as the number that `errno` had.
    private int errorNumber() {
        return callState.get(JAVA_INT, ERROR_NUMBER);
    }
}
