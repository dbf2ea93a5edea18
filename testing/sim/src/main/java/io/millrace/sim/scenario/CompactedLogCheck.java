package io.millrace.sim.scenario;

import io.millrace.log.Log;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.scenario.KeyHistory.Kind;
import java.io.IOException;
import java.util.TreeSet;

/// Compares the content of a compacted log with the history of everything appended to it.
final class CompactedLogCheck {

    private final KeyHistory history;
    private final Log log;
    private final RecordReader reader;
    private final CompactedLogView view;

    /// Reads the whole log.
    CompactedLogCheck(KeyHistory history, Log log, RecordReader reader) throws IOException {
        this.history = history;
        this.log = log;
        this.reader = reader;
        this.view = CompactedLogView.of(log, reader);
    }

    /// Checks that every stored record was appended at its offset, that the last record of every key is
    /// present, and that reading up to `committedEnd` yields the same last records as the whole history.
    void checkRecords(long committedEnd) {
        for (var seen : view.records()) {
            var appended = history.recordAt(seen.offset(), seen.producerId());
            if (!seen.record().equals(appended)) {
                throw new InvariantViolation("R3", "the log has %s, but %s was appended".formatted(seen, appended));
            }
        }
        long stable = history.lastStableOffset(committedEnd);
        for (var last : history.lastOffsetByKey(stable).entrySet()) {
            if (view.committedAt(last.getValue()) == null) throw new InvariantViolation("R18", "lost: " + last);
        }
        var expected = history.lastOffsetByKey(Long.MAX_VALUE);
        var seen = view.lastOffsetByKey();
        if (!seen.equals(expected)) {
            throw new InvariantViolation(
                    "R18", "the last records by key are %s, expected %s".formatted(seen, expected));
        }
    }

    /// Checks the last stable offset, and that a `read_committed` fetch starting at `offset` returns exactly
    /// the committed records.
    ///
    /// @param maxBytes limit of each read
    void checkTransactions(long committedEnd, long offset, int maxBytes) throws IOException {
        long stable = Math.min(committedEnd, log.firstUnstableOffset(committedEnd));
        long expectedStable = Math.max(log.startOffset(), history.lastStableOffset(committedEnd));
        if (stable != expectedStable) {
            throw new InvariantViolation(
                    "T2", "the last stable offset is %d, expected %d: %s".formatted(stable, expectedStable, log));
        }
        long end = history.batchBoundaryBefore(stable);
        var expected = new TreeSet<Long>();
        for (var seen : view.records()) {
            boolean isInRange = offset <= seen.offset() && seen.offset() < end;
            if (isInRange && history.isCommitted(seen.offset())) expected.add(seen.offset());
        }
        var returned = ReadCommittedView.of(log, offset, end, maxBytes, reader);
        if (!returned.equals(expected)) {
            throw new InvariantViolation(
                    "T2",
                    "a read_committed fetch from %d to %d returned offsets %s, expected %s"
                            .formatted(offset, end, returned, expected));
        }
    }

    /// Checks that only the last record of each key is left before `end`.
    void checkCompacted(long end) {
        var last = history.lastOffsetByKey(end);
        for (var seen : view.records()) {
            if (seen.offset() >= end) break;
            var key = seen.record().key();
            if (key == null || last.getOrDefault(key, -1L) != seen.offset()) {
                throw new InvariantViolation(
                        "R18", "%s should have been removed: the log is compacted to %d".formatted(seen, end));
            }
        }
    }

    /// Checks that the producer state still knows the last batch of every producer, although compaction may
    /// have removed its records.
    void checkProducerState() {
        for (var latest : history.lastBatches().values()) {
            var check = log.producers().check(batch(latest, latest.baseSequence()));
            boolean isKnown = check instanceof ProducerStateTable.Check.Duplicate(var offsets, var _)
                    && offsets.equals(latest.offsets());
            if (!isKnown) {
                throw new InvariantViolation(
                        "P2", "a repetition of %s was not detected as duplicate: %s".formatted(latest, check));
            }
            int next = history.nextSequence(latest.producerId());
            expectSequence(batch(latest, next), ProducerStateTable.Check.Fresh.class);
            expectSequence(batch(latest, next + 1), ProducerStateTable.Check.Refused.class);
        }
    }

    private static RecordBatch batch(KeyHistory.Batch like, int sequence) {
        boolean isTransactional = like.kind() == Kind.TRANSACTIONAL;
        return RandomKeyedBatches.of(like.records(), like.producerId(), sequence, isTransactional, 0);
    }

    private void expectSequence(RecordBatch batch, Class<? extends ProducerStateTable.Check> outcome) {
        var check = log.producers().check(batch);
        if (!outcome.isInstance(check)) throw new InvariantViolation("P1", "%s: %s".formatted(batch, check));
    }
}
