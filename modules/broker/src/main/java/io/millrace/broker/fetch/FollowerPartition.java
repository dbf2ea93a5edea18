package io.millrace.broker.fetch;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.request.ColdReads;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One partition of a follower's fetch session: the follower's position, and the offsets that it was sent last.
///
/// It belongs to the connection's loop. That loop hands it to the partition's loop for a read, and does not touch
/// it until the read has completed. Its listener stays registered with the partition across fetches, until there
/// is more to read.
final class FollowerPartition {

    /// How long to wait for a partition that is being opened.
    private static final long OPENING_WAIT_NS = 100_000_000;

    /// How many times one read loads data from the disk. The log may change meanwhile, so that the data is of no
    /// use; after that many attempts the follower has to fetch again.
    private static final int MAX_LOOKUPS = 4;

    /// The follower gets a notice next, which tells it to pause or to fetch again. This counts as no error.
    static final ReadResult.Refused DORMANT = new ReadResult.Refused(Errors.REPLICA_NOT_AVAILABLE, -1, -1);

    private final PartitionId id;
    private final Shard owner;
    private final AtomicLong remainingSnapshotBytes;
    private final Runnable listener;
    private FetchPartition requested;
    private long sentHighWatermark = -1;
    private long sentLogStartOffset = -1;
    private boolean mustSend = true;

    /// The next records did not fit into the response, so the partition has to be read again.
    private boolean hasUnsentRecords;

    /// The state of the producers did not fit into the response, so the partition has to be read again.
    private boolean isPostponed;

    /// The partition object of the last read. Only used on the owner's loop.
    private @Nullable Partition lastRead;

    /// The partition with which the listener is registered. Only used on the owner's loop.
    private @Nullable Partition listeningTo;

    /// @param remainingSnapshotBytes how many bytes of producer snapshots still fit into the response; shared by
    ///     the partitions of the session, and by the file threads that read the snapshots
    /// @param listener               notified on the owner's loop when there is more to read
    FollowerPartition(
            PartitionId id,
            Shard owner,
            FetchPartition requested,
            AtomicLong remainingSnapshotBytes,
            Runnable listener) {
        this.id = id;
        this.owner = owner;
        this.requested = requested;
        this.remainingSnapshotBytes = remainingSnapshotBytes;
        this.listener = () -> {
            listeningTo = null;
            listener.run();
        };
    }

    PartitionId id() {
        return id;
    }

    Shard owner() {
        return owner;
    }

    /// Applies a new position of the follower. After a change of the leader epoch the next result is always sent,
    /// to confirm that the follower's log matches.
    void updatePosition(FetchPartition update) {
        mustSend |= update.currentLeaderEpoch() != requested.currentLeaderEpoch();
        requested = update;
    }

    /// Whether the result contains anything that the follower has not been sent yet.
    boolean hasChanges(ReadResult.Done result) {
        return switch (result) {
            case ReadResult.Refused _, ReadResult.Diverged _ -> true;
            case ReadResult.Records records ->
                mustSend
                        || records.slice() != null
                        || records.highWatermark() != sentHighWatermark
                        || records.logStartOffset() != sentLogStartOffset;
        };
    }

    /// The result is sent to the follower.
    void onSent(ReadResult.Done result) {
        mustSend = false;
        if (!(result instanceof ReadResult.Records records)) return;
        sentHighWatermark = records.highWatermark();
        sentLogStartOffset = records.logStartOffset();
    }

    /// Whether the last read found records that did not fit into the response.
    boolean hasUnsentRecords() {
        return hasUnsentRecords;
    }

    /// Whether the result of the last read must not be sent, because the state of the producers is missing.
    boolean isPostponed() {
        return isPostponed;
    }

    /// Whether the high watermark sent last is below the follower's fetch offset: it has records that it does not
    /// know to be committed.
    boolean isBehindHighWatermark() {
        return sentHighWatermark < requested.fetchOffset();
    }

    /// Reads the partition, and registers the listener if there are no more records. Must be called on the owner's
    /// loop.
    ///
    /// @param node        the follower
    /// @param brokerEpoch the epoch of the follower's registration
    Promise<ReadResult.Done> read(
            ColdReads coldReads, int node, long brokerEpoch, int maxBytes, boolean atLeastOneBatch) {
        hasUnsentRecords = false;
        isPostponed = false;
        var readContext = new ReadContext.Follower(
                node, brokerEpoch, requested.currentLeaderEpoch(), requested.lastFetchedEpoch());
        int limit = Math.min(requested.partitionMaxBytes(), maxBytes);
        var open = owner.partitionIfOpen(id.topicId(), id.index());
        if (open != null) return read(open, readContext, coldReads, limit, atLeastOneBatch, 0);
        if (owner.replica(id.topicId(), id.index()) instanceof DormantReplica dormant) {
            lastRead = null;
            dormant.onFollowerFetch(node);
            return Promise.completed(DORMANT);
        }
        return owner.find(id.topicId(), id.index(), OPENING_WAIT_NS).flatMap(found -> switch (found) {
            case Shard.LookupResult.Local(var partition) ->
                read(partition, readContext, coldReads, limit, atLeastOneBatch, 0);
            case Shard.LookupResult.Unavailable(var code) -> Promise.completed(new ReadResult.Refused(code, -1, -1));
        });
    }

    private Promise<ReadResult.Done> read(
            Partition partition,
            ReadContext.Follower readContext,
            ColdReads coldReads,
            int limit,
            boolean atLeastOneBatch,
            int lookups) {
        if (!readContext.isRegisteredIn(owner.image()))
            return Promise.completed(new ReadResult.Refused(Errors.STALE_BROKER_EPOCH, -1, -1));
        if (wasReopened(partition))
            return Promise.completed(new ReadResult.Refused(Errors.NOT_LEADER_OR_FOLLOWER, -1, -1));
        var result = partition.read(readContext, requested.fetchOffset(), limit, atLeastOneBatch);
        partition
                .deletions()
                .onReplicaLogStart(readContext.node(), readContext.brokerEpoch(), requested.logStartOffset());
        return switch (result) {
            case ReadResult.Records records -> {
                hasUnsentRecords = records.slice() == null
                        && !atLeastOneBatch
                        && requested.fetchOffset() < partition.logEndOffset();
                if (records.slice() != null) coldReads.readAhead(owner, partition);
                else if (!hasUnsentRecords) addListener(partition, readContext);
                yield Promise.completed(records);
            }
            case ReadResult.Refused refused
            when refused.code() == Errors.OFFSET_OUT_OF_RANGE -> addProducers(refused, partition, coldReads);
            case ReadResult.Done done -> Promise.completed(done);
            case ReadResult.Download _ -> throw new IllegalStateException("followers do not read the object store");
            case ReadResult.Cold(var lookup) -> {
                if (lookups == MAX_LOOKUPS) {
                    lookup.release();
                    yield Promise.completed(timedOut(partition));
                }
                yield coldReads
                        .load(owner, lookup)
                        .map(loading -> loading.flatMap(loaded -> partition
                                .reader()
                                .completeLookup(loaded)
                                .<Promise<ReadResult.Done>>map(Promise::completed)
                                .orElseGet(() ->
                                        read(partition, readContext, coldReads, limit, atLeastOneBatch, lookups + 1))))
                        .orElseGet(() -> Promise.completed(timedOut(partition)));
            }
        };
    }

    /// Whether the log was reopened since the last read. The leader has then lost the follower's durable offsets.
    /// The error makes the follower start over, and only then does it report them again.
    private boolean wasReopened(Partition partition) {
        boolean isAnother = lastRead != null && lastRead != partition;
        lastRead = partition;
        return isAnother;
    }

    /// The follower is about to restart its log at the start of this one. It needs the state of the producers
    /// there, or it would not recognise retries of deleted records if it became the leader.
    private Promise<ReadResult.Done> addProducers(
            ReadResult.Refused refused, Partition partition, ColdReads coldReads) {
        return coldReads
                .run(owner, () -> readProducers(refused, partition), Optional.of(refused))
                .map(reading -> reading.<ReadResult.Done>map(result -> {
                    isPostponed = result.isEmpty();
                    return result.orElse(refused);
                }))
                .orElseGet(() -> Promise.completed(timedOut(partition)));
    }

    /// Adds the state of the producers; empty if the response is full. Runs on a file thread.
    private Optional<ReadResult.Refused> readProducers(ReadResult.Refused refused, Partition partition) {
        if (remainingSnapshotBytes.get() <= 0) return Optional.empty();
        var result = refused.with(partition.reader().readProducerSnapshot(refused.logStartOffset()));
        remainingSnapshotBytes.addAndGet(-result.sizeBytes());
        return Optional.of(result);
    }

    /// The data could not be loaded from the disk in time. The follower retries.
    private static ReadResult.Done timedOut(Partition partition) {
        return new ReadResult.Refused(Errors.REQUEST_TIMED_OUT, partition.highWatermark(), partition.logStartOffset());
    }

    private void addListener(Partition partition, ReadContext readContext) {
        if (listeningTo == partition) return;
        removeListener();
        listeningTo = partition;
        partition.addListener(readContext, listener);
    }

    /// Removes the listener. Must be called on the owner's loop.
    void removeListener() {
        if (listeningTo != null) listeningTo.removeListener(listener);
        listeningTo = null;
    }
}
