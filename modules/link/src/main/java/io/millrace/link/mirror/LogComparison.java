package io.millrace.link.mirror;

import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.log.EpochEnd;
import io.millrace.metadata.history.GuessedHistory;
import io.millrace.model.Task;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds out whether the log of the source continues the log of a mirror. Runs before the first fetch from a
/// leader, and after every failure.
///
/// Leader epochs show an unclean election. The last batch also shows what they do not: a topic without an id that
/// was created again, or a broker that lost records in a power cut.
final class LogComparison {

    sealed interface Verdict {

        /// The source goes on where the mirror ends.
        record Continues() implements Verdict {}

        /// The first record of the source is after the end of the mirror.
        record StartsAt(long offset) implements Verdict {}

        /// @param offset the logs differ from here on at the latest; -1 if that is unknown
        record Diverged(long offset, String reason) implements Verdict {}
    }

    private static final Verdict CONTINUES = new Verdict.Continues();

    private final SourceCluster source;
    private final PartitionAddress address;
    private final LedMirror mirror;
    private final @Nullable BatchIdentity last;
    private final long end;
    private final int lastEpoch;

    /// @param last the last batch of the mirror; null if it is deleted or a filler
    LogComparison(SourceCluster source, PartitionAddress address, LedMirror mirror, @Nullable BatchIdentity last) {
        this.source = source;
        this.address = address;
        this.mirror = mirror;
        this.last = last;
        this.end = mirror.partition().logEndOffset();
        var remote = mirror.partition().tiers().remote().objects();
        this.lastEpoch = Math.max(mirror.log().lastEpoch(), remote == null ? -1 : remote.lastEpoch());
    }

    Task<Verdict> run() {
        if (address.hasTopicId() && address.leaderEpoch() >= 0 && address.leaderEpoch() < lastEpoch)
            return Task.failed("the source names a former leader of " + address);
        var own = last;
        if (own == null) return compareOffsets(false);
        return PartitionRequests.readBefore(source, address, end).then(read -> {
            if (read.batches().isEmpty() || read.batches().getFirst().baseOffset() >= end) return compareOffsets(false);
            var theirs = read.batches().getFirst();
            boolean isOther = own.contradicts(BatchIdentity.of(theirs));
            return !isOther && theirs.partitionLeaderEpoch() == lastEpoch
                    ? Task.of(CONTINUES)
                    : compareOffsets(isOther);
        });
    }

    /// The log start only advances. So if it is not after an offset that was out of range, the log ends before it.
    private Task<Verdict> compareOffsets(boolean hasOtherBatch) {
        return PartitionRequests.isOutOfRange(source, address, end)
                .then(isOutOfRange -> endOfLastEpoch()
                        .then(epochEnd -> PartitionRequests.offset(source, address, PartitionRequests.EARLIEST)
                                .then(start -> widen(judge(start, epochEnd, isOutOfRange, hasOtherBatch), start))));
    }

    /// The epoch of a filler says nothing about the source.
    private Task<EpochEnd> endOfLastEpoch() {
        var tiers = mirror.partition().tiers();
        boolean endsInStore = tiers.remote().hasRecords() && tiers.localStartOffset() >= end;
        boolean isOfSource = (last != null || (endsInStore && mayBeRestored())) ? lastEpoch >= 0 : lastEpoch > 0;
        return isOfSource ? PartitionRequests.endOfEpoch(source, address, lastEpoch) : Task.of(EpochEnd.UNKNOWN);
    }

    /// A restored source may lack more than its epochs show. It may have aborted transactions that are committed
    /// here, and the logs may part among the records that it has deleted since.
    ///
    /// @param start the log start of the source
    private Task<Verdict> widen(Verdict verdict, long start) {
        if (!mayBeRestored() || !(verdict instanceof Verdict.Diverged(long offset, var reason)))
            return Task.of(verdict);
        long ownStart = Math.min(offset, mirror.partition().logStartOffset());
        return (offset <= start ? Task.of(ownStart) : PartitionRequests.startOfAborted(source, address, offset))
                .map(first -> new Verdict.Diverged(Math.max(first, ownStart), reason));
    }

    private boolean mayBeRestored() {
        return GuessedHistory.mayBeRestoredSource(lastEpoch, address.leaderEpoch());
    }

    private Verdict judge(long start, EpochEnd epochEnd, boolean isOutOfRange, boolean hasOtherBatch) {
        if (start > end) return new Verdict.StartsAt(start);
        if (start == end) return CONTINUES;
        if (epochEnd.endOffset() >= 0 && (epochEnd.endOffset() < end || epochEnd.epoch() < lastEpoch)) {
            long ownEnd = mirror.partition()
                    .offsetSearch()
                    .epochs()
                    .endOffsetFor(epochEnd.epoch(), end)
                    .endOffset();
            long common = Math.min(epochEnd.endOffset(), ownEnd);
            return new Verdict.Diverged(
                    common,
                    "the source has lost offsets %d to %d, which were copied".formatted(Math.max(common, 0), end - 1));
        }
        if (isOutOfRange)
            return new Verdict.Diverged(
                    -1, "the log of the source ends before offset %d, up to which it was copied".formatted(end));
        return hasOtherBatch
                ? new Verdict.Diverged(
                        -1, "the source has another record at offset %d than was copied".formatted(end - 1))
                : CONTINUES;
    }

    /// Where a new mirror begins that is to have the records from `startMs` on. The time is looked up again, because a
    /// topic without an id may have been created again.
    ///
    /// @param limit the mirror begins there at the latest, unless the source has deleted that offset
    Task<Verdict> findStart(long startMs, long limit) {
        return PartitionRequests.offsetsSince(source, List.of(address), startMs)
                .then(found -> PartitionRequests.offset(source, address, PartitionRequests.EARLIEST)
                        .map(earliest -> {
                            long start = Math.max(earliest, Math.min(limit, found.getOrDefault(address.name(), 0L)));
                            return start > end ? new Verdict.StartsAt(start) : CONTINUES;
                        }));
    }
}
