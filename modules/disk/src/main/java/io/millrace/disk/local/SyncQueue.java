package io.millrace.disk.local;

import io.millrace.disk.local.SystemCalls.Call;
import io.millrace.model.system.LinuxFeature;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A queue in which Linux runs syncs on threads of its own (`io_submit`). For one thread at a time.
final class SyncQueue {

    /// How many syncs it takes at the same time.
    static final int CAPACITY = 64;

    static final int NO_EVENT = -1;

    /// For directories: a file system need not count their entries as data.
    static final short FSYNC = 2;

    static final short FDATASYNC = 3;

    private static final Logger LOG = LoggerFactory.getLogger(SyncQueue.class);

    /// Queues that nobody uses. There are never more than there were users at the same time.
    private static final ConcurrentLinkedQueue<SyncQueue> IDLE = new ConcurrentLinkedQueue<>();

    /// Whether the system never permits this: it is not asked again. Shared by all threads.
    private static volatile boolean isRefused = !LinuxFeature.IO_SUBMIT.isEnabled();

    // `struct iocb` and `struct io_event`
    private static final int REQUEST_BYTES = 64;
    private static final int REQUEST_DATA = 0;
    private static final int REQUEST_OPERATION = 16;
    private static final int REQUEST_DESCRIPTOR = 20;
    private static final int REQUEST_FLAGS = 56;
    private static final int REQUEST_EVENT = 60;

    private static final int SIGNAL_EVENT = 1;
    private static final int EVENT_BYTES = 32;
    private static final int EVENT_DATA = 0;
    private static final int EVENT_RESULT = 16;

    // where the arrays begin in `memory`, after that of the requests
    private static final int POINTERS = CAPACITY * REQUEST_BYTES;
    private static final int EVENTS = POINTERS + CAPACITY * Long.BYTES;
    private static final int ZERO_TIMEOUT = EVENTS + CAPACITY * EVENT_BYTES;

    private final ByteBuffer memory =
            ByteBuffer.allocateDirect(ZERO_TIMEOUT + 2 * Long.BYTES).order(ByteOrder.nativeOrder());
    private final long address = MemorySegment.ofBuffer(memory).address();
    private final int[] errors = new int[CAPACITY];
    private long context;
    private int running;

    private SyncQueue() {}

    /// Null if the system has no queue to give.
    static @Nullable SyncQueue acquire() {
        var idle = IDLE.poll();
        if (idle != null || isRefused || !SystemCalls.link()) return idle;
        var queue = new SyncQueue();
        long error = -SystemCalls.call(Call.IO_SETUP, CAPACITY, queue.address + POINTERS, 0, 0, 0);
        queue.context = queue.memory.getLong(POINTERS);
        if (error == 0) return queue;
        LOG.debug("io_setup failed with error {}; threads of this process sync the files", error);
        LinuxFeature.IO_SUBMIT.reportMissing(LOG::info);
        if (error == SystemCalls.NOT_PERMITTED || error == SystemCalls.NOT_IMPLEMENTED) isRefused = true;
        return null;
    }

    /// Only when all syncs have ended.
    void release() {
        assert running == 0 : running + " syncs have not ended";
        IDLE.add(this);
    }

    /// Starts to sync the first `count` files. Returns how many the kernel has accepted, in their order.
    ///
    /// @param event an `eventfd` that is signalled at the end of each sync, or [#NO_EVENT]
    int submit(short operation, int[] descriptors, int count, int event) {
        for (int i = 0; i < count; i++) {
            int request = REQUEST_BYTES * i;
            memory.putLong(request + REQUEST_DATA, i)
                    .putShort(request + REQUEST_OPERATION, operation)
                    .putInt(request + REQUEST_DESCRIPTOR, descriptors[i])
                    .putInt(request + REQUEST_FLAGS, event == NO_EVENT ? 0 : SIGNAL_EVENT)
                    .putInt(request + REQUEST_EVENT, event)
                    .putLong(POINTERS + Long.BYTES * i, address + request);
        }
        while (running < count) {
            long from = address + POINTERS + (long) Long.BYTES * running;
            long accepted = SystemCalls.call(Call.IO_SUBMIT, context, count - running, from, 0, 0);
            if (accepted <= 0) {
                LOG.debug("io_submit failed with error {}", -accepted);
                break;
            }
            running += (int) accepted;
        }
        return running;
    }

    /// Whether [#awaitAll] would return or throw at once.
    boolean hasEnded() {
        long error = collect(0, address + ZERO_TIMEOUT);
        return error != 0 || running == 0;
    }

    /// Waits until all syncs have ended, with or without an [#error].
    void awaitAll() throws IOException {
        while (running > 0) {
            long error = collect(running, 0);
            if (error != 0) throw new IOException("io_getevents failed with error " + error);
        }
    }

    /// Takes the results of syncs that have ended. Returns the error number if that failed, else 0.
    private long collect(int minCount, long timeoutAddress) {
        long count = SystemCalls.call(Call.IO_GETEVENTS, context, minCount, running, address + EVENTS, timeoutAddress);
        if (count < 0) return count == -SystemCalls.INTERRUPTED ? 0 : -count;
        for (int i = 0; i < count; i++) {
            int event = EVENTS + EVENT_BYTES * i;
            errors[(int) memory.getLong(event + EVENT_DATA)] = (int) -memory.getLong(event + EVENT_RESULT);
        }
        running -= (int) count;
        return 0;
    }

    /// The error number of the sync with this index in the last [#submit]; 0 if it succeeded.
    int error(int index) {
        return errors[index];
    }
}
