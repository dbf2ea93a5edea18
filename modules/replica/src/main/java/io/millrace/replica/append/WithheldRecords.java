package io.millrace.replica.append;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The records that were taken out of a batch; see `PartitionExtension.withhold`.
///
/// @param records    in order; if they are `compressed`, each tells only its offset and whether it cancels
/// @param compressed their contents, if those are too large to stay in memory while the batch waits; else null
/// @param heapBytes  the most that they take until they are stored, also when they are unpacked
public record WithheldRecords(
        List<LogRecord> records, @Nullable Compressed compressed, long heapBytes) {

    public static final WithheldRecords NONE = new WithheldRecords(List.of(), null, 0);

    /// @param batch  a copy of the producer's batch
    /// @param unpack takes the whole records out of the copy. That is too slow for an event loop
    /// @param onPacked releases the memory for the unpacked records
    public record Compressed(RecordBatch batch, Supplier<List<LogRecord>> unpack, Runnable onPacked) {}

    /// The same records with another [Compressed#onPacked].
    public WithheldRecords whenPacked(Runnable onPacked) {
        return compressed == null
                ? this
                : new WithheldRecords(
                        records, new Compressed(compressed.batch, compressed.unpack, onPacked), heapBytes);
    }

    public boolean isEmpty() {
        return records.isEmpty();
    }
}
