package io.millrace.client.share;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.read.WorkMemory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The messages that one request has locked. They are decompressed page by page, since all of them together may be
/// far larger than their batches. It must be closed. One thread at a time may use it.
public final class LeasedMessages implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LeasedMessages.class);

    /// A page ends with the message that reaches this size.
    private static final int PAGE_BYTES = 256 << 10;

    private final LeaseRequests requests;

    /// For the batches. Their pages are in the [ReadBudget].
    private final WorkMemory memory = ReadBudget.current().newMemory();

    private final Uuid lease = Uuid.randomUuid();
    private final List<AcquiredBatches> partitions = new ArrayList<>();

    /// The index of the partition that is being read.
    private int current;

    /// Read ahead by [#hasNext].
    private @Nullable LeasedMessage next;

    private int count;
    private long batchBytes;
    private int lockMs;
    private boolean isDelivered;

    LeasedMessages(LeaseRequests requests) {
        this.requests = requests;
    }

    /// Whether there is another page.
    public boolean hasNext() throws ClientException, InterruptedException {
        while (next == null && current < partitions.size()) {
            next = partitions.get(current).next();
            if (next == null) current++;
        }
        return next != null;
    }

    /// The next messages; empty after the last page.
    public List<LeasedMessage> nextPage() throws ClientException, InterruptedException {
        var page = new ArrayList<LeasedMessage>();
        long pageBytes = 0;
        while (pageBytes < PAGE_BYTES && hasNext()) {
            var leased = Objects.requireNonNull(next);
            next = null;
            page.add(leased);
            pageBytes += leased.message().sizeBytes();
        }
        memory.shrinkTo(batchBytes);
        return page;
    }

    /// The caller is done with the last page, so its memory is free for other requests.
    public void releasePage() {
        long keptBytes = current < partitions.size() ? partitions.get(current).bufferBytes() : 0;
        ReadBudget.current().releaseAllBut(keptBytes);
    }

    /// Of all locked offsets, whether their pages are read or not.
    public List<Receipt> receipts() {
        return partitions.stream()
                .flatMap(partition -> partition.receipts().stream())
                .toList();
    }

    /// For how long the leaders have locked the messages.
    public int lockMs() {
        return lockMs;
    }

    /// The worker has got all pages. Without this, [#close] releases the messages.
    public void onDelivered() {
        isDelivered = true;
    }

    @Override
    public void close() {
        var gaps = new HashSet<Receipt>();
        var lost = new ArrayList<Receipt>();
        var tooLarge = new HashSet<Receipt>();
        for (var partition : partitions) {
            partition.close();
            gaps.addAll(partition.gaps());
            if (!isDelivered) lost.addAll(partition.receipts());
            tooLarge.addAll(partition.tooLarge());
        }
        partitions.clear();
        memory.close();
        lost.removeAll(gaps);
        lost.removeAll(tooLarge);
        acknowledge(gaps, new Acknowledgement.Gap());
        acknowledge(lost, new Acknowledgement.Release(0, ""));
        // the delay gives a worker with a Kafka client a chance to get them before they are dead letters
        acknowledge(tooLarge, new Acknowledgement.Release(lockMs, "too large for a worker over HTTP"));
    }

    /// If this fails, the locks run out, and the records are delivered again.
    private void acknowledge(Collection<Receipt> receipts, Acknowledgement what) {
        if (receipts.isEmpty()) return;
        try {
            var failures = new Acknowledger(requests, what).acknowledge(receipts);
            if (!failures.isEmpty()) LOG.debug("group {}: {} failed for {}", requests.group(), what, failures);
        } catch (ClientException e) {
            LOG.debug("group {}: {} failed", requests.group(), what, e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    Uuid lease() {
        return lease;
    }

    /// Waits until there is memory for fetches of this size.
    void reserve(int bytes) throws ClientException {
        if (memory.await(bytes) != WorkMemory.Result.RESERVED) throw new ClientException(new Failure.NoMemory());
    }

    void add(AcquiredBatches partition, int lockedForMs) {
        lockMs = partitions.isEmpty() ? lockedForMs : Math.min(lockMs, lockedForMs);
        partitions.add(partition);
        count += partition.count();
        batchBytes += partition.sizeBytes();
        memory.growTo(batchBytes);
    }

    /// The number of locked offsets.
    int count() {
        return count;
    }

    long batchBytes() {
        return batchBytes;
    }
}
