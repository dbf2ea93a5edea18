package io.millrace.client.deadletter;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.config.DeadLetterSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.jspecify.annotations.Nullable;

/// Which dead letters of a partition were sent back to their source.
///
/// It is stored as the committed offset of a consumer group, in one transaction with the records. All dead letters
/// before the offset are done. Those after it that are done too, because others were left out, are in the metadata
/// of the offset: pairs of a gap and a length, as [NumberText].
///
/// Not thread-safe.
public final class RedriveProgress {

    /// The default limit of `offset.metadata.max.bytes` is a little higher.
    public static final int MAX_METADATA_LENGTH = 4_000;

    private long next;

    /// The end of each range after `next`, by its first offset.
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    private RedriveProgress(long next) {
        this.next = next;
    }

    /// The name of the group that stores the progress, and of the transactional id. It begins with the topic's
    /// name, so users with rights for a prefix have them here too.
    public static String groupOf(String topic) {
        return topic + DeadLetterSettings.REDRIVE_SUFFIX;
    }

    /// Whether a group stores such progress. A group of applications with a similar name has a protocol.
    public static boolean isStoredIn(ListedGroup group) {
        return group.groupId().endsWith(DeadLetterSettings.REDRIVE_SUFFIX)
                && group.protocolType().isEmpty();
    }

    /// Nothing is done yet.
    public static RedriveProgress none() {
        return new RedriveProgress(0);
    }

    /// @param offset   the committed offset
    /// @param metadata its metadata; ignored if it is not from here
    public static RedriveProgress of(long offset, @Nullable String metadata) {
        var progress = new RedriveProgress(offset);
        var numbers = metadata == null ? List.<Long>of() : NumberText.read(metadata);
        if (numbers.size() % 2 != 0) return progress;
        long position = offset;
        for (int i = 0; i < numbers.size(); i += 2) {
            long first = position + numbers.get(i);
            position = first + numbers.get(i + 1);
            progress.add(first, position);
        }
        return progress;
    }

    RedriveProgress copy() {
        var copy = new RedriveProgress(next);
        copy.ranges.putAll(ranges);
        return copy;
    }

    public boolean isDone(long offset) {
        if (offset < next) return true;
        var range = ranges.floorEntry(offset);
        return range != null && offset < range.getValue();
    }

    /// How many of the offsets from `first` to `end`, which is exclusive, are done.
    public long countDone(long first, long end) {
        long count = Math.max(0, Math.min(next, end) - first);
        for (var range : ranges.entrySet())
            count += Math.max(0, Math.min(range.getValue(), end) - Math.max(range.getKey(), first));
        return count;
    }

    /// Adds the offsets from `first` to `end`, which is exclusive.
    public void add(long first, long end) {
        if (end <= Math.max(first, next)) return;
        long from = first;
        long to = end;
        for (Map.Entry<Long, Long> other; (other = ranges.floorEntry(to)) != null && other.getValue() >= from; ) {
            from = Math.min(from, other.getKey());
            to = Math.max(to, other.getValue());
            ranges.remove(other.getKey());
        }
        if (from <= next) next = to;
        else ranges.put(from, to);
    }

    /// Forgets the offsets from `end` on, because their records are lost and other dead letters will get them.
    public void truncate(long end) {
        next = Math.min(next, end);
        ranges.tailMap(end).clear();
        ranges.replaceAll((_, rangeEnd) -> Math.min(rangeEnd, end));
    }

    /// The offset to commit.
    public long offset() {
        return next;
    }

    /// The metadata to commit with it; not longer than [#MAX_METADATA_LENGTH], or it cannot be committed.
    public String metadata() {
        var numbers = new ArrayList<Long>();
        long position = next;
        for (var range : ranges.entrySet()) {
            numbers.add(range.getKey() - position);
            numbers.add(range.getValue() - range.getKey());
            position = range.getValue();
        }
        return NumberText.write(numbers, MAX_METADATA_LENGTH);
    }

    /// What was sent back until now, by partition.
    ///
    /// @param isStable whether to wait for the open transaction of a redrive, which otherwise does not count
    public static Map<Integer, RedriveProgress> read(
            RequestSender kafka, String topic, Collection<Integer> partitions, boolean isStable)
            throws IOException, InterruptedException {
        var progress = new TreeMap<Integer, RedriveProgress>();
        new CoordinatorRequests(groupOf(topic))
                .committed(kafka, Map.of(topic, partitions), isStable)
                .getOrDefault(topic, Map.of())
                .forEach((partition, offset) -> progress.put(partition, of(offset.offset(), offset.metadata())));
        return progress;
    }

    /// The same without waiting; null if the user may not know it.
    static @Nullable Map<Integer, RedriveProgress> readIfPermitted(
            RequestSender kafka, String topic, Collection<Integer> partitions)
            throws IOException, InterruptedException {
        try {
            return read(kafka, topic, partitions, false);
        } catch (ClientException e) {
            if (e.isMissingRight()) return null;
            throw e;
        }
    }
}
