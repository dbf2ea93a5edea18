package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.coordinator.delivery.Acknowledgement;
import io.millrace.coordinator.delivery.AcquiredRecords;
import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.DeliveryCounts;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.Partition;
import io.millrace.replica.Shards;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Delivers the records of one partition to the members of one share group, while this node leads the partition.
/// Belongs to the loop of the partition.
///
/// What holds after every method:
/// 1. The state in memory is the stored one, or newer. An acknowledgement is confirmed when it is stored.
/// 2. One read is in progress at a time, because two would find the same records.
/// 3. If there is something to deliver and fetches wait, then one of them has been notified, or will be.
final class PartitionDelivery implements StoredStateWriter.Listener {
    /// For how long what was learnt about the backlog is kept while nobody uses it.
    private static final long KEEP_MS = 60_000;

    private final DeliverySource source;
    private final int leaderEpoch;
    private final DeliveryContext context;
    private final Runnable onIdle;
    private final DeliveryMembers members = new DeliveryMembers();
    private final WaitingFetches waiting;
    private final LockShares locks;
    private final StallMonitor stalls;
    private final SplitWait splits;
    private final OverdueRecords overdue;

    /// Null until the stored state is read.
    private @Nullable LoadedSharePartition state;

    private boolean isLoading;
    private boolean isReading;
    private int runningCounts;

    /// Whether something has changed during the read in progress, which may not have seen it.
    private boolean wasBusy;

    private Loop.@Nullable Timer expiryTimer;

    /// When the timer is due.
    private long expiryMs;

    private long keepUntilMs = Long.MIN_VALUE;

    /// The last read has found nothing, and the next read would not either before this time.
    private long emptyUntilMs = Long.MIN_VALUE;

    /// Notifies a fetch at that time. There is only one, because each leads to a read that sets another.
    private Loop.@Nullable Timer retryTimer;

    /// Why nothing is delivered any more; NONE while it is.
    private Errors refusal = Errors.NONE;

    /// @param onIdle runs when nobody uses this object any more, and there is nothing to store
    PartitionDelivery(SharePartition key, Partition partition, DeliveryLoop loop, Runnable onIdle) {
        this.source = new DeliverySource(key, partition, loop);
        this.leaderEpoch = partition.leaderEpoch().orElseThrow();
        this.context = loop.context();
        this.onIdle = onIdle;
        this.waiting = new WaitingFetches(source, this::onPartitionChanged);
        this.overdue = new OverdueRecords(source, this::onChanged);
        this.locks = new LockShares(source);
        this.splits = new SplitWait(source, this::onFree);
        this.stalls = new StallMonitor(source, splits, loop.metrics());
    }

    SharePartition key() {
        return source.key();
    }

    /// Whether this node still leads the partition as it did at the beginning, so that the state is the newest.
    boolean isCurrent() {
        return refusal == Errors.NONE && !source.isDeleted() && source.isLedIn(leaderEpoch);
    }

    /// Whether nobody uses it, and everything is stored.
    boolean isIdle() {
        long nowMs = context.nowMs();
        boolean isUsed = members.count(nowMs) > 0 || !waiting.isEmpty() || nowMs < keepUntilMs;
        return !isUsed && runningCounts == 0 && !isLoading && !isReading && (state == null || state.isIdle());
    }

    /// Whether a share session has records or is about to get some, or an acknowledgement is not stored yet.
    boolean awaitsAcknowledgements() {
        return isCurrent()
                && state != null
                && (isReading || !state.writer().isIdle() || members.hasSession(this::hasRecords));
    }

    /// Gives available records to a member. If there are none, see [#await].
    Promise<AcquireResult> acquire(AcquireRequest request) {
        if (refusal != Errors.NONE) return Promise.completed(new AcquireResult.Refused(refusal));
        var session = request.session();
        boolean mustCheck = members.onFetch(session, context.nowMs()) && (state != null || isLoading);
        if (mustCheck) members.addUnchecked(session);
        if (state == null) load();
        else if (mustCheck) checkState(state);
        var known = state;
        if (splits.isWaiting() && hasAvailable()) splits.check();
        if (known != null && !isReading && !members.isUnchecked(session) && !splits.isInFirstCheck())
            return read(known, request);
        wasBusy |= isReading;
        // a lease may not wait for records, and must not be told that there are none
        return session.lease() == null || refusal != Errors.NONE
                ? Promise.completed(AcquireResult.NOTHING)
                : waiting.awaitTurn()
                        .flatMap(isTurn -> isTurn ? acquire(request) : Promise.completed(AcquireResult.NOTHING));
    }

    private Promise<AcquireResult> read(LoadedSharePartition known, AcquireRequest request) {
        // without contact to the quorum, another node may deliver the same records
        if (!source.partition().hasAllCommittedRecords()) return Promise.completed(AcquireResult.NOTHING);
        if (splits.isWaiting()) {
            retryAfter(splits.retryDelayNs());
            return Promise.completed(AcquireResult.NOTHING);
        }
        var lease = request.session().lease();
        if (lease != null && lease.isProbe()) return Promise.completed(probe());
        if (lease == null) known.records().releaseEarlier(request.member());
        int memberCount = Math.max(1, members.count(context.nowMs()));
        int count = locks.countFor(request, memberCount);
        if (count == 0) return Promise.completed(AcquireResult.NOTHING);
        var limits = locks.limitsFor(request.member(), memberCount, known.records());
        if (limits == null) {
            retryAfter(TimeUnit.MILLISECONDS.toNanos(LockShares.EXCESS_AFTER_MS));
            return Promise.completed(AcquireResult.NOTHING);
        }
        isReading = true;
        if (known.lookahead().isLarge()) keepUntilMs = context.nowMs() + KEEP_MS;
        return new AcquiringRead(
                        source,
                        known.records(),
                        known.lookahead(),
                        request.limitedTo(count),
                        request.session().adjust(limits),
                        () -> refusal(request))
                .run()
                .map(result -> {
                    if (result instanceof AcquireResult.Acquired) storeLocks(known, request.session());
                    return onRead(result);
                });
    }

    /// The response does not wait for this: if the write failed, the records might be locked for nobody.
    private static void storeLocks(LoadedSharePartition known, ShareSession session) {
        if (session.lease() == null) known.writer().storeSoon();
        else known.writer().store();
    }

    /// Notifies a fetch that waits after this time.
    private void retryAfter(long delayNs) {
        emptyUntilMs = context.nowMs() + TimeUnit.NANOSECONDS.toMillis(delayNs);
        if (retryTimer != null) retryTimer.cancel();
        retryTimer = source.shard().loop().schedule(delayNs, this::notifyNext);
    }

    /// A probe takes no records, so the next fetch has to be notified too.
    private AcquireResult probe() {
        if (context.nowMs() < emptyUntilMs || !hasAvailable()) return AcquireResult.NOTHING;
        notifyNext();
        return new AcquireResult.Available();
    }

    private void checkState(LoadedSharePartition known) {
        var checked = members.unchecked();
        known.check().run().thenAccept(code -> {
            members.onChecked(checked);
            if (code == Errors.NONE) onFree();
            else close(code);
        });
    }

    /// Why nothing must be given to the member any more; NONE if it can get records.
    private Errors refusal(AcquireRequest request) {
        if (refusal != Errors.NONE) return refusal;
        return members.isNewest(request.session()) ? Errors.NONE : Errors.SHARE_SESSION_NOT_FOUND;
    }

    private AcquireResult onRead(AcquireResult result) {
        isReading = false;
        stalls.onRead(result);
        passChangesOn();
        if (result instanceof AcquireResult.Acquired acquired) {
            source.partition().metrics().countBytesOut(acquired.sizeBytes());
            source.partition().reader().markConsumed();
            source.counters().onDelivered(acquired.count());
            source.headers().onDelivered(acquired);
        }
        if (result instanceof AcquireResult.Nothing(long retryDelayNs) && retryDelayNs >= 0) retryAfter(retryDelayNs);
        boolean isStale = wasBusy;
        wasBusy = false;
        waiting.giveTurns(() -> !isReading);
        if (!(result instanceof AcquireResult.Nothing)) notifyNext();
        else if (isStale) Shards.execute(source.shard(), this::notifyNext); // when this fetch waits too
        return result;
    }

    /// Fetches that had to wait for the state can go on.
    private void onFree() {
        waiting.giveTurns(() -> !isReading);
        notifyNext();
    }

    /// Runs `listener` once when there may be something to deliver.
    void await(Runnable listener) {
        if (refusal == Errors.NONE) waiting.add(listener);
        else listener.run();
    }

    /// A fetch does not wait any more. If it was notified, another one has to be.
    void stopWaiting(Runnable listener) {
        if (!waiting.remove(listener)) notifyNext();
    }

    private void onPartitionChanged() {
        if (isCurrent() && !source.isReopening()) notifyNext();
        else waiting.notifyEach();
    }

    /// Notifies the fetch that has waited longest, if there is something for it. Beyond the limit of locks only
    /// some members get records, so all are notified.
    private void notifyNext() {
        wasBusy |= isReading;
        waiting.watchPause();
        if (state == null || waiting.isEmpty() || !hasAvailable()) return;
        if (state.records().freeLocks(source.settings().limits()) > 0) waiting.notifyFirst();
        else waiting.notifyEach();
    }

    private boolean hasAvailable() {
        return state != null
                && !isReading
                && !source.settings().isPaused()
                && state.hasAvailable(source, locks.widestLimits());
    }

    private void load() {
        if (isLoading) return;
        isLoading = true;
        new StoredStateReader(source, leaderEpoch).read().thenAccept(this::onLoaded);
    }

    private void onLoaded(StoredStateReader.Result result) {
        if (refusal != Errors.NONE) return;
        switch (result) {
            case StoredStateReader.Result.Found found -> {
                var records = found.records();
                var writer = new StoredStateWriter(source, leaderEpoch, found, this);
                var loaded = new LoadedSharePartition(
                        records,
                        new Lookahead(source, records, this::onChanged),
                        writer,
                        new StoredStateCheck(key(), leaderEpoch, found.epoch(), source.shard(), context),
                        new DeadLetterSender(key(), records, writer, source.shard(), context, this::onChanged));
                chooseFormat(records);
                // nothing is delivered before a new start offset is stored: the next leader might choose a later one
                if (records.hasChanges()) loaded.writer().store().thenAccept(_ -> onStartStored(loaded));
                else onStartStored(loaded);
            }
            case StoredStateReader.Result.Refused(var code) -> close(code);
        }
    }

    /// The image of this node may be older than the state, which then has a set of offsets already. The share
    /// coordinator keeps that set, whatever form the changes have.
    private void chooseFormat(InFlightRecords records) {
        records.setStoredAsBatches(!source.shard().image().level().includes(ClusterLevel.QUEUES));
    }

    private void onStartStored(LoadedSharePartition loaded) {
        isLoading = false;
        if (refusal != Errors.NONE) return;
        state = loaded;
        if (!members.unchecked().isEmpty()) checkState(loaded);
        passChangesOn();
        onFree();
        if (isIdle()) onIdle.run();
    }

    /// Applies what a member did with records. Completes with NONE when it is stored, or with Kafka's error.
    Promise<Errors> acknowledge(ShareSession session, List<Acknowledgement> acknowledgements) {
        if (session.lease() != null) {
            // what a former leader passes on is not meant for the records that the member has got here since
            if (members.hasSession(session.member())) return Promise.completed(Errors.INVALID_RECORD_STATE);
            // the request may be repeated, and only the state tells that its records are finished
            keepUntilMs = context.nowMs() + KEEP_MS;
            if (state == null) load();
        }
        if (refusal != Errors.NONE) return Promise.completed(refusal);
        var known = state;
        if (known == null)
            return session.lease() == null
                    ? Promise.completed(Errors.INVALID_RECORD_STATE)
                    : waiting.awaitTurn()
                            .flatMap(isTurn -> isTurn
                                    ? acknowledge(session, acknowledgements)
                                    : Promise.completed(Errors.NOT_LEADER_OR_FOLLOWER));
        var limits = session.adjust(source.settings().limits());
        var code = session.lease() == null
                ? known.records().acknowledge(session.member(), acknowledgements, limits, context.nowMs())
                : known.records()
                        .acknowledgeLease(session.member(), session.adjust(acknowledgements), limits, context.nowMs());
        if (code != Errors.NONE) return Promise.completed(code);

        source.counters().onAcknowledged(acknowledgements);
        for (var each : acknowledgements)
            if (each.type() == AcknowledgeType.GAP)
                known.lookahead().onMissing(each.offsets().first());
        var stored = known.writer().store();
        onChanged();
        return stored;
    }

    /// Counts the unfinished records. Empty if the state cannot be read, or was replaced since it was read.
    ///
    /// @param mayKeep whether it may begin to stay in memory for the next count
    Promise<Optional<DeliveryCounts>> count(boolean mayKeep) {
        if (mayKeep || context.nowMs() < keepUntilMs) keepUntilMs = context.nowMs() + KEEP_MS;
        runningCounts++;
        return count().map(counts -> {
            runningCounts--;
            return counts;
        });
    }

    private Promise<Optional<DeliveryCounts>> count() {
        if (state == null) load();
        var known = state;
        if (refusal != Errors.NONE) return Promise.completed(Optional.empty());
        if (known == null)
            return waiting.awaitTurn().flatMap(isTurn -> isTurn ? count() : Promise.completed(Optional.empty()));
        return new BacklogCount(source, known, stalls.stall()).run().map(counts -> {
            onChanged();
            return Optional.of(counts);
        });
    }

    /// Whether the stored state has reached the end of the log. No member may be fetching, so this also reads the
    /// state, and finishes the next offsets that have no record for the group.
    boolean hasFinished() {
        keepUntilMs = context.nowMs() + KEEP_MS;
        if (state == null) load();
        if (state == null || refusal != Errors.NONE) return false;
        state.skipGaps(source);
        passChangesOn();
        return state.writer().isIdle() && source.endsBy(state.records().startOffset());
    }

    /// See [OverdueRecords#pass]. The first call only reads the state.
    void passOverdue(long overdueEnd, long expiredEnd) {
        keepUntilMs = context.nowMs() + KEEP_MS;
        if (state == null) load();
        if (state != null && refusal == Errors.NONE) overdue.pass(state, overdueEnd, expiredEnd);
    }

    /// Whether the state in memory is older than a reset of the group's offsets.
    boolean isOlderThan(int stateEpoch) {
        return state != null && state.writer().stateEpoch() < stateEpoch;
    }

    /// See [InFlightRecords#extendLocks].
    void extendLocks(String member, long addedMs) {
        if (state != null && state.records().extendLocks(member, addedMs)) passChangesOn();
    }

    /// See [InFlightRecords#takeBack].
    void takeBack(String member, List<AcquiredRecords> records) {
        if (state == null) return;
        for (var each : records) state.records().takeBack(member, each.offsets());
        onChanged();
    }

    private void expireLocks() {
        expiryTimer = null;
        if (state == null || refusal != Errors.NONE) return;
        long expired = state.records().expireLocks(source.settings().limits(), context.nowMs());
        if (expired > 0) source.counters().onTimeout(expired);
        onChanged();
    }

    /// Records were finished, released or found.
    private void onChanged() {
        passChangesOn();
        notifyNext();
    }

    /// Starts what follows from changes of the records.
    private void passChangesOn() {
        if (state == null || refusal != Errors.NONE) return;
        long dead = state.records().takeDeadCount();
        if (dead > 0) source.counters().onArchived(dead);
        state.writer().storeChanges();
        state.deadLetters().send();
        long atMs = state.records().nextTimeMs();
        if (atMs == Long.MAX_VALUE || (expiryTimer != null && expiryMs <= atMs)) return;
        if (expiryTimer != null) expiryTimer.cancel();
        expiryMs = atMs;
        long delayMs = Math.clamp(atMs - context.nowMs(), 0, KEEP_MS);
        expiryTimer = source.shard().loop().schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), this::expireLocks);
    }

    /// A member does not fetch from this partition any more. It keeps what it has, until the locks expire.
    void leave(String member) {
        members.leave(member);
        members.removeLeaving(this::hasRecords);
    }

    private boolean hasRecords(String member) {
        return state != null && state.records().hasAny(member);
    }

    /// Called every second.
    void check() {
        members.removeLeaving(this::hasRecords);
        stalls.check(state, locks.widestLimits());
        if (state == null) return;
        chooseFormat(state.records());
        // nothing else starts a read while an expired or deleted record holds back its key
        if (!waiting.isEmpty()) state.endObsolete(source);
        // other groups may have freed memory, or the settings may have changed
        onChanged();
    }

    /// A share session has ended: the member does not get to process what it has. If the member has a newer
    /// session, that one continues.
    ///
    /// @param hasClosed whether the member has ended it, and not failed
    void endSession(String member, long session, boolean hasClosed) {
        if (!members.endSession(member, session)) return;
        if (state != null)
            state.records().release(member, hasClosed, source.settings().limits(), context.nowMs());
        onChanged();
    }

    /// The next records of keys may be ready now.
    @Override
    public void onStored() {
        if (state != null) state.lookahead().account();
        notifyNext();
        if (isIdle()) onIdle.run();
    }

    @Override
    public void onRefused(Errors code) {
        close(code);
    }

    /// Delivers nothing any more. Everybody who waits gets an error that makes the client look for the leader.
    void close(Errors code) {
        if (refusal != Errors.NONE) return;
        refusal = clientError(code);
        if (expiryTimer != null) expiryTimer.cancel();
        if (state != null) state.close(refusal);
        stalls.close();
        waiting.close();
    }

    /// Why it was closed; NONE while it is open.
    Errors refusal() {
        return refusal;
    }

    /// The errors of the store as Kafka's leaders pass them on. `POLICY_VIOLATION` stands for a full budget.
    private static Errors clientError(Errors code) {
        return switch (code) {
            case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH, NOT_LEADER_OR_FOLLOWER -> Errors.NOT_LEADER_OR_FOLLOWER;
            case GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, POLICY_VIOLATION -> code;
            default -> Errors.UNKNOWN_SERVER_ERROR;
        };
    }
}
