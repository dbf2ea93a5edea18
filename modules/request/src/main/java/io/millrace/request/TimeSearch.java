package io.millrace.request;

import io.millrace.log.read.TimeLookup;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.RecordReader;
import io.millrace.replica.Partition;
import io.millrace.replica.RemoteReader;
import io.millrace.replica.Shard;
import io.millrace.replica.read.TimeResult;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One search for a record by its timestamp: first in the object store, then in the local log. Runs on the loop of
/// the partition; file threads read.
///
/// Local segments may be deleted during the search. Their records are in the store then, and are searched there.
public final class TimeSearch {

    private static final Logger LOG = LoggerFactory.getLogger(TimeSearch.class);
    private static final long RETRY_DELAY_NS = 10_000_000;

    private final Shard owner;
    private final Partition partition;
    private final ColdReads coldReads;
    private final RecordReader reader;
    private final long endOffset;

    /// @param endOffset only records before it count; they are committed
    public TimeSearch(Shard owner, Partition partition, ColdReads coldReads, RecordReader reader, long endOffset) {
        this.owner = owner;
        this.partition = partition;
        this.coldReads = coldReads;
        this.reader = reader;
        this.endOffset = endOffset;
    }

    /// The first record whose timestamp is `timestampMs` or later.
    public Promise<TimeResult> firstAtOrAfter(long timestampMs) {
        return search(Math.min(timestampMs, RemoteReader.MAX_TIMESTAMP - 1), partition.logStartOffset());
    }

    /// The first record with the greatest timestamp.
    public Promise<TimeResult> maxTimestamp() {
        return search(RemoteReader.MAX_TIMESTAMP, partition.logStartOffset());
    }

    private Promise<TimeResult> search(long timestampMs, long from) {
        if (partition.isOffline()) return Promise.completed(TimeResult.UNAVAILABLE);
        var remote = remoteOffsets(from);
        if (remote.isEmpty()) return searchLocally(timestampMs, from);
        return partition
                .tiers()
                .findByTime(timestampMs, remote.get())
                .flatMap(earlier -> goOn(earlier, timestampMs, remote.get().end()));
    }

    /// Searches from `from` on, unless the result for the earlier offsets is final.
    private Promise<TimeResult> goOn(TimeResult earlier, long timestampMs, long from) {
        boolean isFinal = from >= endOffset
                || earlier instanceof TimeResult.Failed
                || (earlier instanceof TimeResult.Found && timestampMs != RemoteReader.MAX_TIMESTAMP);
        return isFinal ? Promise.completed(earlier) : search(timestampMs, from).map(later -> better(earlier, later));
    }

    /// The offsets from `from` on that only the store has.
    private Optional<OffsetRange> remoteOffsets(long from) {
        long first = Math.max(from, partition.logStartOffset());
        long end = Math.min(endOffset, partition.tiers().localStartOffset());
        return first < end ? Optional.of(new OffsetRange(first, end)) : Optional.empty();
    }

    private static TimeResult better(TimeResult earlier, TimeResult later) {
        if (later instanceof TimeResult.None) return earlier;
        boolean isEarlierNewer = earlier instanceof TimeResult.Found(var first)
                && later instanceof TimeResult.Found(var second)
                && first.timestampMs() >= second.timestampMs();
        return isEarlierNewer ? earlier : later;
    }

    private Promise<TimeResult> searchLocally(long timestampMs, long from) {
        var lookup = partition.offsetSearch().byTime(timestampMs, from, endOffset, reader);
        return coldReads
                .run(owner, () -> run(lookup), TimeResult.UNAVAILABLE)
                .map(running -> running.flatMap(result -> remoteOffsets(from).isEmpty()
                        ? goOn(result, timestampMs, lookup.searchedEnd())
                        : search(timestampMs, from)))
                .orElseGet(() -> searchLater(timestampMs, from));
    }

    /// The file threads are busy.
    private Promise<TimeResult> searchLater(long timestampMs, long from) {
        var later = new Promise<TimeResult>();
        owner.loop().schedule(RETRY_DELAY_NS, () -> search(timestampMs, from).thenAccept(later::complete));
        return later;
    }

    /// Runs on a file thread.
    private TimeResult run(TimeLookup lookup) {
        try {
            return lookup.find().<TimeResult>map(TimeResult.Found::new).orElse(TimeResult.NONE);
        } catch (IOException | RecordReader.MalformedRecords e) {
            LOG.warn("partition {}: a search by timestamp failed", partition, e);
            return TimeResult.UNAVAILABLE;
        }
    }
}
