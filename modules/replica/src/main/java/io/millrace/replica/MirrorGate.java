package io.millrace.replica;

import io.millrace.log.producer.ProducerView;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Mirror;
import io.millrace.model.link.MirrorState;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult.Refused;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides what producers may write to a partition that is a mirror, is locked, or moves to another cluster.
/// Belongs to the partition's loop.
///
/// Invariants:
///
/// 1. Only its link appends to a mirror. After a promotion or failover, that holds until the leader has ended the
///    copy.
/// 2. No transaction begins in a fenced or locked partition, and nothing but its open transactions is appended. So
///    once it has none, it gets no further record.
final class MirrorGate {

    private final Partition partition;
    private final ShardReplication replication;

    MirrorGate(Partition partition, ShardReplication replication) {
        this.partition = partition;
        this.replication = replication;
    }

    /// Why a new batch must not be appended; null if it may be.
    @Nullable
    Refused refusal(RecordBatch batch) {
        if (partition.writeMode() instanceof WriteMode.Mirrored(var mirror)) return mirrorRefusal(mirror);
        if (isLockedFor(batch)) return retry(partition.topic() + " is being saved for a deletion or a restore");
        var exports = replication.image().links().exports(partition.topicId());
        if (exports.isEmpty()) return null;
        return exports.stream()
                .filter(Export::isFenced)
                .findFirst()
                .map(export -> fenceRefusal(export, batch))
                .orElse(null);
    }

    /// A transactional producer is not told to retry: its transaction would stay open in other partitions, and the
    /// promotion waits for that.
    private @Nullable Refused fenceRefusal(Export export, RecordBatch batch) {
        if (continuesTransaction(batch)) return null;
        if (export.fence() == Export.Fence.HOLDING && !batch.isTransactional())
            return retry("%s is moving to cluster %s".formatted(partition.topic(), export.cluster()));
        return forbidden(
                "%s has moved to cluster %s: write to it there".formatted(partition.topic(), export.cluster()));
    }

    /// Until the lock is final, coordinators keep new transactions away.
    private boolean isLockedFor(RecordBatch batch) {
        var undo = replication.image().remoteLogs().undo();
        if (!undo.isLocked(partition.topicId())) return false;
        return undo.hasFinalLock(partition.topicId()) ? !continuesTransaction(batch) : !batch.isTransactional();
    }

    private boolean continuesTransaction(RecordBatch batch) {
        return batch.isTransactional() && partition.isInTransaction(batch.producerId(), batch.producerEpoch());
    }

    private Refused mirrorRefusal(Mirror mirror) {
        if (mirror.state().isPromoting() || mirror.state().isDetached())
            return retry(partition.topic() + " is being promoted");
        var link =
                replication.image().links().find(mirror.link()).map(Link::name).orElse("NAME");
        return forbidden("%s is a read-only mirror: write to its source, or type `millrace link promote %s`"
                .formatted(partition.topic(), link));
    }

    /// Why a batch for a mirror must not be sent to the source; null if it may be.
    @Nullable
    Refused forwardingRefusal(Mirror mirror, RecordBatch batch, AppendOptions options) {
        var image = replication.image();
        var state = mirror.state();
        boolean forwards = image.links()
                .find(mirror.link())
                .filter(link -> link.mode() == Link.Mode.FORWARDING)
                .isPresent();
        if (!forwards || !state.isCopying() || state == MirrorState.HOLDING || options.logEnd() >= 0)
            return mirrorRefusal(mirror);
        if (batch.isTransactional())
            return state.isPromoting()
                    ? mirrorRefusal(mirror)
                    : forbidden("transactions are not forwarded: move this producer when %s is promoted"
                            .formatted(partition.topic()));
        if (image.hasAssignedSharedId(batch.producerId()))
            return forbidden("producer id %d may be in use in both clusters: restart the producer"
                    .formatted(batch.producerId()));
        return null;
    }

    /// Whether the marker of a local transaction is left out. A mirror has no records of that transaction, and the
    /// marker would take the offset of a record of the source. Only a former source still ends its transactions.
    boolean skipsMarker(@Nullable ProducerView producer) {
        boolean isOpen = producer != null && producer.txnFirstOffset() >= 0;
        // behind a fence, the marker of a refused transaction would only have to be truncated on the way back
        if (!(partition.writeMode() instanceof WriteMode.Mirrored(var mirror)))
            return !isOpen
                    && replication.image().links().exports(partition.topicId()).stream()
                            .anyMatch(Export::isFenced);
        var state = replication.image().links().partition(partition.id());
        return !(isOpen && mirror.state() == MirrorState.REVERSING && state.fork() != null);
    }

    /// All clients retry after this error, without asking for metadata.
    static Refused retry(String reason) {
        return new Refused(Errors.NOT_ENOUGH_REPLICAS, reason);
    }

    private static Refused forbidden(String reason) {
        return new Refused(Errors.POLICY_VIOLATION, reason);
    }
}
