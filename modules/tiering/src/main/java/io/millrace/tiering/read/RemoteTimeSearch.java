package io.millrace.tiering.read;

import io.millrace.log.read.TimeLookup;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Task;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.RemoteReader;
import io.millrace.replica.read.TimeResult;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.ChunkLocation;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One search by timestamp among the objects of a partition. The manifest has the greatest timestamp of each page
/// and chunk, so most searches download a single chunk.
///
/// Candidates are examined best first, and replaced by what they contain. When a record is the best candidate,
/// nothing can beat it.
final class RemoteTimeSearch {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteTimeSearch.class);

    /// @param firstOffset    no record in it comes earlier
    /// @param maxTimestampMs no record in it is newer
    private record Candidate(long firstOffset, long maxTimestampMs, Content content) {}

    private sealed interface Content {
        record OfPage(Page page) implements Content {}

        record OfChunk(ChunkLocation location) implements Content {}

        record OfRecord(TimeLookup.Result record) implements Content {}
    }

    private final PartitionId partition;
    private final boolean wantsNewest;
    private final long minTimestampMs;
    private final OffsetRange offsets;
    private final Manifests manifests;
    private final Downloads downloads;
    private final RecordReader reader;
    private final Comparator<Candidate> order;
    private final PriorityQueue<Candidate> candidates;

    /// @param timestampMs see [RemoteReader#findByTime]
    RemoteTimeSearch(
            PartitionId partition,
            long timestampMs,
            OffsetRange offsets,
            Manifests manifests,
            Downloads downloads,
            RecordReader reader) {
        this.partition = partition;
        this.wantsNewest = timestampMs == RemoteReader.MAX_TIMESTAMP;
        this.minTimestampMs = wantsNewest ? 0 : timestampMs;
        this.offsets = offsets;
        this.manifests = manifests;
        this.downloads = downloads;
        this.reader = reader;
        var byOffset = Comparator.comparingLong(Candidate::firstOffset);
        this.order = wantsNewest
                ? Comparator.comparingLong(Candidate::maxTimestampMs).reversed().thenComparing(byOffset)
                : byOffset;
        this.candidates = new PriorityQueue<>(order);
    }

    /// @param isWanted whether anybody still waits for the result
    Promise<TimeResult> run(ObjectRef ref, BooleanSupplier isWanted) {
        return manifests
                .load(partition, ref)
                .then(manifest -> {
                    for (var page : manifest.pages())
                        add(page.totals().offsets(), page.totals().maxTimestampMs(), new Content.OfPage(page));
                    return Task.whileTrue(
                            () -> isWanted.getAsBoolean() && !isFinished(), () -> examine(candidates.remove()));
                })
                .onFailure(
                        failure -> LOG.debug("a search by timestamp in the object store failed: {}", failure.message()))
                .map(_ -> result())
                .orElse(_ -> TimeResult.UNAVAILABLE);
    }

    private boolean isFinished() {
        return candidates.isEmpty() || candidates.element().content() instanceof Content.OfRecord;
    }

    private TimeResult result() {
        if (candidates.isEmpty()) return TimeResult.NONE;
        return candidates.element().content() instanceof Content.OfRecord(var record)
                ? new TimeResult.Found(record)
                : TimeResult.UNAVAILABLE;
    }

    private void add(OffsetRange range, long maxTimestampMs, Content content) {
        if (range.end() > offsets.first() && range.first() < offsets.end() && maxTimestampMs >= minTimestampMs)
            candidates.add(new Candidate(range.first(), maxTimestampMs, content));
    }

    private Task<?> examine(Candidate candidate) {
        return switch (candidate.content()) {
            case Content.OfPage(var page) -> manifests.load(partition, page).map(this::addChunks);
            case Content.OfChunk(var location) ->
                downloads
                        .download(partition, location, this::findBest)
                        .onSuccess(best -> best.ifPresent(candidates::add));
            case Content.OfRecord _ -> throw new IllegalStateException("the search has finished");
        };
    }

    private boolean addChunks(List<RemoteObject> objects) {
        for (var object : objects) {
            for (var location : object.locations())
                add(
                        new OffsetRange(location.firstOffset(), location.chunk().endOffset()),
                        location.chunk().maxTimestampMs(),
                        new Content.OfChunk(location));
        }
        return true;
    }

    /// Runs on a file thread. Decodes only the batches that can have a better record.
    private Optional<Candidate> findBest(ChunkContent content) throws MalformedRecords {
        var best = new PriorityQueue<>(order);
        for (var batch : content.batches()) {
            boolean isInRange = batch.endOffset() > offsets.first() && batch.baseOffset() < offsets.end();
            boolean mayBeBetter = best.isEmpty()
                    || (wantsNewest && batch.maxTimestampMs() > best.element().maxTimestampMs());
            if (!isInRange || !mayBeBetter || batch.maxTimestampMs() < minTimestampMs) continue;
            reader.readTimestamps(batch, record -> {
                if (!offsets.contains(record.offset()) || record.timestampMs() < minTimestampMs) return;
                var found = new TimeLookup.Result(record.offset(), record.timestampMs(), batch.partitionLeaderEpoch());
                var candidate = new Candidate(record.offset(), record.timestampMs(), new Content.OfRecord(found));
                if (!best.isEmpty() && order.compare(best.element(), candidate) <= 0) return;
                best.clear();
                best.add(candidate);
            });
        }
        return Optional.ofNullable(best.peek());
    }
}
