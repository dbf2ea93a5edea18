package io.millrace.client.deadletter;

import io.millrace.client.deadletter.DeadLetterStates.State;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides which dead letters of a topic are sent back to their source, and counts them.
///
/// The caller reads the topic from its beginning, and calls [#next] for each dead letter. For a candidate it looks
/// up the source, asks [#isConfirmed], and sends what [#complete] returns. Not thread-safe.
public final class Redrive {

    /// A dead letter that is sent back if its source exists and its record is known.
    public record Candidate(DeadLetter letter, DeadLetterOrigin origin) {

        /// Whether the record has to be read from its source, because the dead letter has no copy of it. It is at
        /// the partition and offset of `origin`.
        ///
        /// @param partitions of the source; 0 if it does not exist
        public boolean isAtSource(int partitions) {
            return origin.isReference(letter.record()) && origin.partition() < partitions && origin.hasPlace();
        }
    }

    /// A record for the source.
    ///
    /// @param partition -1 if its key decides
    public record SourceRecord(
            String topic,
            int partition,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            List<Header> headers) {}

    /// Asks the cluster whether dead letters may go to a topic: anybody who may write them can forge their
    /// headers.
    ///
    /// @param <E> what the question can throw
    @FunctionalInterface
    public interface SourceCheck<E extends Exception> {
        /// Why not; empty if they may.
        Optional<String> obstacle(String source) throws E, InterruptedException;
    }

    /// The dead letters that name a topic which the cluster does not confirm as their source.
    public record Unconfirmed(long records, String reason) {}

    /// What was sent and left out. Dead letters that were sent before, or are not selected, are not counted.
    ///
    /// @param sources        the records that were sent, by topic
    /// @param duplicates     left out, because an earlier dead letter is about the same record
    /// @param withoutSource  left out, because no header names the source, or it does not exist
    /// @param withoutContent left out, because they have no copy of their record, and it cannot be read
    /// @param unconfirmed    left out, because their headers may be forged, by the topic that they name
    /// @param hasMore        whether there are more than the user wants
    public record Result(
            Map<String, Long> sources,
            long duplicates,
            long withoutSource,
            long withoutContent,
            Map<String, Unconfirmed> unconfirmed,
            boolean hasMore) {

        /// How many were sent.
        public long redriven() {
            return sources.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private final String topic;
    private final DeadLetterSelection selection;
    private final DeadLetterStates states;
    private final Map<String, Long> sources = new TreeMap<>();
    private final Map<String, Unconfirmed> unconfirmed = new TreeMap<>();

    /// The answers of the cluster, for topics that exist.
    private final Map<String, Optional<String>> obstacles = new TreeMap<>();

    /// How many may still be sent.
    private long rest;

    private long duplicates;
    private long withoutSource;
    private long withoutContent;
    private boolean hasMore;

    /// @param topic  the dead-letter topic
    /// @param max    the most records to send
    /// @param states of its dead letters; those that are sent are noted there
    public Redrive(String topic, DeadLetterSelection selection, long max, DeadLetterStates states) {
        this.topic = topic;
        this.selection = selection;
        this.rest = max;
        this.states = states;
    }

    /// Takes the next dead letter. Null if it is left out.
    public @Nullable Candidate next(DeadLetter letter) {
        var origin = letter.origin();
        boolean isDuplicate = letter.state() == State.DUPLICATE;
        // Also one that is not selected: it would be sent after the first one was deleted.
        if (isDuplicate && states.wasSent(origin)) states.setDone(letter.partition(), origin);
        if (letter.state() == State.REDRIVEN || !selection.selects(letter)) return null;
        if (isDuplicate) {
            duplicates++;
            return null;
        }
        if (origin == null || origin.topic().equals(topic)) {
            withoutSource++;
            return null;
        }
        if (rest == 0) {
            hasMore = true;
            return null;
        }
        return new Candidate(letter, origin);
    }

    /// Whether the candidate may go to its source, which exists. Otherwise it is left out.
    public <E extends Exception> boolean isConfirmed(Candidate candidate, SourceCheck<E> check)
            throws E, InterruptedException {
        var source = candidate.origin().topic();
        var obstacle = obstacles.get(source);
        if (obstacle == null) {
            obstacle = check.obstacle(source);
            obstacles.put(source, obstacle);
        }
        obstacle.ifPresent(reason -> unconfirmed.merge(
                source, new Unconfirmed(1, reason), (before, _) -> new Unconfirmed(before.records() + 1, reason)));
        return obstacle.isEmpty();
    }

    /// The record to send, which counts as sent from now on. Null if the candidate is left out.
    ///
    /// @param partitions of the source; 0 if it does not exist
    /// @param found      if the candidate [Candidate#isAtSource], the first record from the wanted offset on; null
    ///                   if there is none, or the user may not read it
    public @Nullable SourceRecord complete(Candidate candidate, int partitions, @Nullable LogRecord found) {
        var letter = candidate.letter().record();
        var origin = candidate.origin();
        if (partitions == 0) {
            withoutSource++;
            return null;
        }
        boolean isCopy = !origin.isReference(letter);
        if (!isCopy && (found == null || !origin.isAbout(found, letter.timestampMs()))) {
            withoutContent++;
            return null;
        }
        var content = isCopy || found == null ? letter : found;
        rest--;
        sources.merge(origin.topic(), 1L, Long::sum);
        states.setDone(candidate.letter().partition(), origin);
        return new SourceRecord(
                origin.topic(),
                origin.partition() < partitions ? origin.partition() : -1,
                content.key(),
                content.value(),
                isCopy ? origin.sourceHeaders(letter.headers()) : content.headers());
    }

    /// Whether the rest of the topic need not be read: there are more than the user wants.
    public boolean hasMore() {
        return hasMore;
    }

    public Result result() {
        return new Result(
                new TreeMap<>(sources), duplicates, withoutSource, withoutContent, new TreeMap<>(unconfirmed), hasMore);
    }
}
