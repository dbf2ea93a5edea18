package io.millrace.replica;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.model.Promise;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps deleted records in the object store while a restore may need them. A restore gives up the transactions
/// whose output is not uploaded, so their groups read their input again. Belongs to the partition's loop.
///
/// A leader does not know who reads its partition, so this applies to every tiered partition of a cluster that has
/// had transactions. With a history of backups, all records are uploaded before their deletion, so that an
/// operator can undo it.
///
/// Invariant: with a history, retention deletes records that the store lacks only if they take space that
/// producers need; see [#isShortOfSpace].
public final class RestorableInput {

    /// After this time DeleteRecords goes on without the upload, because Kafka's clients expect it to work.
    private static final long MAX_WAIT_MS = 5_000;

    /// Retention starts an upload at most this often. While space is short, it waits for that upload for
    /// twice as long without any progress.
    private static final long RETENTION_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    /// A node that stops has resigned too, but for a shorter time than this.
    private static final long MAX_STOP_NS = TimeUnit.SECONDS.toNanos(60);

    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Partition partition;
    private final ShardReplication replication;
    private long settledStart;
    private long awaitedEnd;

    /// When retention has started an upload, or that upload has advanced; null before the first.
    private @Nullable Long retentionUploadNs;

    private long seenRemoteEnd;

    /// Since when retention has seen a replica on a node that has resigned; null if it has last seen none.
    private @Nullable Long resignedNs;

    RestorableInput(Partition partition, ShardReplication replication) {
        this.partition = partition;
        this.replication = replication;
    }

    /// Has the stable records before `offset` uploaded, since they are about to be deleted.
    ///
    /// @param timeoutMs  of the deletion, which keeps half of it
    /// @param isRequired whether the deletion is refused while records are [missing][#isMissingInHistory]. Then it
    ///     also waits for open transactions
    /// @return false if the wait has ended before the upload
    public Promise<Boolean> upload(long offset, long timeoutMs, boolean isRequired) {
        long end = isRequired && keepsHistory() ? offset : Math.min(offset, partition.lastStableOffset());
        if (isKept(end)) return Promise.completed(true);
        awaitedEnd = Math.max(awaitedEnd, end);
        retentionUploadNs = null;
        long waitNs = TimeUnit.MILLISECONDS.toNanos(
                uploadsHistory() ? Math.max(timeoutMs / 2, MAX_WAIT_MS) : Math.min(timeoutMs / 2, MAX_WAIT_MS));
        var uploaded = new Promise<Boolean>();
        poll(end, replication.clock().monotonicNs() + waitNs, uploaded);
        return uploaded;
    }

    private void poll(long end, long deadlineNs, Promise<Boolean> uploaded) {
        if (!partition.isLeader() || replication.clock().monotonicNs() - deadlineNs >= 0) uploaded.complete(false);
        else if (isKept(end)) uploaded.complete(true);
        else replication.loop().schedule(POLL_INTERVAL_NS, () -> poll(end, deadlineNs, uploaded));
    }

    private boolean isKept(long end) {
        return end <= (uploadsHistory() ? uploadedEnd() : deletionLimit());
    }

    /// Whether the history that the store is meant to keep lacks some of the records before `offset`.
    public boolean isMissingInHistory(long offset) {
        return keepsHistory() && offset > uploadedEnd();
    }

    /// Up to where retention may delete now, if it wants to delete the records before `offset`. Has the rest
    /// uploaded.
    long limitRetention(long offset) {
        long uploaded = uploadedEnd();
        if (offset <= uploaded || !keepsHistory()) {
            resignedNs = null;
            return offset;
        }

        long nowNs = replication.clock().monotonicNs();
        boolean isUploading = uploaded < awaitedEnd;
        if (retentionUploadNs == null
                || (isUploading
                        ? partition.tiers().remote().endOffset() > seenRemoteEnd
                        : nowNs - retentionUploadNs >= RETENTION_INTERVAL_NS)) {
            retentionUploadNs = nowNs;
            seenRemoteEnd = partition.tiers().remote().endOffset();
            awaitedEnd = Math.max(awaitedEnd, offset);
        }
        boolean isAdvancing = uploadsHistory() && nowNs - retentionUploadNs < 2 * RETENTION_INTERVAL_NS;
        if (!hasResignedReplica()) resignedNs = null;
        else if (resignedNs == null) resignedNs = nowNs;
        return isAdvancing || !isShortOfSpace(nowNs) ? uploaded : offset;
    }

    /// Whether this disk is nearly full, the disk of a follower is full, or a disk quota of the topic is exceeded.
    private boolean isShortOfSpace(long nowNs) {
        var image = replication.image();
        var exceeded = image.accessControl().exceededDiskQuotas();
        return partition.tiers().local().diskSpace().missingBytes() > 0
                || (resignedNs != null && nowNs - resignedNs >= MAX_STOP_NS)
                || image.topic(partition.id().topicId())
                        .filter(topic -> !DiskQuota.countingPrefixes(image, exceeded, topic)
                                .isEmpty())
                        .isPresent();
    }

    /// A leader does not know the free space of its followers. But a node resigns when it cannot write to its disk.
    private boolean hasResignedReplica() {
        return partition.state().replicas().stream()
                .flatMap(id -> replication.image().node(id).stream())
                .anyMatch(node -> node.state() == NodeState.RESIGNED && !node.isDemoted());
    }

    private boolean uploadsHistory() {
        var store = replication.remoteReader();
        return keepsHistory() && store != null && store.expectsUploads();
    }

    private boolean keepsHistory() {
        var store = replication.remoteReader();
        return store != null && partition.tiers().isCopying() && store.keepsHistory();
    }

    private long uploadedEnd() {
        return Math.max(partition.tiers().remote().endOffset(), partition.logStartOffset());
    }

    /// A deletion waits for the upload of the records before this offset.
    public long awaitedEnd() {
        return awaitedEnd;
    }

    /// Records from this offset on are uploaded before they are deleted, unless the topic postpones its uploads.
    long deletionLimit() {
        var tiers = partition.tiers();
        boolean isPostponed =
                tiers.settings().copyLagMs() > 0 || tiers.settings().copyLagBytes() > 0;
        return mayBeNeeded() && tiers.isCopying() && !isPostponed ? uploadedEnd() : Long.MAX_VALUE;
    }

    /// No restore from the newest backup, or a later backup, needs the deleted records before this offset.
    public void onSettled(long offset) {
        settledStart = offset;
    }

    /// The objects before this offset may be dropped. Objects that do not reach the start offset are not kept: the
    /// next upload would hide the gap after them.
    public long firstKeptOffset() {
        long start = partition.logStartOffset();
        var objects = partition.tiers().remote().objects();
        return objects != null && objects.offsets().end() >= start && mayBeNeeded()
                ? Math.min(start, settledStart)
                : start;
    }

    private boolean mayBeNeeded() {
        var image = replication.image();
        return partition.tiers().isEnabled()
                && image.level().includes(ClusterLevel.CONSISTENT_BACKUPS)
                && image.topic(TopicNameRules.TRANSACTION_STATE).isPresent();
    }
}
