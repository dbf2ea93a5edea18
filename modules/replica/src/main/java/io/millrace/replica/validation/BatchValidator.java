package io.millrace.replica.validation;

import io.millrace.model.Clock;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.metrics.NoMemoryException;
import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.BatchSelections;
import io.millrace.model.record.Cancellations;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordSchemas;
import io.millrace.model.record.RecordSelector;
import io.millrace.model.record.TimeToLive;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.WithheldRecords;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.config.TopicConfig.SchemaValidation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// Validates the batch of a produce request: its header, and with `record.validation=full` every record. Stamps
/// the append time, corrects the largest timestamp in the header, and recompresses the batch if necessary. Then
/// the extensions of the partition may take records out of it.
///
/// An event loop validates small batches itself. What takes longer is [Unfinished]; a file thread then calls
/// [#finish]. Thread-safe.
public final class BatchValidator {

    /// The result of [#validate].
    public sealed interface Result {}

    /// The batch to append.
    ///
    /// @param withheld the records that were taken out of it; see [Withholder]
    public record Valid(RecordBatch batch, WithheldRecords withheld) implements Result {

        Valid(RecordBatch batch) {
            this(batch, WithheldRecords.NONE);
        }
    }

    /// The error for the producer.
    public record Invalid(Refused refusal) implements Result {

        public Invalid(Errors code, String reason) {
            this(new Refused(code, reason));
        }
    }

    /// The schemas of the records, or the memory for them, are not available now. The producer may send the batch
    /// again.
    public record Undecided(RecordBatch batch, Refused refusal) implements Result {}

    /// The header is valid. The records are still to be checked, away from the event loop.
    ///
    /// @param needsSchemas whether that may have to wait for other nodes
    public record Unfinished(RecordBatch batch, boolean needsSchemas) implements Result {}

    /// The last step of validation: may take records out of the batch, or refuse it. Called on any thread.
    @FunctionalInterface
    public interface Withholder {
        Result withhold(Valid valid, TopicConfig config, long nowMs);
    }

    /// An event loop looks at no more records of a batch than this, which takes a fraction of a millisecond.
    public static final int MAX_RECORDS_ON_LOOP = 20_000;

    /// An event loop decompresses no more than this of a batch, and does not begin with a batch that is larger
    /// than a quarter of it.
    static final int MAX_DECOMPRESSED_ON_LOOP = 512 << 10;

    /// An event loop recompresses batches up to this size. That takes ten times as long as decompressing them.
    static final int MAX_RECOMPRESSED_ON_LOOP = 16 << 10;

    private final String topic;
    private final BatchCodecs codecs;
    private final RecordSchemas schemas;
    private final Clock clock;
    private final Withholder withholder;

    public BatchValidator(String topic, BatchCodecs codecs, RecordSchemas schemas, Clock clock, Withholder withholder) {
        this.topic = topic;
        this.codecs = codecs;
        this.schemas = schemas;
        this.clock = clock;
        this.withholder = withholder;
    }

    /// Validates what a producer sent. On the partition's loop.
    ///
    /// @param records checks the records
    /// @param filters select records on the way; see [RecordBatch#selections]
    public Result validate(ByteBuffer bytes, TopicConfig config, RecordValidator records, List<HeaderFilter> filters) {
        return switch (BatchParser.parse(bytes)) {
            case BatchParser.Parsed.Malformed(var code, var reason) -> new Invalid(code, reason);
            case BatchParser.Parsed.Batches(var batches)
            when batches.size() != 1 ->
                new Invalid(
                        Errors.INVALID_RECORD,
                        "a produce request has one batch for a partition, not " + batches.size());
            case BatchParser.Parsed.Batches(var batches) -> validate(batches.getFirst(), config, records, filters);
        };
    }

    private Result validate(
            RecordBatch batch, TopicConfig config, RecordValidator records, List<HeaderFilter> filters) {
        if (batch.sizeBytes() > config.maxMessageBytes()) {
            var refusal = tooLarge(batch, config);
            return Cancellations.isSmall(batch) ? unlessCancellations(refusal, batch, config) : refusal;
        }
        if (batch.isMarker()) return new Invalid(Errors.INVALID_RECORD, "clients may not write control batches");
        if (batch.baseOffset() != 0) {
            return new Invalid(
                    Errors.INVALID_RECORD, "a producer's batch has base offset 0, not " + batch.baseOffset());
        }
        if (config.schemaValidation() != SchemaValidation.OFF) return new Unfinished(batch, true);
        if (batch.isAddressed() || isLong(batch, config)) return new Unfinished(batch, false);
        try {
            return finish(batch, config, records, true, filters);
        } catch (RecordsTooLarge e) {
            return new Unfinished(batch, false);
        }
    }

    /// Whether validating the records may block an event loop for too long.
    private static boolean isLong(RecordBatch batch, TopicConfig config) {
        // only the validation of records finds out that a small compressed batch has large records
        boolean mayExpand = batch.isCompressed() && !config.validatesRecords();
        if (needsRecompression(batch, config) && (mayExpand || batch.sizeBytes() > MAX_RECOMPRESSED_ON_LOOP))
            return true;
        if (config.allowsDelays() && isLongToRewrite(batch)) return true;
        if (!config.validatesRecords()) return false;
        return batch.recordCount() > MAX_RECORDS_ON_LOOP
                || (batch.isCompressed() && batch.sizeBytes() > MAX_DECOMPRESSED_ON_LOOP / 4);
    }

    private static boolean isLongToRewrite(RecordBatch batch) {
        return batch.isCompressed() || batch.sizeBytes() > MAX_RECOMPRESSED_ON_LOOP;
    }

    private static boolean needsRecompression(RecordBatch batch, TopicConfig config) {
        return config.codec() != TopicConfig.PRODUCER_CODEC && config.codec() != batch.codec();
    }

    /// Validates the records of an [Unfinished] batch, however long that takes. Not on an event loop.
    ///
    /// @param addressees see `AppendOptions.addressees`
    public Result finish(RecordBatch batch, TopicConfig config, List<HeaderFilter> filters, Set<String> addressees) {
        try {
            return finishWithSchemas(batch, config, filters, addressees);
        } catch (NoMemoryException e) {
            var reason = String.valueOf(e.getMessage());
            return e.isLasting()
                    ? new Invalid(Errors.MESSAGE_TOO_LARGE, reason)
                    : new Undecided(batch, new Refused(Errors.NOT_ENOUGH_REPLICAS, reason));
        }
    }

    private Result finishWithSchemas(
            RecordBatch batch, TopicConfig config, List<HeaderFilter> filters, Set<String> addressees) {
        if (batch.isAddressed()) {
            var flaw = AddressedBatchCheck.flaw(batch, codecs.reader(), addressees, config.isCompacted());
            if (flaw.isPresent()) return new Invalid(Errors.INVALID_RECORD, flaw.get());
        }
        var result = finishWithoutSchemas(batch, config, batch.isAddressed() ? List.of() : filters);
        var validation = config.schemaValidation();
        return result instanceof Valid valid && validation != SchemaValidation.OFF
                ? SchemaValidator.validate(batch, valid, codecs.reader(), schemas, topic, config)
                : result;
    }

    private Result finishWithoutSchemas(RecordBatch batch, TopicConfig config, List<HeaderFilter> filters) {
        var scanner = codecs.scanners().take();
        try {
            return finish(batch, config, new RecordValidator(scanner), false, filters);
        } catch (RecordsTooLarge e) {
            // producers then split the batch
            return new Invalid(Errors.MESSAGE_TOO_LARGE, String.valueOf(e.getMessage()));
        } finally {
            codecs.scanners().giveBack(scanner);
        }
    }

    private Result finish(
            RecordBatch batch,
            TopicConfig config,
            RecordValidator records,
            boolean isOnLoop,
            List<HeaderFilter> filters)
            throws RecordsTooLarge {
        int maxBytes = Math.min(isOnLoop ? MAX_DECOMPRESSED_ON_LOOP : Integer.MAX_VALUE, config.maxDecompressedBytes());
        var selectors = filters.isEmpty()
                ? List.<RecordSelector>of()
                : filters.stream().map(RecordSelector::new).toList();
        long nowMs = clock.wallMs();
        var findings = config.validatesRecords()
                ? records.validate(batch, config, nowMs, maxBytes, selectors)
                : new RecordValidator.Unknown();
        var result = switch (findings) {
            case RecordValidator.Unacceptable(var code, var reason, var errors) ->
                new Invalid(new Refused(code, reason, errors));
            case RecordValidator.Acceptable(long maxTimestampMs) -> {
                var selections = selections(batch, filters, selectors);
                var accepted = accept(batch, maxTimestampMs, config, nowMs);
                if (accepted instanceof Valid valid) valid.batch().setSelections(selections);
                yield accepted;
            }
            case RecordValidator.Unknown() -> validateHeaderTime(batch, config, nowMs);
        };
        if (result instanceof Invalid invalid) return unlessCancellations(invalid, batch, config);
        boolean isOnTime = findings instanceof RecordValidator.Acceptable
                && records.areAllNear(nowMs, TimeToLive.MIN_TOLERANCE_MS);
        if (!isOnTime && result instanceof Valid valid && ArrivalTimes.applyTo(batch, config)) {
            if (isOnLoop && isLongToRewrite(valid.batch())) return new Unfinished(batch, false);
            result = ArrivalTimes.add(valid, config, codecs, nowMs);
        }
        // a redriven record was delivered before, so it is not delayed again
        return result instanceof Valid valid && !batch.isRedriven()
                ? withholder.withhold(valid, config, nowMs)
                : result;
    }

    /// Consumers never get a cancellation, so the limits of the topic for timestamps and sizes do not apply to it.
    private Result unlessCancellations(Invalid invalid, RecordBatch batch, TopicConfig config) {
        var code = invalid.refusal().code();
        boolean isExempt = (code == Errors.INVALID_TIMESTAMP || code == Errors.MESSAGE_TOO_LARGE)
                && config.allowsDelays()
                && !batch.isRedriven()
                && batch.baseOffset() == 0
                && Cancellations.fill(batch, 0, codecs.reader());
        return isExempt ? withholder.withhold(new Valid(batch), config, clock.wallMs()) : invalid;
    }

    private static BatchSelections selections(
            RecordBatch batch, List<HeaderFilter> filters, List<RecordSelector> selectors) {
        if (filters.isEmpty()) return BatchSelections.NONE;
        return new BatchSelections(
                filters,
                selectors.stream().map(selector -> selector.finish(batch)).toList());
    }

    /// Without a look at the records, the largest timestamp is what the header says.
    private Result validateHeaderTime(RecordBatch batch, TopicConfig config, long nowMs) {
        long timeMs = batch.maxTimestampMs();
        if (config.isLogAppendTime() || timeMs < 0 || config.allowsTimestamp(timeMs, nowMs))
            return accept(batch, timeMs, config, nowMs);
        return new Invalid(Errors.INVALID_TIMESTAMP, config.describeTimestamp(timeMs, nowMs));
    }

    private Result accept(RecordBatch batch, long maxTimestampMs, TopicConfig config, long nowMs) {
        if (!config.isLogAppendTime()) batch.setCreateTime(maxTimestampMs);
        if (needsRecompression(batch, config)) return recompress(batch, config, nowMs);
        if (config.isLogAppendTime()) batch.setLogAppendTime(nowMs);
        return new Valid(batch);
    }

    private Result recompress(RecordBatch batch, TopicConfig config, long nowMs) {
        try {
            // without the codec's library, the batch stays as the producer compressed it
            var recompressed = codecs.compressor()
                    .recompressWithin(batch, config.codec(), config.codecLevel(), config.maxMessageBytes())
                    .map(bytes -> new RecordBatch(bytes, 0))
                    .orElse(batch);
            if (recompressed.sizeBytes() > config.maxMessageBytes()) return tooLarge(recompressed, config);
            if (config.isLogAppendTime()) recompressed.setLogAppendTime(nowMs);
            return new Valid(recompressed);
        } catch (RecordsTooLarge _) {
            return new Invalid(
                    Errors.MESSAGE_TOO_LARGE,
                    "with the compression.type of topic %s, the batch exceeds its max.message.bytes of %d"
                            .formatted(topic, config.maxMessageBytes()));
        } catch (RecordReader.MalformedRecords | IllegalArgumentException e) {
            return new Invalid(Errors.INVALID_RECORD, String.valueOf(e.getMessage()));
        }
    }

    private Invalid tooLarge(RecordBatch batch, TopicConfig config) {
        return new Invalid(
                Errors.MESSAGE_TOO_LARGE,
                "a batch of %d bytes; max.message.bytes of topic %s is %d"
                        .formatted(batch.sizeBytes(), topic, config.maxMessageBytes()));
    }
}
