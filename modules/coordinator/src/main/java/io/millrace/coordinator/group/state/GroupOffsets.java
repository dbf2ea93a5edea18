package io.millrace.coordinator.group.state;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A group's committed offsets, and those of open transactions. They survive when members leave or the group
/// changes its protocol.
public final class GroupOffsets {

    /// The heap of an offset in an open transaction.
    private static final int PENDING_BYTES = 320;

    /// Beyond that, the producer that has not committed for longest is forgotten.
    private static final int MAX_COMMITTERS = 1_024;

    private static final long COMMITTER_BYTES = 72;

    private final Map<String, TopicOffsets> byTopic = LinkedHashMap.newLinkedHashMap(1);

    /// Offsets of open transactions, by topic and partition.
    private final Map<String, Map<Integer, PendingTxnOffsets>> pending = new TreeMap<>();

    /// Null until a transaction commits offsets.
    private @Nullable LinkedHashSet<Long> committers;

    private SplitProgress splitProgress = SplitProgress.NONE;
    private long heapBytes;
    private long lastCommitMs;

    /// Whether there are neither committed offsets nor offsets of open transactions.
    public boolean isEmpty() {
        return byTopic.isEmpty() && pending.isEmpty();
    }

    /// The approximate memory of the offsets, including those of open transactions.
    public long heapBytes() {
        return heapBytes + committers().size() * COMMITTER_BYTES + splitProgress.heapBytes();
    }

    /// The ids of the producers whose transactions have committed offsets lately.
    public Set<Long> committers() {
        return committers == null ? Set.of() : Collections.unmodifiableSet(committers);
    }

    public SplitProgress splitProgress() {
        return splitProgress;
    }

    public void apply(SplitRecord record) {
        if (splitProgress.equals(SplitProgress.NONE)) splitProgress = new SplitProgress();
        splitProgress.apply(record);
    }

    public void forgetSplitProgress() {
        splitProgress = SplitProgress.NONE;
    }

    /// In how many partitions an offset is committed.
    public int committedCount() {
        int count = 0;
        for (var offsets : byTopic.values()) count += offsets.size();
        return count;
    }

    /// The time of the latest commit, in milliseconds since 1970; 0 for none.
    public long lastCommitMs() {
        return lastCommitMs;
    }

    /// The topics that have committed offsets.
    public Set<String> committedTopics() {
        return Collections.unmodifiableSet(byTopic.keySet());
    }

    /// A copy of the committed offsets of a topic, by partition.
    public Map<Integer, CommittedOffset> ofTopic(String topic) {
        var topicOffsets = byTopic.get(topic);
        return topicOffsets == null ? Map.of() : topicOffsets.toMap();
    }

    /// Visits the committed offsets of each topic, by partition.
    public void forEach(BiConsumer<String, Map<Integer, CommittedOffset>> consumer) {
        byTopic.forEach((topic, offsets) -> consumer.accept(topic, offsets.toMap()));
    }

    public @Nullable CommittedOffset committed(String topic, int partition) {
        var topicOffsets = byTopic.get(topic);
        return topicOffsets == null ? null : topicOffsets.get(partition);
    }

    public void commit(String topic, int partition, CommittedOffset offset) {
        put(topic, partition, offset);
        var pendingOffsets = pending(topic, partition);
        if (pendingOffsets != null) pendingOffsets.supersedeAll();
    }

    public void delete(String topic, int partition) {
        removePending(topic, partition);
        var topicOffsets = byTopic.get(topic);
        if (topicOffsets == null) return;
        heapBytes -= topicOffsets.heapBytes();
        topicOffsets.remove(partition);
        if (topicOffsets.isEmpty()) byTopic.remove(topic);
        else heapBytes += topicOffsets.heapBytes();
    }

    /// Adds an offset that takes effect when the producer's open transaction is committed.
    public void addPending(long producerId, String topic, int partition, CommittedOffset offset) {
        if (!isPending(topic, partition)) heapBytes += PENDING_BYTES;
        pending.computeIfAbsent(topic, _ -> new TreeMap<>())
                .computeIfAbsent(partition, _ -> new PendingTxnOffsets())
                .add(producerId, offset);
    }

    /// Ends the producer's transaction for one partition.
    public void endTransaction(long producerId, boolean isCommit, String topic, int partition) {
        var pendingOffsets = pending(topic, partition);
        if (pendingOffsets == null) return;
        var offset = pendingOffsets.endTransaction(producerId, isCommit);
        if (offset != null) put(topic, partition, offset);
        if (pendingOffsets.isEmpty()) removePending(topic, partition);
        if (isCommit) addCommitter(producerId);
    }

    private void addCommitter(long producerId) {
        if (committers == null) committers = new LinkedHashSet<>();
        committers.addLast(producerId);
        if (committers.size() > MAX_COMMITTERS) committers.removeFirst();
    }

    /// Whether an open transaction may change the committed offset.
    public boolean isPending(String topic, int partition) {
        return pending(topic, partition) != null;
    }

    public boolean hasPending() {
        return !pending.isEmpty();
    }

    /// The topics that have offsets, committed or in open transactions.
    public Set<String> topics() {
        var topics = new LinkedHashSet<>(byTopic.keySet());
        topics.addAll(pending.keySet());
        return topics;
    }

    /// The partitions of a topic that have such offsets.
    public Set<Integer> partitions(String topic) {
        var partitions = new TreeSet<>(ofTopic(topic).keySet());
        partitions.addAll(pending.getOrDefault(topic, Map.of()).keySet());
        return partitions;
    }

    /// Whether all offsets of a partition can belong to the topic with this id.
    public boolean mayBelongTo(Uuid id, String topic, int partition) {
        var offset = committed(topic, partition);
        var pendingOffsets = pending(topic, partition);
        return (offset == null || offset.mayBelongTo(id)) && (pendingOffsets == null || pendingOffsets.mayBelongTo(id));
    }

    private @Nullable PendingTxnOffsets pending(String topic, int partition) {
        var topicOffsets = pending.get(topic);
        return topicOffsets == null ? null : topicOffsets.get(partition);
    }

    private void put(String topic, int partition, CommittedOffset offset) {
        var topicOffsets = byTopic.get(topic);
        if (topicOffsets == null) {
            topicOffsets = new TopicOffsets(offset);
            byTopic.put(topic.intern(), topicOffsets); // all groups share the name
        } else {
            heapBytes -= topicOffsets.heapBytes();
        }
        topicOffsets.put(partition, offset);
        lastCommitMs = Math.max(lastCommitMs, offset.commitTimeMs());
        heapBytes += topicOffsets.heapBytes();
    }

    private void removePending(String topic, int partition) {
        var topicOffsets = pending.get(topic);
        if (topicOffsets == null || topicOffsets.remove(partition) == null) return;
        heapBytes -= PENDING_BYTES;
        if (topicOffsets.isEmpty()) pending.remove(topic);
    }
}
