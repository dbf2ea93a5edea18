package io.millrace.log;

import io.millrace.log.segment.ResumableBatchCursor;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;

/// Work of the [LogCleaner] that replaces segments of one log. Its steps run on file threads, one at a time.
sealed interface CleanerJob permits Cleaner, SegmentEraser {

    /// Runs one step. After an exception only [#discard] may be called.
    ///
    /// @throws ResumableBatchCursor.CorruptBatchException when a segment holds invalid data
    /// @throws MalformedRecords when the records of a batch are malformed
    /// @throws IOException when reading or writing fails
    Cleaner.Step step() throws IOException, MalformedRecords;

    /// Deletes unfinished files. Segments that were swapped in stay.
    void discard() throws IOException;

    /// Bytes read so far.
    long bytesRead();
}
