package io.millrace.sim.link;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MirrorPartition.Stop;
import io.millrace.model.PartitionId;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.CompactedBatches;
import io.millrace.sim.link.LinkRunSpec.Feature;
import java.util.HashSet;
import java.util.Set;

/// Compares each batch that a mirror commits with the history of its source, and checks the reasons for stops.
final class MirrorChecker implements Region.Observer {

    private final LinkRun run;

    /// The partitions that have reported a gap.
    private final Set<PartitionId> withGap = new HashSet<>();

    MirrorChecker(LinkRun run) {
        this.run = run;
    }

    @Override
    public void onCommitted(Region region, Region.History history, RecordBatch batch) {
        if (!batch.isControl()) checkDuplicates(region, history, batch);
        var links = region.image().links();
        var mirror = links.mirror(history.id.topicId());
        if (mirror == null || mirror.state().isRewinding()) return;
        // while the leader ends the copy, it aborts the open transactions
        if (mirror.state().isDetached()
                && (batch.isControl() || links.partition(history.id).isComplete())) return;
        var source = run.other(region).history(history.name);
        long deletedBefore = run.ledger.deletedBefore(history.name);
        boolean standsForDeleted = batch.isControl() && batch.endOffset() <= deletedBefore;
        if (!standsForDeleted && (source == null || !source.lineage.contains(batch)))
            throw violation("K1", region, history, "has %s, which its source lacks".formatted(batch));
        int epoch = region.image().partition(history.id).orElseThrow().leaderEpoch();
        if (batch.partitionLeaderEpoch() >= epoch)
            throw violation("K3", region, history, "has copied %s in epoch %d".formatted(batch, epoch));
        if (source == null || batch.baseOffset() == history.endOffset || history.lineage.isCompacted()) return;
        boolean maySkip = history.endOffset == 0 || withGap.contains(history.id);
        for (var skipped : source.lineage.committedFrom(history.endOffset)) {
            if (skipped.baseOffset() >= batch.baseOffset() || history.lineage.contains(skipped)) continue;
            if (!maySkip || skipped.endOffset() > deletedBefore)
                throw violation("K5", region, history, "has silently skipped " + skipped);
        }
    }

    /// A cluster cannot recognize the retry of a batch that was deleted before it was copied.
    private void checkDuplicates(Region region, Region.History history, RecordBatch batch) {
        for (var record : CompactedBatches.records(batch).values()) {
            var text = SiteClient.text(record);
            var earlier = record.value() == null ? null : history.offsets.put(text, record.offset());
            if (earlier != null && earlier >= run.ledger.deletedBefore(history.name))
                throw violation(
                        "K2", region, history, "has %s at %d and at %d".formatted(text, earlier, record.offset()));
        }
    }

    @Override
    public void onImage(Region region, ClusterImage before) {
        if (region.image().links().equals(before.links())) return;
        for (var partition : region.partitions()) {
            var history = region.history(partition);
            var stop = region.mirrorState(partition).stop();
            if (history == null
                    || stop == null
                    || stop.equals(before.links().partition(history.id).stop())) continue;
            region.trace(() -> partition + " stops: " + stop);
            boolean isDeleted = run.ledger.deletedBefore(partition) > stop.offset();
            boolean mayBePurged = run.spec.has(Feature.EXPIRY) && history.lineage.isCompacted();
            boolean isJustified = switch (stop.kind()) {
                case GAP -> isDeleted;
                case PURGED -> mayBePurged;
                case PURGED_MARKER -> isDeleted || mayBePurged;
                case DIVERGED, INVALID -> false;
            };
            if (!isJustified) throw violation("K5", region, history, "stops without cause: " + stop);
            withGap.add(history.id);
            run.ledger.mayLackTombstones |= stop.kind() == Stop.Kind.PURGED;
        }
    }

    /// Checks that the former source has no record that the promoted topics lack.
    void checkPromotion() {
        for (var partition : run.standby().partitions()) {
            var source = run.standby().history(partition);
            if (source == null) continue;
            var fork = run.primary().mirrorState(partition).fork();
            if (fork != null && !fork.transactions().isEmpty())
                throw violation("K7", run.primary(), source, "was promoted with open transactions: " + fork);
            for (var batch : source.lineage.committedFrom(fork == null ? 0 : fork.offset()))
                if (!batch.isControl())
                    throw violation(
                            "K7", run.primary(), source, "was promoted at %s, without %s".formatted(fork, batch));
        }
    }

    private static InvariantViolation violation(String invariant, Region region, Region.History history, String what) {
        return new InvariantViolation(invariant, "%s of %s %s".formatted(history.name, region, what));
    }
}
