package io.millrace.client.deadletter;

import io.millrace.client.Failure;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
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

    /// A dead letter with the offsets before it that have no record. They are done with it, so that the progress
    /// has fewer gaps.
    ///
    /// @param source null if it is not known which record it is about
    record Place(
            int partition, OffsetRange offsets, @Nullable SourceRecord source) {}

    /// Identifies the record that a dead letter is about. Its place is not enough: offsets are used again after a
    /// restore, after an unclean election, and by a new topic with the same name.
    ///
    /// @param checksum of the timestamp and the content of the record, as far as the dead letter has them
    record SourceRecord(String topic, @Nullable Uuid topicId, int partition, long offset, String group, long checksum) {

        private static @Nullable SourceRecord of(@Nullable DeadLetterOrigin origin, LogRecord letter) {
            if (origin == null || origin.offset() < 0) return null;
            return new SourceRecord(
                    origin.topic(),
                    origin.topicId(),
                    origin.partition(),
                    origin.offset(),
                    origin.group(),
                    checksumOf(origin, letter));
        }

        private static long checksumOf(DeadLetterOrigin origin, LogRecord letter) {
            var checksum = new CRC32C();
            update(checksum, origin.sourceTimestampMs(letter));
            update(checksum, letter.key());
            update(checksum, letter.value());
            // Only nodes write the id. Applications may add other headers with each attempt, as for tracing.
            if (origin.topicId() == null) return checksum.getValue();
            for (var header : origin.sourceHeaders(letter.headers())) {
                update(checksum, StandardCharsets.UTF_8.encode(header.key()));
                update(checksum, header.value());
            }
            return checksum.getValue();
        }

        private static void update(CRC32C checksum, @Nullable ByteBuffer field) {
            update(checksum, field == null ? -1 : field.remaining());
            if (field != null) checksum.update(field.duplicate());
        }

        private static void update(CRC32C checksum, long number) {
            checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
        }
    }

    private final Map<Integer, RedriveProgress> progress;

    /// The progress that has to be stored.
    private final Map<Integer, RedriveProgress> changes = new TreeMap<>();

    /// The last dead letter of each partition.
    private final Map<Integer, Place> lastPlaces = new TreeMap<>();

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

        long index = counts.merge(partition, 1L, Long::sum) - 1;
        var origin = DeadLetterOrigin.of(record.headers()).orElse(null);
        var source = SourceRecord.of(origin, record);
        var previous = lastPlaces.get(partition);
        long first = previous == null ? 0 : Math.min(offset, previous.offsets().end());
        lastPlaces.put(partition, new Place(partition, new OffsetRange(first, offset + 1), source));
        var known = progress.get(partition);
        boolean isDone = known != null && known.isDone(offset);
        boolean isDuplicate =
                source != null && remembered.putIfAbsent(source, new First(partition, offset, index, isDone)) != null;
        var state = isDone ? State.REDRIVEN : isDuplicate ? State.DUPLICATE : State.WAITING;
        return new DeadLetter(partition, record, origin, state);
    }

    /// Where the dead letter is that [#next] has returned last for this partition.
    Place lastPlace(int partition) {
        return Objects.requireNonNull(lastPlaces.get(partition));
    }

    /// A dead letter is written to its source, or is a duplicate of one that was. A duplicate is noted too, so
    /// that it is not sent when the other one is deleted.
    void setDone(Place place) {
        if (place.source() != null)
            remembered.computeIfPresent(
                    place.source(), (_, first) -> new First(first.partition(), first.offset(), first.index(), true));
        var known = progress.computeIfAbsent(place.partition(), _ -> RedriveProgress.none());
        known.add(place.offsets().first(), place.offsets().end());
        changes.put(place.partition(), known);
    }

    /// Why the progress could not be stored if these dead letters were done too; empty if it could.
    Optional<Failure.TooManyGaps> overflow(List<Place> places) {
        var planned = new TreeMap<Integer, RedriveProgress>();
        changes.forEach((partition, known) -> planned.put(partition, known.copy()));
        for (var place : places)
            planned.computeIfAbsent(
                            place.partition(),
                            partition -> progress.getOrDefault(partition, RedriveProgress.none())
                                    .copy())
                    .add(place.offsets().first(), place.offsets().end());
        return planned.entrySet().stream()
                .filter(each -> each.getValue().metadata().length() > RedriveProgress.MAX_METADATA_LENGTH)
                .map(each ->
                        new Failure.TooManyGaps(each.getKey(), each.getValue().offset()))
                .findFirst();
    }

    /// The first dead letter about the same record; null if it is not known any more.
    @Nullable
    First firstAbout(DeadLetter letter) {
        var source = SourceRecord.of(letter.origin(), letter.record());
        return source == null ? null : remembered.get(source);
    }

    /// Whether the record of a duplicate was sent back.
    boolean wasSent(DeadLetter duplicate) {
        var first = firstAbout(duplicate);
        return first != null && first.isSent();
    }

    /// Whether there is progress to store.
    boolean hasChanges() {
        return !changes.isEmpty();
    }

    /// The progress that has changed since the last call, by partition. It must be stored in one transaction with
    /// the records.
    public Map<Integer, RedriveProgress> takeChanges() {
        var taken = new TreeMap<>(changes);
        changes.clear();
        return taken;
    }
}
