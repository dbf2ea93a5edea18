package io.millrace.client.read;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.Failure.MessageTooLarge;
import io.millrace.model.metrics.MemoryAccount;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The heap that one HTTP request has reserved for the page of messages that it is turning into its response. A small
/// batch can decompress to more than the heap, so [BatchMessages] reserves memory before it reads a record.
///
/// A request binds its budget to [#OF_REQUEST], since it reads through many layers that need not know of it. The
/// command line has no budget. Belongs to the thread of its request.
public final class ReadBudget {

    public static final ScopedValue<ReadBudget> OF_REQUEST = ScopedValue.newInstance();

    /// Larger messages are decoded one at a time, since their trees take many times their size.
    public static final long MAX_DECODED_TOGETHER_BYTES =
            Math.max(2 << 20, Runtime.getRuntime().maxMemory() / 128);

    /// What a request does with the bytes of a large message.
    public enum Use {
        /// It is done with them before it reads on.
        PASS_ON(1),
        /// It keeps them while it reads further messages.
        COLLECT(2),
        /// It may also put them into a new batch.
        REWRITE(3);

        private final int copies;

        Use(int copies) {
            this.copies = copies;
        }
    }

    /// A page up to this size needs no reservation, so large messages do not hold up the readers of small messages.
    static final long UNRESERVED_BYTES = 2 << 20;

    /// For how long the first message of a page waits for memory; then its request is refused.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Further messages that are skipped are not listed.
    private static final int MAX_LISTED = 100;

    /// The memory that all requests of a node share. Any thread may use it.
    public static final class Pool {

        /// This part of the pool is available even if partitions and the state of clients fill the heap.
        private static final int GUARANTEED_DIVISOR = 8;

        private final MemoryAccount heap;
        private final Semaphore freeKib;
        private final long maxBytes;

        public Pool(long maxBytes, MemoryAccount heap) {
            int kib = (int) Math.min(Integer.MAX_VALUE, maxBytes >> 10);
            this.heap = heap;
            this.freeKib = new Semaphore(kib, true);
            this.maxBytes = (long) kib << 10;
        }

        /// Gives back what was just reserved, and returns false, if the heap does not have all that is reserved.
        private boolean confirm(int kib) {
            long reservedBytes = maxBytes - ((long) freeKib.availablePermits() << 10);
            if (reservedBytes <= maxBytes / GUARANTEED_DIVISOR || !heap.isFullWith(reservedBytes)) return true;
            freeKib.release(kib);
            return false;
        }

        public ReadBudget newBudget() {
            return new ReadBudget(this);
        }
    }

    /// Null without a limit.
    private final @Nullable Pool pool;

    private final Set<MessageTooLarge> skipped = new LinkedHashSet<>();
    private Use use = Use.REWRITE;
    private boolean decodes;
    private boolean skipsTooLarge;
    private long usedBytes;
    private int reservedKib;

    private ReadBudget(@Nullable Pool pool) {
        this.pool = pool;
    }

    /// The budget of the request on this thread; without a request, a budget without a limit.
    public static ReadBudget current() {
        return OF_REQUEST.isBound() ? OF_REQUEST.get() : unlimited();
    }

    public static ReadBudget unlimited() {
        return new ReadBudget(null);
    }

    /// Lets a request that needs fewer copies than [Use#REWRITE] read larger messages.
    public void expect(Use expected) {
        use = expected;
    }

    /// Announces that the request decodes its messages.
    public void expectDecoding() {
        decodes = true;
    }

    int largeCopies() {
        return use.copies;
    }

    /// The least to reserve for a message of this size. Only one request can have most of the pool.
    long decodingBytes(long messageBytes) {
        return pool != null && decodes && messageBytes > MAX_DECODED_TOGETHER_BYTES ? pool.maxBytes / 4 * 3 : 0;
    }

    /// What this request must reserve to respond with a message that it has collected.
    public long costOf(StoredMessage message) {
        return Math.max(MessageCost.of(message), decodingBytes(message.sizeBytes()));
    }

    /// Whether a page can ever take so much.
    boolean allows(long bytes) {
        return pool == null || bytes <= pool.maxBytes + UNRESERVED_BYTES;
    }

    long usedBytes() {
        return usedBytes;
    }

    /// Lets the page take `bytes` in all, unless other requests have that memory or wait for it. Never waits.
    boolean tryUse(long bytes) {
        int missingKib = kibFor(bytes) - reservedKib;
        if (pool != null && missingKib > 0) {
            if (pool.freeKib.hasQueuedThreads() || !pool.freeKib.tryAcquire(missingKib)) return false;
            if (!pool.confirm(missingKib)) return false;
            reservedKib += missingKib;
        }
        usedBytes = bytes;
        return true;
    }

    /// Gives up the page, and waits until the next page can take `bytes`. The caller must keep no large objects
    /// meanwhile. A request that waits has no reservation, so requests cannot block each other.
    ///
    /// @param bytes more than the pool has count as all of it
    /// @throws ClientException if other requests keep the memory
    public void await(long bytes) throws ClientException, InterruptedException {
        int kib = kibFor(bytes);
        usedBytes = 0;
        if (pool == null || kib <= reservedKib) return;
        release();
        if (!pool.freeKib.tryAcquire(kib, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS) || !pool.confirm(kib))
            throw new ClientException(new Failure.NoMemory());
        reservedKib = kib;
    }

    private int kibFor(long bytes) {
        return pool == null ? 0 : (int) Math.ceilDiv(Math.clamp(bytes - UNRESERVED_BYTES, 0, pool.maxBytes), 1024);
    }

    /// Lets the readers of this request go on after messages that are too large, instead of refusing the request.
    public void skipTooLarge() {
        skipsTooLarge = true;
    }

    /// Whether a reader may go on after this message.
    public boolean skips(MessageTooLarge message) {
        if (skipsTooLarge && skipped.size() < MAX_LISTED) skipped.add(message);
        return skipsTooLarge;
    }

    /// The messages that were skipped since the last call.
    public List<MessageTooLarge> takeSkipped() {
        var taken = List.copyOf(skipped);
        skipped.clear();
        return taken;
    }

    /// Frees the memory of the page. The next page may follow.
    public void release() {
        releaseAllBut(0);
    }

    /// The same, except for memory that stays in use.
    public void releaseAllBut(long keptBytes) {
        int keptKib = Math.min(reservedKib, kibFor(keptBytes));
        if (pool != null && reservedKib > keptKib) pool.freeKib.release(reservedKib - keptKib);
        reservedKib = keptKib;
        usedBytes = keptBytes;
    }
}
