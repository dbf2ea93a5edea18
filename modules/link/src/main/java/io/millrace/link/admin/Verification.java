package io.millrace.link.admin;

import io.millrace.config.TopicPolicy;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.link.cluster.PartitionRequests;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.mirror.BatchIdentity;
import io.millrace.link.mirror.Fillers;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// One step of `link verify`: reads some batches of a partition on both sides, and compares their offsets,
/// producers and checksums. Each side's checksums are verified against its bytes.
final class Verification {

    private static final int READ_BYTES = 8 << 20;

    /// Of one step; further differences are only counted.
    private static final int MAX_DIFFERENCES = 20;

    private final LocalCluster cluster;
    private final SourceCluster source;
    private final MirroredTopic mirror;
    private final PartitionAddress here;
    private final boolean isCompacted;
    private final List<String> differences = new ArrayList<>();
    private int differenceCount;
    private long records;
    private long skipped;

    Verification(LocalCluster cluster, SourceCluster source, MirroredTopic mirror, int partition) {
        this.cluster = cluster;
        this.source = source;
        this.mirror = mirror;
        this.here = PartitionAddress.of(mirror.topic(), partition);
        this.isCompacted = TopicPolicy.of(cluster.topicValues(mirror.name())).isCompacted();
    }

    Task<LinkAnswer> step(long offset) {
        return PartitionRequests.range(cluster, here)
                .then(local -> source.metadata(List.of(mirror.origin().topic())).then(metadata -> {
                    var id = new PartitionId(mirror.id(), here.index());
                    var fork = cluster.image().links().partition(id).fork();
                    long end = fork == null ? local.end() : Math.min(fork.offset(), local.end());
                    var wanted = new OffsetRange(Math.min(Math.max(offset, local.first()), end), end);

                    var there = metadata.find(mirror.origin(), here.index()).orElse(null);
                    if (there == null) return wanted.first() == end ? answer(end, end) : missingAtSource(wanted);
                    return PartitionRequests.range(source, there).then(remote -> {
                        // only the source has the records before the start of the mirror
                        skipped +=
                                Math.max(0, Math.min(wanted.first(), remote.end()) - Math.max(offset, remote.first()));
                        return compare(there, wanted, remote);
                    });
                }));
    }

    private Task<LinkAnswer> compare(PartitionAddress there, OffsetRange wanted, OffsetRange remote) {
        long first = Math.clamp(remote.first(), wanted.first(), wanted.end());
        skipped += first - wanted.first();
        if (first == wanted.end()) return answer(first, first);
        if (first >= remote.end()) return missingAtSource(new OffsetRange(first, wanted.end()));
        var theirs = PartitionRequests.read(source, there, first, READ_BYTES);
        return PartitionRequests.read(cluster, here, first, READ_BYTES)
                .then(own -> theirs.then(other -> {
                    // retention has just deleted these records
                    if (own.isOutOfRange() || other.isOutOfRange()) return answer(first + 1, wanted.end());
                    if (own.batches().isEmpty() || other.batches().isEmpty())
                        return Task.failed("offset %d of %s cannot be read now: try again".formatted(first, here));
                    long commonEnd = Math.min(
                            own.batches().getLast().endOffset(),
                            other.batches().getLast().endOffset());
                    long next = Math.min(wanted.end(), commonEnd);
                    compareBatches(byOffset(own.batches(), next), byOffset(other.batches(), next));
                    return answer(Math.max(next, first + 1), wanted.end());
                }));
    }

    private static Map<Long, RecordBatch> byOffset(List<RecordBatch> batches, long end) {
        var byOffset = new TreeMap<Long, RecordBatch>();
        for (var batch : batches)
            if (batch.baseOffset() < end && !Fillers.isFiller(batch)) byOffset.put(batch.baseOffset(), batch);
        return byOffset;
    }

    private void compareBatches(Map<Long, RecordBatch> own, Map<Long, RecordBatch> other) {
        own.forEach((offset, batch) -> {
            var theirs = other.remove(offset);
            if (theirs == null) onMissing(batch, "at the source");
            else if (BatchIdentity.of(batch).contradicts(BatchIdentity.of(theirs)))
                addDifference(
                        batch, "have checksum %08x here and %08x at the source".formatted(batch.crc(), theirs.crc()));
            else if (batch.crc() == theirs.crc()) records += recordsOf(batch);
            else skipped += recordsOf(batch);
        });
        other.values().forEach(batch -> onMissing(batch, "here"));
    }

    private void onMissing(RecordBatch batch, String where) {
        if (isCompacted) skipped += recordsOf(batch);
        else addDifference(batch, "are missing " + where);
    }

    private static int recordsOf(RecordBatch batch) {
        return batch.isControl() ? 0 : batch.recordCount();
    }

    private void addDifference(RecordBatch batch, String what) {
        if (++differenceCount <= MAX_DIFFERENCES)
            differences.add("offsets %d to %d %s".formatted(batch.baseOffset(), batch.lastOffset(), what));
    }

    private Task<LinkAnswer> missingAtSource(OffsetRange offsets) {
        differences.add("offsets %d to %d are missing at the source".formatted(offsets.first(), offsets.end() - 1));
        return answer(offsets.end(), offsets.end());
    }

    private Task<LinkAnswer> answer(long next, long end) {
        if (differenceCount > MAX_DIFFERENCES)
            differences.add(
                    "%d further batches before offset %d differ".formatted(differenceCount - MAX_DIFFERENCES, next));
        return Task.of(new LinkAnswer.Verified(next, end, records, skipped, differences));
    }
}
