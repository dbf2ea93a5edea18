package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.model.record.LogRecord;
import org.jspecify.annotations.Nullable;

/// Finds the entries among the records of a log: reads the records in order, from the beginning of a batch on.
final class EntrySequence {

    private @Nullable Stored stored;
    private int remaining;

    /// The entry that begins with this record; null if it is one of the [#stored] records.
    ///
    /// @throws IllegalArgumentException if an entry is invalid
    @Nullable
    DelayLogEntry next(LogRecord record) {
        if (remaining > 0) {
            remaining--;
            return null;
        }
        var entry = DelayLogCodec.decode(record);
        stored = entry instanceof Stored next ? next : null;
        remaining = stored == null ? 0 : stored.count();
        return entry;
    }

    /// The entry that the last record belongs to.
    Stored stored() {
        if (stored == null) throw new IllegalStateException("no delayed record was read");
        return stored;
    }

    /// The position of the last record among those of its entry, from 0.
    private int index() {
        return stored().count() - remaining - 1;
    }

    /// The offset that the last record had first.
    long arrivalOf(LogRecord record) {
        var replaced = stored().replaced();
        return replaced.isEmpty() ? record.offset() : replaced.get(index()).arrival();
    }

    /// The offset of the record that the last one replaces; its own if it is new.
    long originalOf(LogRecord record) {
        var replaced = stored().replaced();
        return replaced.isEmpty() ? record.offset() : replaced.get(index()).offset();
    }
}
