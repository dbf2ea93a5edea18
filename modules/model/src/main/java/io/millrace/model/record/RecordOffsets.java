package io.millrace.model.record;

import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.List;

/// The offsets of the records in a batch. There are gaps between them after compaction, and in what
/// [RecordSelector] selects.
public final class RecordOffsets {

    private RecordOffsets() {}

    /// The runs of consecutive offsets, in order. Reads only the beginning of each record.
    ///
    /// @param batch not compressed
    /// @throws MalformedRecords when the records do not match the header
    public static List<OffsetRange> of(RecordBatch batch) throws MalformedRecords {
        var in = batch.bytes();
        in.position(RecordBatch.HEADER_BYTES);
        var runs = new ArrayList<OffsetRange>();
        long first = batch.baseOffset();
        long end = first;
        try {
            for (int i = 0; i < batch.recordCount(); i++) {
                int length = (int) Varint.read(in);
                int next = in.position() + length;
                in.get(); // attributes
                Varint.read(in); // timestamp
                long offset = batch.baseOffset() + Varint.read(in);
                if (offset < end || offset >= batch.endOffset())
                    throw new MalformedRecords("offset %d in %s".formatted(offset, batch));
                if (offset > end) {
                    if (end > first) runs.add(new OffsetRange(first, end));
                    first = offset;
                }
                end = offset + 1;
                in.position(next);
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedRecords("the records do not match their header: " + batch, e);
        }
        if (end > first) runs.add(new OffsetRange(first, end));
        return runs;
    }
}
