package io.millrace.client.deadletter;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/// Collects the records of a redrive for its next transaction, which stores the progress with them. So each dead
/// letter is sent back once, also if the redrive is interrupted. Not thread-safe.
///
/// @param <R> a record as the caller's producer takes it
public final class RedriveBatch<R> {

    private static final int MAX_RECORDS = 500;

    /// What the caller has to do next.
    public sealed interface Step<R> {}

    /// The progress has not changed.
    public record Nothing<R>() implements Step<R> {}

    /// Write the records and commit the offsets in one transaction.
    ///
    /// @param offsets of the group [RedriveProgress#groupOf], by partition of the dead-letter topic
    public record Commit<R>(List<R> records, Map<Integer, OffsetAndMetadata> offsets) implements Step<R> {}

    /// Stop: the progress of a partition has too many gaps for the metadata of an offset.
    ///
    /// @param firstOffset of the oldest dead letter that was left out
    public record TooManyGaps<R>(int partition, long firstOffset) implements Step<R> {}

    private final DeadLetterStates states;
    private final long maxBytes;
    private final List<R> records = new ArrayList<>();
    private long sizeBytes;

    /// @param maxBytes the size of the records at which the batch is full
    public RedriveBatch(DeadLetterStates states, long maxBytes) {
        this.states = states;
        this.maxBytes = maxBytes;
    }

    /// Adds a record that [Redrive#complete] has returned.
    public void add(R record, long recordBytes) {
        records.add(record);
        sizeBytes += recordBytes;
    }

    /// Whether it is time to call [#take].
    public boolean isFull() {
        return records.size() >= MAX_RECORDS || sizeBytes >= maxBytes;
    }

    /// Takes the records and the progress since the last call.
    public Step<R> take() {
        var offsets = new TreeMap<Integer, OffsetAndMetadata>();
        for (var change : states.takeChanges().entrySet()) {
            var progress = change.getValue();
            var metadata = progress.metadata();
            if (metadata.length() > RedriveProgress.MAX_METADATA_LENGTH)
                return new TooManyGaps<>(change.getKey(), progress.offset());
            offsets.put(change.getKey(), new OffsetAndMetadata(progress.offset(), metadata));
        }
        if (offsets.isEmpty()) return new Nothing<>();
        var commit = new Commit<>(List.copyOf(records), offsets);
        records.clear();
        sizeBytes = 0;
        return commit;
    }
}
