package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelaySchedule;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Reservation;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.TimeToLive;
import io.millrace.replica.append.AppendResult.RecordError;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.WithheldRecords;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.BatchValidator;
import io.millrace.wire.record.KafkaRecordReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/// Takes the records out of a batch that are delivered later. The rest of the batch keeps its offsets and sequence
/// numbers, as after a compaction.
final class DelayedRecordSelection implements Consumer<LogRecord> {

    /// With more invalid records in a batch, only the first ones are named.
    private static final int MAX_ERRORS = 100;

    /// How far the clock of another cluster may be ahead without changing the order of records that are copied
    /// from it.
    private static final long MAX_CLOCK_SKEW_MS = 1_000;

    /// The delayed records of a batch may take so much of the heap: they are in memory without compression when
    /// they are stored and delivered. With the smallest heap, that is the default limit for a batch.
    private static final int MAX_HEAP_PERCENT = 26;

    /// Each delayed record is an object while it is stored and delivered. Producers split a batch that has more.
    private static final int MAX_RECORDS = 100_000;

    /// What a record takes besides its contents.
    private static final int OVERHEAD_BYTES = 200;

    private static final long RESERVATION_STEP_BYTES = 32 << 10;

    /// The retriable error, while other requests have the memory.
    static final Refused NO_MEMORY =
            new Refused(Errors.NOT_ENOUGH_REPLICAS, "there is no memory for delayed records now");

    private static final ByteBuffer EMPTY_KEY = ByteBuffer.allocate(0);
    private static final List<Header> CANCELS = List.of(new Header(DueTime.CANCEL, null));

    private final RecordBatch batch;
    private final long defaultDelayMs;
    private final long nowMs;
    private final BitSet kept = new BitSet();
    private final List<LogRecord> delayed = new ArrayList<>();
    private final List<RecordError> errors = new ArrayList<>();

    /// Above this size, delayed records are kept without their contents.
    private final long maxKeptBytes;

    /// For the records in `delayed`.
    private final Reservation memory;

    private boolean isOutOfMemory;
    private int delayedCount;
    private long delayedBytes;
    private int index;

    private DelayedRecordSelection(
            RecordBatch batch, long defaultDelayMs, long nowMs, long maxKeptBytes, Reservation memory) {
        this.memory = memory;
        this.maxKeptBytes = maxKeptBytes;
        this.batch = batch;
        this.defaultDelayMs = defaultDelayMs;
        this.nowMs = nowMs;
    }

    /// @return the batch without its delayed records, or why it is refused
    static BatchValidator.Result select(
            BatchValidator.Valid valid, BatchCodecs codecs, long defaultDelayMs, long nowMs, MemoryAccount account) {
        var batch = valid.batch();
        long maxBytes = account.heapBytes() == 0
                ? Long.MAX_VALUE
                : Math.min(account.heapBytes() * MAX_HEAP_PERCENT / 100, account.maxReservationBytes());
        long maxKeptBytes = batch.isCompressed() ? DelaySchedule.MAX_SMALL_BYTES : maxBytes;
        try (var memory = account.newReservation(MemoryAccount.Purpose.REQUEST)) {
            var selection = new DelayedRecordSelection(batch, defaultDelayMs, nowMs, maxKeptBytes, memory);
            codecs.reader().read(batch, selection);
            if (!selection.errors.isEmpty()) return selection.invalid();
            if (selection.delayedBytes > maxBytes) return selection.tooLarge(maxBytes);
            if (selection.delayedCount > MAX_RECORDS) return selection.tooMany();
            if (selection.isOutOfMemory) return new BatchValidator.Undecided(batch, NO_MEMORY);
            if (selection.delayed.isEmpty()) return valid;
            var rest = selection.kept.isEmpty()
                    ? batch.withoutRecords()
                    : codecs.filter().filter(batch, selection.kept, BatchFilter.NO_DELETE_HORIZON);
            return new BatchValidator.Valid(new RecordBatch(rest, 0), selection.withheld());
        } catch (MalformedRecords e) {
            return new BatchValidator.Invalid(Errors.INVALID_RECORD, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void accept(LogRecord record) {
        switch (DueTime.of(record, defaultDelayMs, nowMs)) {
            case DueTime.Now() -> kept.set(index);
            case DueTime.At(long timeMs) when isDue(record, timeMs) -> kept.set(index);
            case DueTime.At(long timeMs) -> delay(record, Math.max(timeMs, nowMs));
            case DueTime.Cancel() when batch.isTransactional() -> addError("a transaction cannot cancel records");
            case DueTime.Cancel() -> cancel(cancellation(record));
            case DueTime.Invalid(var reason) -> addError(reason);
        }
        index++;
    }

    private void delay(LogRecord record, long timeMs) {
        if (count(record))
            delayed.add(keepsContents() ? dueAt(record.detachedFrom(batch), timeMs) : withoutContents(record));
    }

    private void cancel(LogRecord cancellation) {
        if (count(cancellation)) delayed.add(keepsContents() ? cancellation.copy() : withoutContents(cancellation));
    }

    /// Counts a record that is to be stored, and reserves its memory. False if the batch will be refused.
    private boolean count(LogRecord record) {
        delayedBytes += record.sizeBytes();
        if (++delayedCount > MAX_RECORDS || isOutOfMemory) return false;
        long missingBytes =
                Math.min(delayedBytes, maxKeptBytes) + (long) delayedCount * OVERHEAD_BYTES - memory.bytes();
        if (missingBytes > 0) isOutOfMemory = !memory.tryGrow(missingBytes + RESERVATION_STEP_BYTES);
        return !isOutOfMemory;
    }

    private boolean keepsContents() {
        return delayedBytes <= maxKeptBytes;
    }

    private static LogRecord withoutContents(LogRecord record) {
        return DueTime.isCancellation(record)
                ? new LogRecord(record.offset(), 0, EMPTY_KEY, null, CANCELS)
                : new LogRecord(record.offset(), 0, null, null, List.of());
    }

    private WithheldRecords withheld() {
        // the records, and the batch in which they are stored
        long bytes = delayedBytes + (long) delayedCount * OVERHEAD_BYTES + batch.sizeBytes();
        if (keepsContents()) return new WithheldRecords(List.copyOf(delayed), null, bytes);
        delayed.replaceAll(DelayedRecordSelection::withoutContents);
        // the bytes of the request are released as soon as it is refused
        var copy = new RecordBatch(
                ByteBuffer.allocate(batch.sizeBytes()).put(batch.bytes()).flip(), 0);
        return new WithheldRecords(
                List.copyOf(delayed),
                new WithheldRecords.Compressed(copy, () -> selectAgain(copy), () -> {}),
                bytes + copy.sizeBytes());
    }

    /// What compressed records take while the small batch that was made of them waits for its commit.
    static long packedBytes(WithheldRecords withheld) {
        return 2 * DelaySchedule.MAX_SMALL_BYTES + (long) withheld.records().size() * OVERHEAD_BYTES;
    }

    /// [WithheldRecords#heapBytes] are reserved by now, so nothing more is charged.
    private List<LogRecord> selectAgain(RecordBatch copy) {
        var uncharged = MemoryAccount.UNLIMITED.newReservation(MemoryAccount.Purpose.REQUEST);
        var whole = new DelayedRecordSelection(copy, defaultDelayMs, nowMs, Long.MAX_VALUE, uncharged);
        try {
            new KafkaRecordReader(Integer.MAX_VALUE).read(copy, whole);
            return whole.delayed;
        } catch (MalformedRecords e) {
            throw new IllegalStateException("a batch that was read before is malformed", e);
        }
    }

    private BatchValidator.Invalid tooMany() {
        return new BatchValidator.Invalid(
                Errors.MESSAGE_TOO_LARGE,
                "the batch has %d delayed records, but at most %d are allowed; send smaller batches"
                        .formatted(delayedCount, MAX_RECORDS));
    }

    private BatchValidator.Invalid tooLarge(long maxDelayedBytes) {
        return new BatchValidator.Invalid(
                Errors.MESSAGE_TOO_LARGE,
                "the delayed records of the batch have %d bytes without compression, but the heap of the node allows %d"
                        .formatted(delayedBytes, maxDelayedBytes));
    }

    /// Whether a record with this due time keeps its place in the batch.
    ///
    /// That the time has passed is not enough. The producer may repeat a batch whose delayed records were stored
    /// before they were due, and only `__delayed_records` recognizes them. That cannot be the case if the record
    /// was due when it was created, as a copy is.
    private boolean isDue(LogRecord record, long timeMs) {
        // a duration begins at the arrival, whatever the clock of the producer says
        if (!record.hasHeader(DueTime.AT)) return false;
        // the batch of a one-time producer is built again, with new timestamps, when its request is repeated
        boolean keepsTimestamps = !OneTimeProducers.isOneTime(batch.producerId());
        if (keepsTimestamps && timeMs <= record.timestampMs() && timeMs <= nowMs + MAX_CLOCK_SKEW_MS) return true;
        return timeMs <= (batch.hasProducerId() ? nowMs - DelaySchedule.RECOGNIZED_MS : nowMs);
    }

    /// Only the key and the scope are stored: no limit of the topic applies to a cancellation.
    private LogRecord cancellation(LogRecord record) {
        var headers = new ArrayList<>(List.of(new Header(DueTime.CANCEL, null)));
        var scope = DueTime.cancelScope(record);
        if (!scope.isEmpty()) headers.add(new Header(DueTime.CANCEL_SCOPE, StandardCharsets.UTF_8.encode(scope)));
        return new LogRecord(record.offset(), nowMs, record.key(), null, headers);
    }

    private void addError(String reason) {
        if (errors.size() < MAX_ERRORS) errors.add(new RecordError(index, reason));
    }

    /// The record as consumers will get it: its timestamp is the time at which it is due. A duration in a header
    /// becomes that time too, so that a copy of the record in another topic is not delayed again. Its time to live
    /// begins then too.
    private static LogRecord dueAt(LogRecord record, long timeMs) {
        var headers =
                record.changedHeaders(all -> all.filter(header -> !header.key().equals(TimeToLive.ARRIVED_AT))
                        .map(header -> header.key().equals(DueTime.AFTER) ? dueHeader(timeMs) : header));
        return new LogRecord(record.offset(), timeMs, record.key(), record.value(), headers);
    }

    private static Header dueHeader(long timeMs) {
        var text = DueTime.format(timeMs).getBytes(StandardCharsets.UTF_8);
        return new Header(DueTime.AT, ByteBuffer.wrap(text));
    }

    private BatchValidator.Invalid invalid() {
        var first = errors.getFirst();
        var reason = "record %d cannot be delayed: %s".formatted(first.index(), first.reason());
        return new BatchValidator.Invalid(new Refused(Errors.INVALID_RECORD, reason, List.copyOf(errors)));
    }
}
