package io.millrace.tiering.restore;

import io.millrace.log.producer.LastDelivery;
import io.millrace.log.producer.TransactionPosition;
import io.millrace.model.Task;
import io.millrace.model.record.DelayProducers;
import io.millrace.model.record.RecordBatch;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.ChunkLocation;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.RemoteObject;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the last batches of a log in the store, a chunk at a time. Finds where the restored log ends, which
/// transactions have no marker there, and the last batch of delayed records.
final class TailScan {

    /// A transaction whose marker is not in the restored log.
    record Unmarked(long producerId, short epoch, long firstOffset, boolean isCommit) {}

    private final RestoredLog log;
    private final @Nullable TransactionPosition cut;
    private final Map<Long, Unmarked> unmarked = new LinkedHashMap<>();
    private long end;
    private long intactEnd;
    private boolean hasTransactions;
    private @Nullable LastDelivery delivery;

    /// @param cut to which the log goes back; null if it keeps all commits
    TailScan(RestoredLog log, @Nullable TransactionPosition cut) {
        this.log = log;
        this.cut = cut;
        this.end = log.remote().endOffset();
        this.intactEnd = end;
    }

    /// @param first no transaction without a marker begins before it
    Task<?> run(List<RemoteObject> objects, long first) {
        var chunks = Manifest.objectsFrom(objects, first).stream()
                .flatMap(object -> object.locations().stream())
                .filter(location -> location.chunk().endOffset() > first)
                .toList();
        return Task.forEach(
                chunks,
                () -> end == log.remote().endOffset(),
                location -> ConfirmedRead.find(() -> log.stored().chunk(location))
                        .onSuccess(found -> found.ifPresentOrElse(this::onChunk, () -> onMissing(location))));
    }

    /// Other records after the cut stay, up to the first batch of a transaction.
    private void onChunk(ChunkContent content) {
        var isAborted = content.isAborted();
        for (var batch : content.batches()) {
            if (DelayProducers.isDelayProducer(batch.producerId()))
                delivery = new LastDelivery(batch.producerId(), batch.lastSequence(), batch.endOffset());
            if (!batch.hasProducerId() || !(batch.isTransactional() || batch.isMarker())) continue;
            hasTransactions = true;
            if (cut != null && batch.baseOffset() >= cut.end()) {
                end = batch.baseOffset();
                return;
            }
            if (batch.isMarker()) unmarked.remove(batch.producerId());
            else if (batch.recordCount() > 0) onRecords(batch, isAborted.test(batch));
        }
    }

    /// Uploads stop at the last stable offset, so a transaction that its chunk does not list as aborted was committed.
    private void onRecords(RecordBatch batch, boolean isAborted) {
        long producer = batch.producerId();
        boolean isOpenAtCut = cut != null && cut.open().getOrDefault(producer, Long.MAX_VALUE) <= batch.baseOffset();
        if (isOpenAtCut && !isAborted) intactEnd = Math.min(intactEnd, batch.baseOffset());
        unmarked.merge(
                producer,
                new Unmarked(producer, batch.producerEpoch(), batch.baseOffset(), !isAborted && !isOpenAtCut),
                (earlier, later) -> earlier.isCommit() == later.isCommit() ? earlier : later);
    }

    private void onMissing(ChunkLocation location) {
        log.warn("transactions may be incomplete, because the offsets %d to %d are missing or corrupt"
                .formatted(location.firstOffset(), location.chunk().endOffset() - 1));
        if (cut != null && location.chunk().endOffset() > cut.end()) end = location.firstOffset();
    }

    boolean hasTransactions() {
        return hasTransactions;
    }

    /// One past the last batch that is kept.
    long end() {
        return end;
    }

    /// No committed record before this offset is given up.
    long intactEnd() {
        return Math.min(end, intactEnd);
    }

    /// In the order of their first offsets.
    List<Unmarked> unmarked() {
        return unmarked.values().stream()
                .sorted(Comparator.comparingLong(Unmarked::firstOffset))
                .toList();
    }

    /// Null if none was read.
    @Nullable
    LastDelivery delivery() {
        return delivery;
    }
}
