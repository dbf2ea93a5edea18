package io.millrace.log.read;

import io.millrace.log.segment.SegmentView;
import io.millrace.log.segment.UnevictedBytes;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the maximum timestamp of the batch that holds an offset, in the log as it was when the lookup was
/// created.
///
/// Reads an index and batch headers, no records. Blocks, so it runs on a file thread
/// (`LogDirectory.runOnFileThread`). Use each lookup once.
public final class BatchTimeLookup {

    private static final Logger LOG = LoggerFactory.getLogger(BatchTimeLookup.class);

    private final SegmentView segment;
    private final UnevictedBytes unevictedBytes;
    private final long offset;

    public BatchTimeLookup(SegmentView segment, UnevictedBytes unevictedBytes, long offset) {
        this.unevictedBytes = unevictedBytes;
        this.segment = segment;
        this.offset = offset;
    }

    /// The maximum timestamp of the batch in milliseconds since the epoch; empty when the batch has none or was
    /// deleted.
    public OptionalLong find() throws IOException {
        try (var file = segment.open()) {
            unevictedBytes.forgetEvicted(file);
            var cursor = segment.cursorAtOrBefore(file, offset);
            while (cursor.next()) {
                var batch = cursor.header();
                if (batch.endOffset() <= offset) continue;
                return batch.maxTimestampMs() < 0 ? OptionalLong.empty() : OptionalLong.of(batch.maxTimestampMs());
            }
            if (!cursor.problem().isEmpty()) {
                throw new IOException("corrupt segment %s at position %d: %s"
                        .formatted(segment.path(), cursor.positionBytes(), cursor.problem()));
            }
        } catch (NoSuchFileException e) {
            LOG.debug("{} was deleted during the lookup: the log starts after it", segment.path(), e);
        }
        return OptionalLong.empty();
    }
}
