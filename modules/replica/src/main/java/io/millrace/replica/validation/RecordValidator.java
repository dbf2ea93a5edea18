package io.millrace.replica.validation;

import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.RecordScanner;
import io.millrace.model.record.RecordSelector;
import io.millrace.replica.append.AppendResult.RecordError;
import io.millrace.replica.config.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Checks each record of a batch against the settings of its topic, and finds the largest timestamp, which not
/// every producer writes into the header. For one thread at a time.
public final class RecordValidator implements RecordScanner.Visitor {

    /// What was found in a batch.
    sealed interface Findings {}

    /// All records may be appended.
    ///
    /// @param maxTimestampMs the largest timestamp of a record; -1 if none has one
    record Acceptable(long maxTimestampMs) implements Findings {}

    /// Clients could not read the records, or some of them may not be appended.
    record Unacceptable(Errors code, String reason, List<RecordError> recordErrors) implements Findings {}

    /// The codec cannot be loaded on this machine.
    record Unknown() implements Findings {}

    /// With more invalid records in a batch, only the first ones are named.
    static final int MAX_RECORD_ERRORS = 1_000;

    private static final long NO_TIMESTAMP = -1;

    private final RecordScanner scanner;
    private final List<RecordError> recordErrors = new ArrayList<>();
    private TopicConfig config = TopicConfig.DEFAULT;
    private long nowMs;
    private boolean isLogAppendTime;
    private long minTimestampMs;
    private long maxTimestampMs;
    private boolean hasInvalidTimestamp;

    public RecordValidator(RecordScanner scanner) {
        this.scanner = scanner;
    }

    /// @param maxBytes  the maximum decompressed size
    /// @param selectors select records on the way
    Findings validate(RecordBatch batch, TopicConfig config, long nowMs, int maxBytes, List<RecordSelector> selectors)
            throws RecordsTooLarge {
        this.config = config;
        this.nowMs = nowMs;
        isLogAppendTime = batch.isLogAppendTime();
        minTimestampMs = Long.MAX_VALUE;
        maxTimestampMs = NO_TIMESTAMP;
        hasInvalidTimestamp = false;
        recordErrors.clear();
        try {
            if (!scanner.scan(batch, maxBytes, this, selectors)) return new Unknown();
        } catch (MalformedRecords e) {
            return new Unacceptable(Errors.INVALID_RECORD, String.valueOf(e.getMessage()), List.of());
        }
        return recordErrors.isEmpty() ? new Acceptable(maxTimestampMs) : invalidRecords();
    }

    /// Whether all timestamps of the last [Acceptable] batch are so close to a time.
    boolean areAllNear(long timeMs, long toleranceMs) {
        return minTimestampMs >= timeMs - toleranceMs && maxTimestampMs <= timeMs + toleranceMs;
    }

    private Unacceptable invalidRecords() {
        var code = hasInvalidTimestamp ? Errors.INVALID_TIMESTAMP : Errors.INVALID_RECORD;
        var first = recordErrors.getFirst();
        var count = recordErrors.size() == MAX_RECORD_ERRORS ? "at least " + MAX_RECORD_ERRORS : recordErrors.size();
        var reason =
                "%s records of the batch are invalid; record %d: %s".formatted(count, first.index(), first.reason());
        return new Unacceptable(code, reason, List.copyOf(recordErrors));
    }

    @Override
    public void visit(int index, long timestampMs, boolean hasKey) {
        if (timestampMs < minTimestampMs) minTimestampMs = timestampMs;
        if (timestampMs > maxTimestampMs) maxTimestampMs = timestampMs;
        if (config.isCompacted() && !hasKey) {
            addError(index, "the topic is compacted, so every record needs a key");
        } else if (config.isLogAppendTime()) {
            if (isLogAppendTime) addTimestampError(index, "producers may not use timestamp type LogAppendTime");
        } else if (timestampMs != NO_TIMESTAMP && !config.allowsTimestamp(timestampMs, nowMs)) {
            addTimestampError(index, config.describeTimestamp(timestampMs, nowMs));
        }
    }

    private void addTimestampError(int index, String reason) {
        hasInvalidTimestamp = true;
        addError(index, reason);
    }

    private void addError(int index, String reason) {
        if (recordErrors.size() < MAX_RECORD_ERRORS) recordErrors.add(new RecordError(index, reason));
    }
}
