package io.millrace.cli.records;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.FieldFilter;
import io.millrace.model.Split;
import io.millrace.model.Splits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The poll loop of `consume`: prints records until all partitions are at their end, the maximum is reached, or
/// the user interrupts.
///
/// **Offsets are committed only after the records before them are printed and flushed.** After a crash a record
/// may be printed twice, but is never skipped. The position is also committed in partitions without records.
/// Otherwise a group that starts at the end would skip the records that arrive between two runs.
final class ConsumeLoop {

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(250);
    private static final long CHECK_INTERVAL_NS = Duration.ofSeconds(1).toNanos();

    /// Children that the group has not assigned to this member by then are taken to be with other members.
    private static final long CHILDREN_TIMEOUT_NS = Duration.ofSeconds(10).toNanos();

    /// For how long a corrupt record is fetched again, and how often.
    static final Duration REFETCH_TIME = Duration.ofSeconds(5);

    private static final long REFETCH_INTERVAL_NS = Duration.ofMillis(100).toNanos();

    private final Consumer<byte[], byte[]> consumer;
    private final RecordPrinter printer;
    private final long maxRecords;
    private final StopRequest stopRequest;
    private final Duration refetchTime;

    /// Null if records are printed as they are.
    private @Nullable RecordDecoding decoder;

    /// Null if all records are printed.
    private @Nullable FieldFilter filter;

    private final Map<TopicPartition, Long> endOffsets = new HashMap<>();
    /// The offset of the first record that was fetched but not printed, by partition.
    private final Map<TopicPartition, Long> firstUnprinted = new HashMap<>();

    private final Map<TopicPartition, OffsetAndMetadata> committable = new HashMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
    private BooleanSupplier hasTopicChanged = () -> false;
    private Supplier<Splits> splits = () -> Splits.NONE;
    private boolean readsNewPartitions;

    /// Whether the positions are those of a deleted topic.
    private boolean arePositionsStale;

    /// The partitions that are paused for their ancestors.
    private final Set<TopicPartition> waiting = new HashSet<>();

    private long printed;
    private long lastCheckNs = System.nanoTime();

    /// The last corrupt record, and when it was first received.
    private @Nullable DamagedRecordException lastDamage;

    private long firstDamageNs;

    /// @param maxRecords  the maximum number of records to print
    /// @param refetchTime see [#REFETCH_TIME]
    ConsumeLoop(
            Consumer<byte[], byte[]> consumer,
            RecordPrinter printer,
            long maxRecords,
            StopRequest stopRequest,
            Duration refetchTime) {
        this.consumer = consumer;
        this.printer = printer;
        this.maxRecords = maxRecords;
        this.stopRequest = stopRequest;
        this.refetchTime = refetchTime;
    }

    void decodeWith(RecordDecoding decoding) {
        decoder = decoding;
    }

    /// Drops all positions when the topic was created again. That is asked before each commit, and every second.
    void restartWhen(BooleanSupplier isRecreated) {
        hasTopicChanged = isRecreated;
    }

    /// Without a group, begins a partition only after the earlier records of its keys.
    ///
    /// @param addsChildren whether to read the partitions of later growths too
    void readParentsFirst(Supplier<Splits> ofTopic, boolean addsChildren) {
        splits = ofTopic;
        readsNewPartitions = addsChildren;
    }

    /// Prints only the records whose decoded value matches.
    void select(FieldFilter field) {
        filter = field;
    }

    /// Reads without a group, from the offsets `begin` up to the offsets `end`.
    ///
    /// @param end exclusive; empty to continue until interrupted
    void consumeAssigned(Map<TopicPartition, Long> begin, Map<TopicPartition, Long> end) throws DamagedRecordException {
        consumer.assign(begin.keySet());
        begin.forEach(consumer::seek);
        endOffsets.putAll(end);
        boolean bounded = !end.isEmpty();
        if (bounded) pauseAtEnd();
        while (shouldContinue() && !(bounded && areAllAtEnd(begin.keySet()))) {
            if (readsNewPartitions) assignChildren();
            pauseChildren();
            poll();
            if (bounded) pauseAtEnd();
            else if (System.nanoTime() - lastCheckNs > CHECK_INTERVAL_NS && checkTopic())
                consumer.seekToBeginning(consumer.assignment());
        }
    }

    private void assignChildren() {
        var all = new HashSet<>(consumer.assignment());
        var topic = all.iterator().next().topic();
        for (var growth : splits.get().growths())
            for (int child = all.size(); child < growth.to(); child++) all.add(new TopicPartition(topic, child));
        if (all.size() > consumer.assignment().size()) consumer.assign(all);
    }

    /// Pauses the partitions with an ancestor that is read too, and has reached neither its split nor its end.
    private void pauseChildren() {
        var assigned = consumer.assignment();
        for (var partition : assigned) {
            boolean waits = splits.get().before(partition.partition()).stream().anyMatch(split -> {
                var parent = new TopicPartition(partition.topic(), split.parent());
                return assigned.contains(parent) && !hasPassed(parent, split);
            });
            if (waits && waiting.add(partition)) consumer.pause(List.of(partition));
            if (!waits && waiting.remove(partition)) consumer.resume(List.of(partition));
        }
    }

    private boolean hasPassed(TopicPartition parent, Split split) {
        long position = positionIfKnown(parent).orElse(0);
        if (split.isPassedAt(position) || position >= endOffsets.getOrDefault(parent, Long.MAX_VALUE)) return true;
        // a log that has lost records may end before its split
        return split.isFinal() && consumer.currentLag(parent).orElse(1) == 0;
    }

    /// Reads as a member of a group, from the committed offsets.
    ///
    /// @param bounded whether to stop at the end offsets that the partitions have when they are assigned
    /// @param timeout how long joining the group may take
    void consumeInGroup(String topic, boolean bounded, Duration timeout)
            throws CommandException, DamagedRecordException {
        var membership = new Membership(bounded);
        consumer.subscribe(List.of(topic), membership);
        try {
            while (shouldContinue()) {
                if (arePositionsStale) {
                    consumer.unsubscribe();
                    arePositionsStale = false;
                    membership.awaitAssignment();
                    consumer.subscribe(List.of(topic), membership);
                }
                poll();
                updateCommittable();
                if (!membership.hasJoined) {
                    if (System.nanoTime() - membership.joiningSinceNs > timeout.toNanos()) throw joinTimedOut(timeout);
                    continue;
                }
                // After the maximum, fetched records are dropped, so the positions do not show what was printed.
                if (bounded && shouldContinue()) {
                    fetchEndOffsets();
                    pauseAtEnd();
                    if (!areAllAtEnd(consumer.assignment())) membership.busyNs = System.nanoTime();
                    else if (!lacksChildren() || System.nanoTime() - membership.busyNs > CHILDREN_TIMEOUT_NS) break;
                    else commit();
                }
                if (System.nanoTime() - lastCheckNs > CHECK_INTERVAL_NS) commit();
            }
        } finally {
            // Also if the output cannot be written any more: commits what was printed, not the rest.
            stopRequest.commit(this::commit);
        }
    }

    /// The group gets the children of a partition only after a commit.
    private boolean lacksChildren() {
        return !hasNoPartitions()
                && splits.get().growths().stream()
                        .anyMatch(growth -> growth.to() > consumer.assignment().size());
    }

    /// Updates the offsets that may be committed: all records before them are printed and flushed. They are
    /// positions, so they also pass transaction markers and gaps left by compaction.
    private void updateCommittable() {
        for (var partition : consumer.assignment()) {
            long first = firstUnprinted.getOrDefault(partition, Long.MAX_VALUE);
            positionIfKnown(partition)
                    .ifPresent(next -> committable.put(partition, new OffsetAndMetadata(Math.min(next, first))));
        }
    }

    /// Empty until the consumer has looked up where this group starts in the partition.
    private OptionalLong positionIfKnown(TopicPartition partition) {
        try {
            return OptionalLong.of(consumer.position(partition, Duration.ZERO));
        } catch (TimeoutException | WakeupException _) {
            // A wakeup follows a stop request, which ends the loop.
            return OptionalLong.empty();
        }
    }

    /// Whether the group has assigned no partition to this member.
    boolean hasNoPartitions() {
        return consumer.assignment().isEmpty();
    }

    private boolean shouldContinue() {
        return printed < maxRecords && !stopRequest.isRequested();
    }

    private void poll() throws DamagedRecordException {
        try {
            for (var record : consumer.poll(POLL_TIMEOUT)) print(record);
        } catch (WakeupException e) {
            if (!stopRequest.isRequested()) throw e;
        } catch (KafkaException e) {
            var partition = UnreadableOffsets.partitionOf(e);
            if (partition.isEmpty()) throw e;
            onDamage(new DamagedRecordException(partition.get(), consumer.position(partition.get()), e));
        }
        printer.out().flush();
    }

    /// Fetches a record again that was received corrupt: the broker notices that, and soon another replica leads.
    ///
    /// @throws DamagedRecordException when that has not helped, or the broker says that no replica has the record
    private void onDamage(DamagedRecordException damage) throws DamagedRecordException {
        long nowNs = System.nanoTime();
        if (!damage.isSameRecord(lastDamage)) firstDamageNs = nowNs;
        lastDamage = damage;
        if (damage.isRefusedByBroker() || nowNs - firstDamageNs > refetchTime.toNanos()) throw damage;
        consumer.seek(damage.partition(), damage.offset());
        LockSupport.parkNanos(REFETCH_INTERVAL_NS);
    }

    private void print(ConsumerRecord<byte[], byte[]> record) {
        var partition = new TopicPartition(record.topic(), record.partition());
        if (printed >= maxRecords || record.offset() >= endOffsets.getOrDefault(partition, Long.MAX_VALUE)) {
            firstUnprinted.putIfAbsent(partition, record.offset());
            return;
        }
        var shown = decoder == null ? record : decoder.decode(record);
        if (filter != null && (shown.value() == null || !filter.matches(Utils.utf8(shown.value())))) return;
        printer.print(shown);
        printed++;
    }

    private void fetchEndOffsets() {
        var unknown = new ArrayList<>(consumer.assignment());
        unknown.removeAll(endOffsets.keySet());
        if (!unknown.isEmpty()) endOffsets.putAll(consumer.endOffsets(unknown));
    }

    /// Pauses partitions that are at their end, so that only the others are fetched.
    private void pauseAtEnd() {
        var ended = consumer.assignment().stream().filter(this::isAtEnd).toList();
        if (!ended.isEmpty()) consumer.pause(ended);
    }

    private boolean areAllAtEnd(Set<TopicPartition> partitions) {
        return partitions.stream().allMatch(this::isAtEnd);
    }

    private boolean isAtEnd(TopicPartition partition) {
        return consumer.position(partition) >= endOffsets.getOrDefault(partition, Long.MAX_VALUE);
    }

    private boolean checkTopic() {
        lastCheckNs = System.nanoTime();
        return hasTopicChanged.getAsBoolean();
    }

    private void commit() {
        arePositionsStale |= checkTopic();
        if (arePositionsStale) return;
        var changed = new HashMap<>(committable);
        changed.entrySet().removeAll(committed.entrySet());
        if (changed.isEmpty()) return;
        consumer.commitSync(changed);
        committed.putAll(changed);
    }

    private static CommandException joinTimedOut(Duration timeout) {
        return new CommandException(
                ExitCode.UNREACHABLE,
                "could not join the group within " + DurationFormat.formatSeconds(timeout),
                "the group waits for the session timeout of a dead member: wait longer with --timeout 60s");
    }

    /// Commits and discards offsets when the group revokes partitions.
    private final class Membership implements ConsumerRebalanceListener {

        private final boolean isBounded;
        private boolean hasJoined;
        private long joiningSinceNs = System.nanoTime();

        /// When it last had something to read.
        private long busyNs;

        Membership(boolean isBounded) {
            this.isBounded = isBounded;
        }

        /// A member may have no partitions during a rebalance, which a bounded run must not take for its end.
        void awaitAssignment() {
            if (isBounded) hasJoined = false;
            joiningSinceNs = System.nanoTime();
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            hasJoined = true;
            busyNs = System.nanoTime();
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            if (!partitions.isEmpty()) commit();
            discard(partitions);
        }

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {
            discard(partitions);
        }

        private void discard(Collection<TopicPartition> partitions) {
            for (var offsets : List.of(endOffsets, firstUnprinted, committable, committed))
                offsets.keySet().removeAll(partitions);
            awaitAssignment();
        }
    }
}
