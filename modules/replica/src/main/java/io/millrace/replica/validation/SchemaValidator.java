package io.millrace.replica.validation;

import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.RecordSchemas;
import io.millrace.model.record.RecordSchemas.Finding;
import io.millrace.replica.append.AppendResult.RecordError;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.config.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Checks the records of one batch against the schemas of their topic.
final class SchemaValidator implements Consumer<LogRecord> {

    /// With more invalid records in a batch, only the first ones are named: their reasons can be long.
    private static final int MAX_ERRORS = 20;

    private final RecordSchemas schemas;
    private final String topic;
    private final boolean decodes;
    private final boolean isCompacted;
    /// The offsets of the cancellations that were taken out of the batch. The header alone does not make a record
    /// a cancellation: on a topic without delays, consumers get the record.
    private final Set<Long> cancellations;

    private final List<RecordError> errors = new ArrayList<>();
    private @Nullable String undecided;
    private int index;

    private SchemaValidator(RecordSchemas schemas, String topic, TopicConfig config, List<LogRecord> withheld) {
        this.schemas = schemas;
        this.topic = topic;
        this.decodes = config.schemaValidation() == TopicConfig.SchemaValidation.FULL;
        this.isCompacted = config.isCompacted();
        this.cancellations = withheld.stream()
                .filter(DueTime::isCancellation)
                .map(LogRecord::offset)
                .collect(Collectors.toSet());
    }

    /// Returns `valid` if all records have a schema and, with `schema.validation=full`, match it.
    static BatchValidator.Result validate(
            RecordBatch batch,
            BatchValidator.Valid valid,
            RecordReader reader,
            RecordSchemas schemas,
            String topic,
            TopicConfig config) {
        var validator =
                new SchemaValidator(schemas, topic, config, valid.withheld().records());
        try {
            reader.read(
                    batch, record -> validator.accept(batch.isAddressed() ? AddressedRecords.content(record) : record));
        } catch (MalformedRecords e) {
            return new BatchValidator.Invalid(Errors.INVALID_RECORD, String.valueOf(e.getMessage()));
        }
        if (!validator.errors.isEmpty()) return validator.invalid();
        if (validator.undecided == null) return valid;
        return new BatchValidator.Undecided(
                batch,
                new Refused(
                        Errors.NOT_ENOUGH_REPLICAS,
                        "the schemas of the records cannot be read now: " + validator.undecided));
    }

    @Override
    public void accept(LogRecord record) {
        if (errors.size() < MAX_ERRORS && undecided == null && !deletes(record)) {
            switch (schemas.check(topic, record, decodes)) {
                case Finding.Matching() -> {}
                case Finding.Mismatched(var reason) -> errors.add(new RecordError(index, reason));
                case Finding.Undecided(var reason) -> undecided = reason;
            }
        }
        index++;
    }

    /// Its key may be from a time before the topic had schemas, or from a schema that was deleted.
    private boolean deletes(LogRecord record) {
        return (isCompacted && record.value() == null) || cancellations.contains(record.offset());
    }

    private BatchValidator.Invalid invalid() {
        var first = errors.getFirst();
        return new BatchValidator.Invalid(new Refused(
                Errors.INVALID_RECORD, "record %d: %s".formatted(first.index(), first.reason()), List.copyOf(errors)));
    }
}
