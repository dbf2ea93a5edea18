package io.millrace.model.record;

import java.util.function.Consumer;

/// Recognizes batches that only [cancel][DueTime#CANCEL] delayed records. Limits for payloads do not apply to
/// them.
public final class Cancellations implements Consumer<LogRecord> {
    private static final int MAX_SMALL_BYTES = 64 << 10;

    private int toSkip;
    private boolean hasOthers;
    private boolean hasScope;

    private Cancellations(int toSkip) {
        this.toSkip = toSkip;
    }

    /// Whether a batch has nothing but cancellations.
    ///
    /// @param skipped how many of its first records may be anything
    public static boolean fill(RecordBatch batch, int skipped, RecordReader reader) {
        return !read(batch, skipped, reader).hasOthers && !batch.isControl();
    }

    /// Whether a record of a batch says where it cancels, so that its partition need not be that of its key.
    public static boolean haveScope(RecordBatch batch, RecordReader reader) {
        return read(batch, 0, reader).hasScope;
    }

    private static Cancellations read(RecordBatch batch, int skipped, RecordReader reader) {
        var found = new Cancellations(skipped);
        try {
            reader.read(batch, found);
        } catch (RecordReader.MalformedRecords _) {
            found.hasOthers = true; // it is refused for the reason that the caller has
        }
        return found;
    }

    /// Whether an event loop has the time for [#fill].
    public static boolean isSmall(RecordBatch batch) {
        return !batch.isCompressed() && batch.sizeBytes() <= MAX_SMALL_BYTES;
    }

    @Override
    public void accept(LogRecord record) {
        hasScope |= !DueTime.cancelScope(record).isEmpty();
        if (toSkip > 0) toSkip--;
        else hasOthers |= !DueTime.isCancellation(record);
    }
}
