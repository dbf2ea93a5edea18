package io.millrace.client.deadletter;

import io.millrace.client.Failure;
import io.millrace.client.deadletter.DeadLetterStates.State;
import io.millrace.client.deadletter.RedriveOptions.Destination;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides which dead letters of a topic are sent back to their source, and counts them.
///
/// [RedriveRun] calls [#next] for each dead letter. For a candidate it looks up the source, sends what [#complete]
/// returns, and reports the outcome. Not thread-safe.
public final class Redrive {

    /// More dead letters that have failed are only counted.
    public static final int MAX_NAMED_FAILURES = 100;

    /// A dead letter that is sent back if its source exists and its record is known.
    record Candidate(DeadLetter letter, DeadLetterOrigin origin, DeadLetterStates.Place place) {

        /// Whether the record has to be read from its source, because the dead letter has no copy of it. It is at
        /// the partition and offset of `origin`.
        boolean isAtSource(RedriveSource source) {
            return origin.isReference(letter.record())
                    && origin.partition() < source.partitions()
                    && origin.hasPlace()
                    && !source.hasReplaced(origin);
        }

        /// Whether the dead letter has the timestamp of its record. That identifies it if the offset is reused.
        boolean hasTimestamp() {
            return origin.sourceTimestampMs(letter.record()) >= 0;
        }
    }

    /// A record for the source.
    ///
    /// @param partition -1 if its key decides
    record SourceRecord(
            String topic,
            int partition,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            List<Header> headers) {}

    /// A dead letter that could not be sent, and still waits.
    ///
    /// @param partition of the dead-letter topic
    /// @param offset    in the dead-letter topic
    /// @param source    the topic that it was to go to
    public record Failed(int partition, long offset, String source, Failure.Refused cause) {}

    /// The dead letters that name a topic which the cluster does not confirm as their source.
    public record Unconfirmed(long records, String reason) {}

    /// What was sent and left out. Dead letters that were sent before, or are not selected, are not counted.
    ///
    /// @param sources        the records that were sent, by topic
    /// @param addressed      those of them that went only to the share group that failed
    /// @param duplicates     left out, because an earlier dead letter is about the same record
    /// @param withoutSource  left out, because no header names the source, or it does not exist
    /// @param withoutContent left out, because they have no copy of their record, and it cannot be read
    /// @param unconfirmed    left out, because their headers may be forged, or their topic or their record may
    ///                       have been replaced, by the name of the topic
    /// @param failed         how many could not be sent
    /// @param failures       the first [#MAX_NAMED_FAILURES] of those
    /// @param hasMore        whether there are more than the user wants
    public record Result(
            Map<String, Long> sources,
            Map<String, Long> addressed,
            long duplicates,
            long withoutSource,
            long withoutContent,
            Map<String, Unconfirmed> unconfirmed,
            long failed,
            List<Failed> failures,
            boolean hasMore) {

        /// Who has got them: what the user has chosen, and otherwise `GROUP` if any went to a share group alone.
        public Destination to(RedriveOptions options) {
            return Objects.requireNonNullElse(
                    options.to(), addressed.isEmpty() ? Destination.TOPIC : Destination.GROUP);
        }

        /// How many were sent.
        public long redriven() {
            return sources.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    private final String topic;
    private final DeadLetterSelection selection;
    private final DeadLetterStates states;
    private final Map<String, Long> sources = new TreeMap<>();
    private final Map<String, Long> addressed = new TreeMap<>();
    private final Map<String, Unconfirmed> unconfirmed = new TreeMap<>();

    private final List<Failed> failures = new ArrayList<>();

    /// How many may still be sent.
    private long rest;

    private long duplicates;
    private long withoutSource;
    private long withoutContent;
    private long failed;
    private boolean hasMore;

    /// @param topic  the dead-letter topic
    /// @param max    the most records to send
    /// @param states of its dead letters; those that are sent are noted there
    Redrive(String topic, DeadLetterSelection selection, long max, DeadLetterStates states) {
        this.topic = topic;
        this.selection = selection;
        this.rest = max;
        this.states = states;
    }

    /// Whether [#next] has to know what has become of all earlier candidates to decide about a dead letter.
    boolean dependsOnOutcomes(DeadLetter letter) {
        return letter.state() == State.DUPLICATE || rest == 0;
    }

    /// Takes the dead letter that was read last. Null if it is left out.
    @Nullable
    Candidate next(DeadLetter letter) {
        var origin = letter.origin();
        boolean isDuplicate = letter.state() == State.DUPLICATE;
        // Also one that is not selected: it would be sent after the first one was deleted.
        if (isDuplicate && states.wasSent(letter)) states.setDone(states.lastPlace(letter.partition()));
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
        return new Candidate(letter, origin, states.lastPlace(letter.partition()));
    }

    /// Whether the candidate may go to the topic that its headers name. Otherwise it is left out.
    boolean isConfirmed(Candidate candidate, RedriveSource source) {
        var name = candidate.origin().topic();
        var reason = source.hasReplaced(candidate.origin())
                ? "topic %s was deleted and created again since".formatted(name)
                : source.obstacle();
        if (reason == null && candidate.isAtSource(source) && !candidate.hasTimestamp())
            reason = "it has neither a copy nor the timestamp of its record, and after a restore another record of %s"
                            .formatted(name)
                    + " may have that offset";
        if (reason == null || !source.exists()) return true;
        unconfirmed.merge(
                name,
                new Unconfirmed(1, reason),
                (before, next) -> new Unconfirmed(before.records() + 1, next.reason()));
        return false;
    }

    /// The record to send; null if the candidate is left out. Otherwise [#onSent] or [#onFailed] must follow.
    ///
    /// @param found if the candidate [Candidate#isAtSource], the first record from the wanted offset on; null if
    ///              there is none, or the user may not read it
    @Nullable
    SourceRecord complete(Candidate candidate, RedriveSource source, @Nullable LogRecord found) {
        var letter = candidate.letter().record();
        var origin = candidate.origin();
        if (!source.exists()) {
            withoutSource++;
            return null;
        }
        boolean isCopy = !origin.isReference(letter);
        if (!isCopy && (found == null || !origin.isAbout(found, letter))) {
            withoutContent++;
            return null;
        }
        var content = isCopy || found == null ? letter : found;
        rest--;
        return new SourceRecord(
                origin.topic(),
                origin.partition() < source.partitions() ? origin.partition() : -1,
                content.key(),
                content.value(),
                isCopy ? origin.sourceHeaders(letter.headers()) : content.headers());
    }

    /// A record is written, in the transaction that stores the progress next.
    ///
    /// @param isAddressed whether only the share group that failed gets it
    void onSent(String source, DeadLetterStates.Place place, boolean isAddressed) {
        if (isAddressed) addressed.merge(source, 1L, Long::sum);
        sources.merge(source, 1L, Long::sum);
        states.setDone(place);
    }

    /// A record is certainly not written, so another one may be sent in its place.
    void onFailed(String source, DeadLetterStates.Place place, Failure.Refused cause) {
        rest++;
        countFailure(source, place, cause);
    }

    /// The same for a candidate that was not completed.
    void countFailure(String source, DeadLetterStates.Place place, Failure.Refused cause) {
        if (failed++ < MAX_NAMED_FAILURES)
            failures.add(new Failed(place.partition(), place.offsets().end() - 1, source, cause));
    }

    /// Whether the rest of the topic need not be read: there are more than the user wants.
    boolean hasMore() {
        return hasMore;
    }

    Result result() {
        return new Result(
                new TreeMap<>(sources),
                new TreeMap<>(addressed),
                duplicates,
                withoutSource,
                withoutContent,
                new TreeMap<>(unconfirmed),
                failed,
                List.copyOf(failures),
                hasMore);
    }
}
