package io.millrace.broker.fetch;

import io.millrace.broker.fetch.FetchSession.Position;
import io.millrace.broker.fetch.WaitingFetch.Outcome;
import io.millrace.broker.pause.FetchPauses;
import io.millrace.model.Promise;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.read.LoadOutcome;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.replica.view.FilteredRead;
import io.millrace.replica.view.PartitionViews;
import io.millrace.request.ColdReads;
import io.millrace.request.ViewRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One partition of a consumer's fetch: the requested position, and the result of the last read.
///
/// It belongs to the connection's loop. That loop hands it to the partition's loop for a read, and does not touch
/// it until the read has completed. The listener is only used on the partition's loop. If there was nothing to
/// read, the next fetch of the connection may take it over ([CaughtUpPartitions]).
final class PartitionFetch {

    /// How many times one read loads data from the disk. The log may change meanwhile, so that the data is of no
    /// use; after that many attempts the read is postponed.
    private static final int MAX_LOOKUPS = 4;

    /// The options of one read.
    ///
    /// @param maxBytes        the bytes left in the response
    /// @param maxViewBytes    the same if the partition belongs to a view
    /// @param atLeastOneBatch return the first batch even if it is larger than `maxBytes`
    /// @param mayWait         register the listener, because the fetch may have to wait for more records
    record ReadOptions(ColdReads coldReads, int maxBytes, int maxViewBytes, boolean atLeastOneBatch, boolean mayWait) {}

    /// What the client reads.
    ///
    /// @param topicId of the topic that has the records
    /// @param owner   the shard of the partition
    /// @param view    finds the records of a view; null if the client reads the topic itself
    /// @param pause   null unless the partition is a child of a split
    /// @param isScan  see `PrivateTag.SCAN`
    record Source(
            Uuid topicId, Shard owner, @Nullable ViewRead view, FetchPauses.@Nullable Check pause, boolean isScan) {}

    /// The fetch to which the partition belongs.
    ///
    /// @param connectionShard the shard of its connection
    /// @param onChange        notified on that shard when there is more to read
    record Fetch(Shard connectionShard, NearestReplica nearestReplica, Consumer<PartitionFetch> onChange) {}

    private Position position;
    private final FetchPartition requested;
    private final Uuid topicId;
    private final Shard owner;
    private final ReadContext.Consumer readContext;
    private final Shard connectionShard;
    private final Runnable listener = this::onChange;
    private final boolean isScan;
    private final @Nullable ViewRead view;

    /// Null between two fetches.
    private @Nullable Fetch fetch;

    /// The view may have more records in the part of the log that has not been looked at.
    private boolean isUnfinished;

    /// Null once the client may have the first record.
    private FetchPauses.@Nullable Check pause;

    private boolean isPaused;
    private boolean isDue = true;
    private int expectedBytes;

    /// The bytes expected from other partitions left none for this one. It is read again, as they may return
    /// fewer.
    private boolean isSkipped;

    /// The file threads were busy, a download takes long, or the log kept changing while data was loaded. The
    /// partition is read again soon.
    private boolean isPostponed;

    /// The result of the last read; null before and during a read. Its slice, if any, must be released.
    private ReadResult.@Nullable Done result;

    /// The replica from which the client should read instead, or [NearestReplica#NONE].
    private int preferredReadReplica = NearestReplica.NONE;

    /// Whether this node served the last read without a quorum.
    private boolean isWithoutQuorum;

    private @Nullable Partition lastRead;
    private boolean wasFound;

    /// The partition with which the listener is registered. Only used on the owner's loop.
    private @Nullable Replica listeningTo;

    /// Whether the last read has left the listener registered. It may have been notified since.
    private boolean mayListen;

    /// Whether it has been notified. Written by the owner's loop, and read by the connection's loop.
    private volatile boolean hasChanged;

    /// @param readContext determines which records the client may see
    PartitionFetch(Position position, Source source, ReadContext.Consumer readContext, Fetch fetch) {
        this.position = position;
        this.requested = position.requested();
        this.topicId = source.topicId();
        this.owner = source.owner();
        this.view = source.view();
        this.pause = source.pause();
        this.isScan = source.isScan();
        this.readContext = readContext;
        this.connectionShard = fetch.connectionShard();
        this.fetch = fetch;
    }

    /// The partition has more records, or has changed. Runs on the owner's loop.
    private void onChange() {
        var replica = listeningTo;
        listeningTo = null;
        if (view != null
                && replica instanceof Partition partition
                && !partition.isOffline()
                && view.hasNothingNew(partition)) {
            listenTo(partition);
            return;
        }
        hasChanged = true;
        if (owner == connectionShard) notifyFetch();
        else Shards.execute(connectionShard, this::notifyFetch);
    }

    private void notifyFetch() {
        if (fetch != null) fetch.onChange().accept(this);
    }

    /// Whether the client has read everything, and the listener will tell when that changes.
    boolean isCaughtUp() {
        return mayListen
                && !hasChanged
                && !isDue
                && view == null
                && pause == null
                && !isPostponed
                && !isWithoutQuorum
                && !hasPreferredReplica()
                && result instanceof ReadResult.Records records
                && records.slice() == null
                && records.highWatermark() == requested.fetchOffset();
    }

    /// Leaves its fetch, which has ended. Otherwise a partition in the old generation would keep a chain of
    /// fetches alive, even as garbage.
    void detach() {
        fetch = null;
    }

    /// Joins the next fetch with the last result, if that fetch asks for the same and nothing has changed.
    boolean tryAttach(Position next, Source source, ReadContext.Consumer nextContext, Fetch nextFetch) {
        boolean isSame = next.requested().fetchOffset() == requested.fetchOffset()
                && next.requested().partitionMaxBytes() == maxBytes()
                && nextContext.equals(readContext)
                && source.equals(new Source(topicId, owner, null, null, isScan));
        if (!isSame || !isCaughtUp()) return false;
        position = next;
        fetch = nextFetch;
        return true;
    }

    FetchSession.Key key() {
        return position.key();
    }

    Shard owner() {
        return owner;
    }

    /// Whether the partition has to be read, for the first time or again.
    boolean isDue() {
        return isDue;
    }

    void markDue() {
        isDue = true;
    }

    /// Marks the partition as handed to the owner's loop for a read.
    void clearDue() {
        isDue = false;
    }

    /// The maximum bytes of records that the client requests from this partition.
    int maxBytes() {
        return requested.partitionMaxBytes();
    }

    int sizeBytes() {
        if (view != null) return result == null ? 0 : view.records().sizeBytes();
        return result instanceof ReadResult.Records records ? records.sizeBytes() : 0;
    }

    /// The bytes of records that are in memory and not in a file.
    int memoryBytes() {
        return view == null ? 0 : view.records().memoryBytes();
    }

    /// Whether there are more records than the last read returned, and the next one will return them.
    boolean hasMore() {
        if (view != null) return view.records().isFull() && sizeBytes() > 0;
        return result instanceof ReadResult.Records records
                && records.slice() != null
                && records.slice().endsEarly();
    }

    /// Marks the partition as read with a limit of 0 bytes, so that it may have records.
    void markSkipped() {
        isSkipped = true;
    }

    boolean isSkipped() {
        return isSkipped;
    }

    /// Whether the client reads a view.
    boolean isOfView() {
        return view != null;
    }

    /// Whether another read will look at more of the log for records of the view.
    boolean isUnfinished() {
        return isUnfinished;
    }

    boolean isPostponed() {
        return isPostponed;
    }

    /// Whether the read is postponed because the client's group waits at a split.
    boolean isPaused() {
        return isPaused;
    }

    boolean isRefused() {
        return result instanceof ReadResult.Refused || result instanceof ReadResult.Diverged;
    }

    /// Whether the topic or the partition did not exist when the fetch began.
    boolean isUnknown() {
        if (wasFound || !(result instanceof ReadResult.Refused refused)) return false;
        return refused.code() == Errors.UNKNOWN_TOPIC_ID || refused.code() == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /// Whether the client should read the partition from another replica.
    boolean hasPreferredReplica() {
        return preferredReadReplica != NearestReplica.NONE;
    }

    /// Reads the partition. Must be called on the owner's loop.
    ///
    /// @return completes when the read is done, which is immediately if nothing has to come from the disk; empty
    ///         if the partition is not open: then nothing was read
    Optional<Promise<Boolean>> readIfOpen(ReadOptions options) {
        var partition = owner.partitionIfOpen(topicId, position.key().partition());
        if (partition == null) return Optional.empty();
        isDue = false;
        if (!isScan) owner.markFetched(topicId);
        if (view != null) view.start();
        return Optional.of(read(partition, options, 0));
    }

    /// Reads the partition, and waits up to `waitNs` while it is being opened. Must be called on the owner's loop.
    Promise<Boolean> readWhenOpen(ReadOptions options, long waitNs) {
        if (!isScan) owner.markFetched(topicId);
        if (view != null) view.start();
        var replica = owner.replica(topicId, position.key().partition());
        if (replica instanceof Partition partition) return read(partition, options, 0);
        if (replica instanceof DormantReplica dormant && readAtEnd(dormant, options)) return Promise.completed(true);
        return owner.find(topicId, position.key().partition(), waitNs).flatMap(found -> switch (found) {
            case Shard.LookupResult.Local(var partition) -> read(partition, options, 0);
            case Shard.LookupResult.Unavailable(var code) -> setError(code);
        });
    }

    /// Serves a consumer that has read everything, without waking the replica. Returns false if it needs the log.
    private boolean readAtEnd(DormantReplica replica, ReadOptions options) {
        var done = replica.read(readContext, requested.fetchOffset());
        if (done == null) return false;
        removeListener();
        clearResult();
        onCaughtUp();
        result = done;
        wasFound = true;
        preferredReadReplica = findPreferredReplica(replica);
        isWithoutQuorum = replica.servesWithoutQuorum();
        if (!isRefused() && options.mayWait()) listenTo(replica);
        return true;
    }

    /// @param lookups how many times data was loaded from the disk for this read already
    private Promise<Boolean> read(Partition partition, ReadOptions options, int lookups) {
        removeListener();
        clearResult();
        if (view != null) view.records().resume();
        lastRead = partition;
        wasFound = true;
        preferredReadReplica = findPreferredReplica(partition);
        if (requested.fetchOffset() >= partition.highWatermark()) onCaughtUp();
        if (pause != null && !hasPreferredReplica() && isAtFirstRecord(partition))
            return pause.isPaused(owner).flatMap(mustWait -> onPauseChecked(mustWait, options));
        int limit = hasPreferredReplica() ? 0 : Math.min(requested.partitionMaxBytes(), options.maxBytes());
        boolean atLeastOneBatch = options.atLeastOneBatch() && !hasPreferredReplica();
        if (view != null && (limit > 0 || atLeastOneBatch))
            return readView(view, partition, options, Math.min(limit, options.maxViewBytes()), lookups);
        return switch (partition.read(readContext, requested.fetchOffset(), limit, atLeastOneBatch)) {
            case ReadResult.Load load -> loadAndRead(partition, load, options, lookups);
            case ReadResult.Done done
            when !partition.reader().isCertain(done, requested.fetchOffset()) ->
                setCertainResult(partition, done, options);
            case ReadResult.Done done -> {
                setResult(partition, done, options);
                if (sizeBytes() > 0) options.coldReads().readAhead(owner, partition);
                yield Promise.completed(true);
            }
        };
    }

    private int findPreferredReplica(Replica replica) {
        if (!replica.isLeader()) return NearestReplica.NONE;
        return Objects.requireNonNull(fetch).nearestReplica().find(replica, requested.fetchOffset());
    }

    /// Where all records are deleted, each new record is the first. That is no reason to ask the coordinators.
    private void onCaughtUp() {
        if (requested.fetchOffset() > 0) pause = null;
    }

    private boolean isAtFirstRecord(Partition partition) {
        if (partition.isOffline()) return false;
        long offset = firstOffset(partition);
        return offset == partition.logStartOffset() && offset < partition.highWatermark();
    }

    /// A consumer of a view may go on after deleted offsets.
    private long firstOffset(Partition partition) {
        long offset = requested.fetchOffset();
        return view == null ? offset : PartitionViews.of(partition).resumeOffset(offset);
    }

    private Promise<Boolean> onPauseChecked(boolean mustWait, ReadOptions options) {
        var partition = owner.partitionIfOpen(topicId, position.key().partition());
        if (partition == null) return setError(Errors.NOT_LEADER_OR_FOLLOWER);
        if (!mustWait) {
            pause = null;
            return read(partition, options, 0);
        }
        // a read of no bytes has the errors that send the client to another node
        long offset = firstOffset(partition);
        var empty = partition.read(contextAt(offset), offset, 0, false);
        if (empty instanceof ReadResult.Load load) load.release();
        isPaused = true;
        if (!(empty instanceof ReadResult.Refused refused)) return postpone(partition, options);
        setResult(partition, refused, options);
        return Promise.completed(true);
    }

    /// The epoch in the request belongs to the record before the requested offset.
    private ReadContext.Consumer contextAt(long offset) {
        return offset == requested.fetchOffset() ? readContext : readContext.withoutLastEpoch();
    }

    /// Looks for records of a view. Reads on as long as there are few.
    private Promise<Boolean> readView(
            ViewRead view, Partition partition, ReadOptions options, int maxBytes, int lookups) {
        PartitionViews.of(partition).onConsumerRead(view.records());
        long offset = view.records().nextOffset();
        return switch (partition.read(contextAt(offset), offset, FilteredRead.STEP_BYTES, true)) {
            case ReadResult.Load load -> loadAndRead(partition, load, options, lookups);
            case ReadResult.Done done
            when !partition.reader().isCertain(done, offset) -> setCertainResult(partition, done, options);
            case ReadResult.Records records
            when records.slice() != null -> {
                var limit = new FilteredRead.Limit(maxBytes, options.atLeastOneBatch());
                Runnable readAhead = () -> options.coldReads().readAhead(owner, partition);
                yield view.add(owner, partition, records.slice(), limit, options.coldReads(), readAhead)
                        .map(adding -> adding.flatMap(code -> onViewRead(view, partition, records, options, code)))
                        .orElseGet(() -> postpone(partition, options));
            }
            case ReadResult.Done done -> {
                setResult(partition, done, options);
                yield Promise.completed(true);
            }
        };
    }

    private Promise<Boolean> onViewRead(
            ViewRead view, Partition partition, ReadResult.Records records, ReadOptions options, Errors code) {
        if (code != Errors.NONE) return setError(code);
        if (view.mustContinue()) {
            var current = owner.partitionIfOpen(topicId, position.key().partition());
            return current == null ? setError(Errors.NOT_LEADER_OR_FOLLOWER) : read(current, options, 0);
        }
        setResult(partition, records.withoutBytes(), options);
        isUnfinished = view.records().canContinue();
        return Promise.completed(true);
    }

    /// Sets the result if this node is certainly still the leader.
    private Promise<Boolean> setCertainResult(Partition partition, ReadResult.Done done, ReadOptions options) {
        return partition.isStillLeader().flatMap(isLeader -> {
            if (!isLeader) return setError(Errors.NOT_LEADER_OR_FOLLOWER);
            setResult(partition, done, options);
            return Promise.completed(true);
        });
    }

    private void setResult(Partition partition, ReadResult.Done done, ReadOptions options) {
        result = hasViewRecordsBefore(done) && !partition.isOffline()
                ? partition.reader().emptyResult(readContext)
                : done;
        isWithoutQuorum = partition.servesWithoutQuorum();
        if (sizeBytes() > 0 && !isScan) partition.reader().markConsumed();
        if (isRefused() || !options.mayWait()) return;
        if (view != null) view.onWait();
        listenTo(partition);
    }

    /// What a view has found before unreadable records is returned first. The next fetch gets the error.
    private boolean hasViewRecordsBefore(ReadResult.Done done) {
        return view != null
                && !view.records().isEmpty()
                && done instanceof ReadResult.Refused refused
                && (refused.code() == Errors.CORRUPT_MESSAGE || refused.code() == Errors.KAFKA_STORAGE_ERROR);
    }

    private void listenTo(Replica partition) {
        listeningTo = partition;
        mayListen = true;
        hasChanged = false;
        partition.addListener(listener);
    }

    private Promise<Boolean> loadAndRead(Partition partition, ReadResult.Load load, ReadOptions options, int lookups) {
        expectedBytes = load.expectedBytes();
        if (lookups == MAX_LOOKUPS) {
            load.release();
            return postpone(partition, options);
        }
        return partition
                .usage()
                .keepOpenFor(options.coldReads().load(owner, partition, load))
                .flatMap(outcome -> switch (outcome) {
                    case LoadOutcome.Later() -> postpone(partition, options);
                    case LoadOutcome.Failed(var refusal) -> {
                        setResult(partition, refusal, options);
                        yield Promise.completed(true);
                    }
                    case LoadOutcome.Loaded() -> {
                        var current =
                                owner.partitionIfOpen(topicId, position.key().partition());
                        yield current == null
                                ? setError(Errors.NOT_LEADER_OR_FOLLOWER)
                                : read(current, options, lookups + 1);
                    }
                });
    }

    /// Completes the read without records; it is retried soon.
    private Promise<Boolean> postpone(Partition partition, ReadOptions options) {
        isPostponed = true;
        setResult(partition, partition.reader().emptyResult(readContext), options);
        return Promise.completed(true);
    }

    /// Whether the read has no result yet.
    boolean isReading() {
        return result == null;
    }

    /// How many bytes the read is expected to return, while data is loaded from the disk.
    int expectedBytes() {
        return expectedBytes;
    }

    /// Sets the result to an error.
    Promise<Boolean> setError(Errors code) {
        release();
        result = new ReadResult.Refused(code, -1, -1);
        return Promise.completed(true);
    }

    /// The client has read everything that this node has. If there is no quorum, as far as this node knows,
    /// another node may have more: the error makes the client look for the leader again.
    void referToOtherLeader() {
        if (isWithoutQuorum && !isRefused()) setError(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    /// Removes the listener. Must be called on the owner's loop.
    void removeListener() {
        if (listeningTo != null) listeningTo.removeListener(listener);
        listeningTo = null;
        mayListen = false;
    }

    /// Removes the listeners of partitions that are not being read, with one message for each other loop.
    static void removeListeners(List<PartitionFetch> partitions, Shards shards, Shard caller) {
        if (partitions.isEmpty()) return;
        for (var shard : shards.all()) {
            var listening = new ArrayList<PartitionFetch>();
            for (var partition : partitions)
                if (partition.owner == shard && partition.mayListen) listening.add(partition);
            if (shard == caller) listening.forEach(PartitionFetch::removeListener);
            else if (!listening.isEmpty())
                Shards.execute(shard, () -> listening.forEach(PartitionFetch::removeListener));
        }
    }

    /// The result for the response. The caller becomes responsible for releasing its slice.
    Outcome outcome() {
        if (sizeBytes() > 0 && lastRead != null && !isScan) lastRead.metrics().countBytesOut(sizeBytes());
        return new Outcome(position, requireResult(), preferredReadReplica, view == null ? null : view.records());
    }

    /// The result without records, because they do not fit into the response.
    Outcome outcomeWithoutBytes() {
        var full = requireResult();
        release();
        var empty = full instanceof ReadResult.Records records ? records.withoutBytes() : full;
        return new Outcome(position, empty, preferredReadReplica, null);
    }

    private ReadResult.Done requireResult() {
        if (result == null) throw new IllegalStateException("partition %s has no result".formatted(position.key()));
        return result;
    }

    /// Releases and clears the result.
    void release() {
        clearResult();
        if (view != null) view.records().release();
    }

    /// Clears the result of the last read. What was found for a view stays.
    private void clearResult() {
        if (result instanceof ReadResult.Records records && records.slice() != null) {
            records.slice().fileSlice().release();
        }
        result = null;
        expectedBytes = 0;
        isSkipped = false;
        isPostponed = false;
        isPaused = false;
        isUnfinished = false;
    }
}
