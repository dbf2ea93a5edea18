package io.millrace.client.deadletter;

import io.millrace.model.record.LogRecord;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds out for each dead letter of a topic whether it was sent back, while the topic is read from its beginning,
/// and notes those that are sent back now. Not thread-safe.
public final class DeadLetterStates {

    /// Duplicates are close to each other, so it is enough to remember this many records.
    private static final int MAX_REMEMBERED = 100_000;

    /// What has become of a dead letter.
    public enum State {

        /// Not sent back.
        WAITING,

        /// Sent back to its source.
        REDRIVEN,

        /// An earlier dead letter is about the same record. That happens if a node fails while it writes dead
        /// letters.
        DUPLICATE;

        /// As users see it.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The first dead letter about a record.
    ///
    /// @param index  how many dead letters are before it in its partition
    /// @param isSent whether it was sent back
    record First(int partition, long offset, long index, boolean isSent) {}

    private record SourceRecord(String topic, int partition, long offset, String group) {

        private static SourceRecord of(DeadLetterOrigin origin) {
            return new SourceRecord(origin.topic(), origin.partition(), origin.offset(), origin.group());
        }
    }

    private final Map<Integer, RedriveProgress> progress;

    /// The progress that has to be stored.
    private final Map<Integer, RedriveProgress> changes = new TreeMap<>();

    /// The end of the last dead letter of each partition, and of the one before it.
    private final Map<Integer, Long> ends = new TreeMap<>();

    private final Map<Integer, Long> previousEnds = new TreeMap<>();

    /// How many dead letters of each partition were read.
    private final Map<Integer, Long> counts = new TreeMap<>();

    /// The records that the last dead letters are about.
    private final Map<SourceRecord, First> remembered = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<SourceRecord, First> eldest) {
            return size() > MAX_REMEMBERED;
        }
    };

    /// @param progress as it is stored, by partition
    public DeadLetterStates(Map<Integer, RedriveProgress> progress) {
        this.progress = new TreeMap<>(progress);
    }

    /// The next record of a partition, with its state.
    public DeadLetter next(int partition, LogRecord record) {
        long offset = record.offset();
        previousEnds.put(partition, ends.getOrDefault(partition, 0L));
        ends.put(partition, offset + 1);
        long index = counts.merge(partition, 1L, Long::sum) - 1;
        var origin = DeadLetterOrigin.of(record.headers()).orElse(null);
        var known = progress.get(partition);
        boolean isDone = known != null && known.isDone(offset);
        boolean isDuplicate = origin != null
                && origin.offset() >= 0
                && remembered.putIfAbsent(SourceRecord.of(origin), new First(partition, offset, index, isDone)) != null;
        var state = isDone ? State.REDRIVEN : isDuplicate ? State.DUPLICATE : State.WAITING;
        return new DeadLetter(partition, record, origin, state);
    }

    /// The last dead letter of this partition is being sent back, or is a duplicate of one that was. A duplicate
    /// is noted too, so that it is not sent when the other one is deleted.
    void setDone(int partition, @Nullable DeadLetterOrigin origin) {
        if (origin != null)
            remembered.computeIfPresent(
                    SourceRecord.of(origin),
                    (_, first) -> new First(first.partition(), first.offset(), first.index(), true));
        var known = progress.computeIfAbsent(partition, _ -> RedriveProgress.none());
        // with the offsets before it that have no record, so that there are fewer gaps
        known.add(previousEnds.getOrDefault(partition, 0L), ends.getOrDefault(partition, 0L));
        changes.put(partition, known);
    }

    /// The first dead letter about the same record; null if it is not known any more.
    @Nullable
    First firstAbout(@Nullable DeadLetterOrigin origin) {
        return origin == null ? null : remembered.get(SourceRecord.of(origin));
    }

    /// Whether the record of a duplicate was sent back.
    boolean wasSent(@Nullable DeadLetterOrigin origin) {
        var first = firstAbout(origin);
        return first != null && first.isSent();
    }

    /// The progress that has changed since the last call, by partition. It must be stored in one transaction with
    /// the records.
    public Map<Integer, RedriveProgress> takeChanges() {
        var taken = new TreeMap<>(changes);
        changes.clear();
        return taken;
    }
}
