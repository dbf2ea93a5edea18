package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.coordinator.delivery.Acknowledgement;
import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.coordinator.delivery.OrderedRecords;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    private final SharePartition key;
    private final Partition partition;
    private final int leaderEpoch;
    private final Shard shard;
    private final DeliveryContext context;
    private final DeliverySettingsCache settingsCache;
    private final DeliveryMetrics metrics;
    private final Runnable onIdle;
    private final VisibleRecords visible;

    /// What the group consumes; null if that is the topic itself.
    private final @Nullable TopicView view;

    /// The newest share session of each member that has fetched from this partition.
    private final Map<String, Long> sessions = new HashMap<>();

    /// Sessions that have begun since the state was read. They get nothing before it is known that the group's offsets
    /// were not reset meanwhile.
    private final Set<Long> unchecked = new HashSet<>();

    /// Members that do not fetch from this partition any more, and may still have records of it.
    private final Set<String> leaving = new LinkedHashSet<>();

    /// The fetches that wait for records, in the order of their arrival. Each is notified once.
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    private final Runnable partitionListener = this::onPartitionChanged;

    /// The state of the group's records, and what stores it. Null until the stored state is read.
    private @Nullable State state;

    private @Nullable OrderedRecords ordered;
    private boolean isLoading;
    private boolean isReading;
    private boolean isListening;
    private Loop.@Nullable Timer expiryTimer;

    /// When the timer is due.
    private long expiryMs;

    /// Why nothing is delivered any more; NONE while it is.
    private Errors refusal = Errors.NONE;

    private record State(
            InFlightRecords records, StoredStateWriter writer, StoredStateCheck check, DeadLetterSender deadLetters) {

        boolean isIdle() {
            return writer.isIdle() && deadLetters.isIdle();
        }
    }

    /// @param onIdle runs when nobody uses this object any more, and there is nothing to store
    PartitionDelivery(SharePartition key, Partition partition, DeliveryLoop loop, Runnable onIdle) {
        this.key = key;
        this.partition = partition;
        this.leaderEpoch = partition.leaderEpoch().orElseThrow();
        this.shard = loop.shard();
        this.context = loop.context();
        this.settingsCache = loop.settings();
        this.metrics = loop.metrics();
        this.onIdle = onIdle;
        var slices = new SliceReader(shard, partition, this::settings, context);
        this.view = shard.image().view(key.topicId()).orElse(null);
        this.visible = new VisibleRecords(shard, partition, slices, view == null ? null : view.filter(), context);
    }

    SharePartition key() {
        return key;
    }

    /// Whether this node still leads the partition as it did at the beginning, so that the state is the newest.
    boolean isCurrent() {
        return refusal == Errors.NONE
                && (view == null || shard.image().view(view.id()).isPresent())
                && partition.isLeader()
                && partition.leaderEpoch().orElse(-1) == leaderEpoch;
    }

    /// Whether nobody uses it, and everything is stored.
    boolean isIdle() {
        return sessions.isEmpty() && !isLoading && !isReading && (state == null || state.isIdle());
    }

    /// They may change at any time.
    private DeliverySettings settings() {
        return settingsCache.of(key.group(), partition.topic());
    }

    private DeliveryMetrics.Counters counters() {
        return metrics.of(key.group(), view == null ? partition.topic() : view.name());
    }

    /// Gives available records to a member. If there are none, see [#await].
    Promise<AcquireResult> acquire(AcquireRequest request) {
        long session = request.session().id();
        boolean mustCheck = !hasSession(request) && (state != null || isLoading);
        if (mustCheck) unchecked.add(session);
        sessions.merge(request.member(), session, Math::max);
        leaving.remove(request.member());
        if (state == null) load();
        else if (mustCheck) checkState(state);
        var known = state;
        // without contact to the quorum, another node may deliver the same records
        if (known == null || isReading || unchecked.contains(session) || !partition.hasAllCommittedRecords())
            return Promise.completed(AcquireResult.NOTHING);
        isReading = true;
        var source = new AcquiringRead.Source(
                shard, partition, known.records(), orderedRecords(known.records()), visible, settings());
        return new AcquiringRead(source, request.limitedTo(fairCount()), context, () -> refusal(request))
                .run()
                .map(this::onRead);
    }

    /// How many records a member may get at a time: its part of those that may be delivered. Otherwise a quick member
    /// could have them all, and the others would have nothing to do.
    private int fairCount() {
        return Math.ceilDiv(settings().limits().maxRecordLocks(), sessions.size());
    }

    private void checkState(State known) {
        var checked = List.copyOf(unchecked);
        known.check().run().thenAccept(code -> {
            checked.forEach(unchecked::remove);
            if (code == Errors.NONE) notifyNext();
            else close(code);
        });
    }

    /// What the order of deliveries depends on; null if that is only the offset.
    private @Nullable OrderedRecords orderedRecords(InFlightRecords records) {
        if (!settings().isOrdered()) ordered = null;
        else if (ordered == null) ordered = new OrderedRecords(records);
        return ordered;
    }

    /// Why nothing must be given to the member any more; NONE if it can get records.
    private Errors refusal(AcquireRequest request) {
        if (refusal != Errors.NONE) return refusal;
        return hasSession(request) ? Errors.NONE : Errors.SHARE_SESSION_NOT_FOUND;
    }

    /// Whether the session of a request is the newest one of its member.
    private boolean hasSession(AcquireRequest request) {
        return Long.valueOf(request.session().id()).equals(sessions.get(request.member()));
    }

    private AcquireResult onRead(AcquireResult result) {
        isReading = false;
        if (state != null) {
            countArchived(state.records());
            state.writer().storeChanges();
            if (ordered != null) state.deadLetters().send(); // records may have expired
        }
        switch (result) {
            case AcquireResult.Acquired acquired -> {
                partition.metrics().countBytesOut(acquired.sizeBytes());
                counters().onDelivered(acquired.count());
                scheduleExpiry(context.nowMs() + settings().limits().lockDurationMs());
                notifyNext();
            }
            case AcquireResult.Nothing(long retryDelayNs)
            when retryDelayNs >= 0 -> shard.loop().schedule(retryDelayNs, this::notifyNext);
            case AcquireResult.Nothing _ -> {}
            case AcquireResult.Refused _ -> notifyNext();
        }
        return result;
    }

    /// Runs `listener` once when there may be something to deliver.
    void await(Runnable listener) {
        if (refusal != Errors.NONE) {
            listener.run();
            return;
        }
        waiting.add(listener);
        listenToPartition();
    }

    /// A fetch does not wait any more. If it was notified, another one has to be.
    void stopWaiting(Runnable listener) {
        if (!waiting.remove(listener)) notifyNext();
    }

    private void listenToPartition() {
        if (isListening || waiting.isEmpty()) return;
        isListening = true;
        partition.addListener(visible.reader(), partitionListener);
    }

    private void onPartitionChanged() {
        isListening = false;
        if (isCurrent()) notifyNext();
        else notifyAllWaiting();
        listenToPartition();
    }

    /// Notifies the fetch that has waited longest, if there is something for it. If the order of deliveries
    /// depends on the records, only some members may get what is available, so all are notified.
    private void notifyNext() {
        if (waiting.isEmpty() || !hasAvailable()) return;
        if (settings().isOrdered()) {
            notifyAllWaiting();
            return;
        }
        var first = waiting.iterator().next();
        waiting.remove(first);
        first.run();
    }

    private void notifyAllWaiting() {
        var all = List.copyOf(waiting);
        waiting.clear();
        all.forEach(Runnable::run);
    }

    private boolean hasAvailable() {
        if (state == null || isReading) return false;
        long next = state.records().nextOffset(settings().limits(), context.nowMs());
        if (next == InFlightRecords.NONE) return false;
        long end = settings().isReadCommitted() ? partition.lastStableOffset() : partition.highWatermark();
        return next < end && !visible.isNothingBetween(next, end);
    }

    private void load() {
        if (isLoading) return;
        isLoading = true;
        new StoredStateReader(key, partition, leaderEpoch, shard, context, settings())
                .read()
                .thenAccept(this::onLoaded);
    }

    private void onLoaded(StoredStateReader.Result result) {
        if (refusal != Errors.NONE) return;
        switch (result) {
            case StoredStateReader.Result.Found found -> {
                var records = found.records();
                var writer = new StoredStateWriter(key, leaderEpoch, found, shard, context, this);
                var deadLetters = new DeadLetterSender(key, records, shard, context, this::onReleased);
                var check = new StoredStateCheck(key, leaderEpoch, found.epoch(), shard, context);
                var loaded = new State(records, writer, check, deadLetters);
                // nothing is delivered before a new start offset is stored: the next leader might choose a later one
                if (records.hasChanges()) writer.store().thenAccept(_ -> onStartStored(loaded));
                else onStartStored(loaded);
            }
            case StoredStateReader.Result.Refused(var code) -> close(code);
        }
    }

    private void onStartStored(State loaded) {
        isLoading = false;
        if (refusal != Errors.NONE) return;
        state = loaded;
        if (!unchecked.isEmpty()) checkState(loaded);
        onReleased();
        if (isIdle()) onIdle.run();
    }

    /// Applies what a member did with records. Completes with NONE when it is stored, or with Kafka's error.
    Promise<Errors> acknowledge(String member, List<Acknowledgement> acknowledgements) {
        var known = state;
        if (known == null) return Promise.completed(Errors.INVALID_RECORD_STATE);
        var code =
                known.records().acknowledge(member, acknowledgements, settings().limits(), context.nowMs());
        if (code != Errors.NONE) return Promise.completed(code);
        counters().onAcknowledged(acknowledgements);
        boolean isRenewal = acknowledgements.stream().allMatch(one -> one.type() == AcknowledgeType.RENEW);
        if (isRenewal) return Promise.completed(Errors.NONE);
        var stored = known.writer().store();
        onReleased();
        return stored;
    }

    private void scheduleExpiry(long atMs) {
        if (atMs == Long.MAX_VALUE || (expiryTimer != null && expiryMs <= atMs)) return;
        if (expiryTimer != null) expiryTimer.cancel();
        expiryMs = atMs;
        long delayMs = Math.max(0, atMs - context.nowMs());
        expiryTimer = shard.loop().schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), this::expireLocks);
    }

    private void expireLocks() {
        expiryTimer = null;
        if (state == null || refusal != Errors.NONE) return;
        var records = state.records();
        long expired = records.expireLocks(settings().limits(), context.nowMs());
        if (expired > 0) counters().onTimeout(expired);
        onReleased();
        scheduleExpiry(records.nextTimeMs(context.nowMs()));
    }

    /// Members have finished or released records.
    private void onReleased() {
        if (state == null) return;
        countArchived(state.records());
        state.writer().storeChanges();
        state.deadLetters().send();
        if (settings().limits().backoff().firstMs() > 0)
            scheduleExpiry(state.records().nextTimeMs(context.nowMs()));
        notifyNext();
    }

    private void countArchived(InFlightRecords records) {
        long count = records.takeDeadCount();
        if (count > 0) counters().onArchived(count);
    }

    /// A member does not fetch from this partition any more. It keeps what it has, until the locks expire.
    void leave(String member) {
        if (sessions.containsKey(member)) leaving.add(member);
        removeLeaving();
    }

    /// Forgets members that have left and have no records any more.
    void removeLeaving() {
        leaving.removeIf(member -> {
            if (state != null && state.records().hasAny(member)) return false;
            sessions.remove(member);
            return true;
        });
    }

    /// A share session has ended: the member does not get to process what it has. If the member has a newer
    /// session, that one continues.
    void endSession(String member, long session) {
        if (!sessions.remove(member, session)) return;
        leaving.remove(member);
        if (state != null) state.records().release(member, settings().limits());
        onReleased();
    }

    @Override
    public void onStored() {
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
        partition.removeListener(partitionListener);
        if (state != null) {
            state.writer().close(refusal);
            state.check().close();
            state.deadLetters().close();
        }
        notifyAllWaiting();
    }

    /// Why it was closed; NONE while it is open.
    Errors refusal() {
        return refusal;
    }

    /// The errors of the store as Kafka's leaders pass them on.
    private static Errors clientError(Errors code) {
        return switch (code) {
            case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH, NOT_LEADER_OR_FOLLOWER -> Errors.NOT_LEADER_OR_FOLLOWER;
            case GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID -> code;
            default -> Errors.UNKNOWN_SERVER_ERROR;
        };
    }
}
