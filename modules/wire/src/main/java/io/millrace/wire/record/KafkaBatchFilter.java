package io.millrace.wire.record;

import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;

/// Removes records from batches, and recompresses the rest with kafka-clients' codecs at their default levels.
public final class KafkaBatchFilter implements BatchFilter {

    private final RecordReader reader;

    /// @param reader reads the batches to filter
    public KafkaBatchFilter(RecordReader reader) {
        this.reader = reader;
    }

    @Override
    public ByteBuffer filter(RecordBatch batch, BitSet kept, long deleteHorizonMs) throws MalformedRecords {
        var compression = Compression.of(CompressionType.forId(batch.codec())).build();
        try (var writer = new BatchWriter(batch, compression, deleteHorizonMs)) {
            reader.read(batch, new Consumer<>() {
                private int index;

                @Override
                public void accept(LogRecord record) {
                    if (kept.get(index++)) writer.add((int) (record.offset() - batch.baseOffset()), record);
                }
            });
            return writer.buildReplacement();
        } catch (IllegalArgumentException e) {
            throw new MalformedRecords("batch at offset " + batch.baseOffset() + ": " + e.getMessage(), e);
        }
    }
}
