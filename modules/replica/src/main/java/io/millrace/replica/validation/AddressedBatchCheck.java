package io.millrace.replica.validation;

import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks the records of a batch that a redrive sends to single share groups. Readers of the log rely on their
/// form, and clients would take a control record of another type for the end of a transaction. Not on an event
/// loop.
final class AddressedBatchCheck implements Consumer<LogRecord> {

    private final Set<String> addressees;
    private final boolean needsKeys;
    private @Nullable String flaw;
    private int index;

    private AddressedBatchCheck(Set<String> addressees, boolean needsKeys) {
        this.addressees = addressees;
        this.needsKeys = needsKeys;
    }

    /// Why the batch may not be appended; empty if it may.
    ///
    /// @param addressees see `AppendOptions.addressees`
    /// @param needsKeys  whether the topic is compacted
    static Optional<String> flaw(RecordBatch batch, RecordReader reader, Set<String> addressees, boolean needsKeys) {
        var check = new AddressedBatchCheck(addressees, needsKeys);
        try {
            reader.read(batch, check);
        } catch (MalformedRecords e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
        return Optional.ofNullable(check.flaw);
    }

    @Override
    public void accept(LogRecord record) {
        var problem = flaw == null ? problemOf(record) : null;
        if (problem != null) flaw = "record %d %s".formatted(index, problem);
        index++;
    }

    private @Nullable String problemOf(LogRecord record) {
        if (record.offset() != index) return "has the offset " + record.offset();
        var group = AddressedRecords.groupOf(record);
        if (group == null) return "is no record for a share group";
        if (!addressees.contains(group)) return "is for a group that has no such dead letters";
        return needsKeys && AddressedRecords.content(record).key() == null
                ? "has no key, but the topic is compacted"
                : null;
    }
}
