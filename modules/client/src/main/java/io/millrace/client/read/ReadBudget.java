package io.millrace.client.read;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.Failure.MessageTooLarge;
import io.millrace.client.read.WorkMemory.Result;
import io.millrace.model.metrics.MemoryAccount;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The heap that one HTTP request has reserved for the page of messages that it is turning into its response. A small
/// batch can decompress to more than the heap, so [BatchMessages] reserves memory before it reads a record.
///
/// A request binds its budget to [#OF_REQUEST], since it reads through many layers that need not know of it. The
/// command line has no budget. Belongs to the thread of its request.
public final class ReadBudget implements AutoCloseable {

    public static final ScopedValue<ReadBudget> OF_REQUEST = ScopedValue.newInstance();

    /// Larger messages have a page of their own if they are decoded, since their trees take many times their size.
    private static final long MAX_DECODED_TOGETHER_BYTES = 2 << 20;

    /// So many times its size is reserved before such a message is read, so that its reader waits without memory.
    private static final int DECODING_COPIES = 16;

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

    /// For the response to a fetch, which has at least one whole batch.
    private static final long FETCH_BYTES = 8 << 20;

    /// The memory of a page is reserved in these steps.
    private static final long STEP_BYTES = 32 << 10;

    /// A page can have a quarter of the heap, and this much more. That does not depend on the state of the node,
    /// since readers may skip a message that is too large.
    private static final long EXTRA_PAGE_BYTES = 2 << 20;

    /// Further messages that are skipped are not listed.
    private static final int MAX_LISTED = 100;

    private final MemoryAccount account;
    private final WorkMemory memory;

    private final Set<MessageTooLarge> skipped = new LinkedHashSet<>();
    private Use use = Use.REWRITE;
    private boolean decodes;
    private boolean skipsTooLarge;

    /// For the page, and the texts that were decoded from it.
    private long usedBytes;

    /// For messages of earlier pages.
    private long keptBytes;

    /// What stays reserved until the page is released, even if less is in use.
    private long awaitedBytes;

    public ReadBudget(MemoryAccount account) {
        this.account = account;
        this.memory = new WorkMemory(account);
    }

    /// The budget of the request on this thread; without a request, a budget without a limit.
    public static ReadBudget current() {
        return OF_REQUEST.isBound() ? OF_REQUEST.get() : unlimited();
    }

    public static ReadBudget unlimited() {
        return new ReadBudget(MemoryAccount.UNLIMITED);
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

    /// The least to reserve for a message of this size.
    long decodingBytes(long messageBytes) {
        return decodes && messageBytes > Math.max(MAX_DECODED_TOGETHER_BYTES, account.heapBytes() / 128)
                ? Math.min(DECODING_COPIES * messageBytes, account.maxReservationBytes())
                : 0;
    }

    /// What this request must reserve to respond with a message that it has collected.
    public long costOf(StoredMessage message) {
        return Math.max(MessageCost.of(message), decodingBytes(message.sizeBytes()));
    }

    /// Whether a page can ever take so much.
    boolean allows(long bytes) {
        return account.heapBytes() == 0 || bytes <= account.heapBytes() / 4 + EXTRA_PAGE_BYTES;
    }

    long usedBytes() {
        return usedBytes;
    }

    /// Lets the page take `bytes` in all, unless other requests have that memory. Never waits.
    ///
    /// @param decodingBytes the least to reserve
    boolean tryUse(long bytes, long decodingBytes) {
        long totalBytes = Math.ceilDiv(keptBytes + bytes, STEP_BYTES) * STEP_BYTES;
        if (memory.tryReserve(Math.max(totalBytes, decodingBytes)) != Result.RESERVED) return false;
        usedBytes = bytes;
        awaitedBytes = Math.max(awaitedBytes, decodingBytes);
        return true;
    }

    /// Gives up the page, and waits until the next page can take `bytes`. The caller must keep no large objects
    /// meanwhile, apart from those that it has [announced][#keep].
    ///
    /// @param bytes more than the largest reservation count as that
    /// @throws ClientException if other requests keep the memory
    public void await(long bytes) throws ClientException {
        usedBytes = 0;
        long totalBytes = Math.min(keptBytes + bytes + STEP_BYTES, account.maxReservationBytes());
        if (memory.tryReserve(totalBytes) != Result.RESERVED) {
            release();
            require(memory.await(totalBytes));
        }
        awaitedBytes = totalBytes;
    }

    /// Waits until there is memory for the response to a fetch. Call [#endFetch] when that response is garbage.
    void beginFetch() throws ClientException {
        require(memory.await(keptBytes + usedBytes + Math.min(FETCH_BYTES, account.maxReservationBytes() / 4)));
    }

    void endFetch() {
        memory.shrinkTo(Math.max(awaitedBytes, keptBytes + usedBytes));
    }

    private static void require(Result result) throws ClientException {
        if (result != Result.RESERVED) throw new ClientException(new Failure.NoMemory());
    }

    /// Reserves `bytes` beside the page, until [#endDecoding].
    public Result reserveForDecoding(long bytes) {
        return memory.reserve(keptBytes + usedBytes + bytes);
    }

    /// @param textBytes what the result of the decoding adds to the page
    public void endDecoding(long textBytes) {
        usedBytes += textBytes;
        memory.resize(Math.max(awaitedBytes, keptBytes + usedBytes));
    }

    /// Announces that the request keeps so many bytes of its earlier pages.
    public void keep(long bytes) {
        keptBytes = bytes;
    }

    /// Whether the request has a page, or a part of an earlier page.
    public boolean hasMessages() {
        return keptBytes + usedBytes + awaitedBytes > 0;
    }

    /// Further memory from the same account, which the caller releases.
    public WorkMemory newMemory() {
        return new WorkMemory(account);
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
        usedBytes = 0;
        awaitedBytes = 0;
        memory.resize(keptBytes);
    }

    /// Frees all memory, except for `bytes` that stay in use.
    public void releaseAllBut(long bytes) {
        keptBytes = 0;
        awaitedBytes = 0;
        usedBytes = bytes;
        memory.resize(bytes);
    }

    @Override
    public void close() {
        releaseAllBut(0);
    }
}
