package io.millrace.wire.record;

import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// gzip, with the stream of kafka-clients.
final class GzipCodec implements KafkaBatchDecompressor.Codec {

    private static final int PIECE_BYTES = 16 << 10;

    private static final Compression GZIP = Compression.gzip().build();

    private final BufferSupplier buffers = BufferSupplier.create();
    private final byte[] read = new byte[PIECE_BYTES];
    private final ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    private InputStream records = InputStream.nullInputStream();

    @Override
    public void start(ByteBuffer compressed, int maxBytes) throws MalformedRecords {
        try {
            records = GZIP.wrapForInput(compressed, RecordBatch.MAGIC, buffers);
        } catch (RuntimeException e) {
            throw cannotDecompress(e);
        }
    }

    @Override
    public ByteBuffer next() throws MalformedRecords {
        try {
            int bytes = records.read(read, 0, PIECE_BYTES);
            piece.clear();
            if (bytes > 0) piece.put(read, 0, bytes);
            return piece.flip();
        } catch (IOException | RuntimeException e) {
            throw cannotDecompress(e);
        }
    }

    @Override
    public void end() {
        try {
            records.close();
        } catch (IOException e) {
            throw new UncheckedIOException("a stream over memory could not be closed", e);
        }
        records = InputStream.nullInputStream();
    }

    private static MalformedRecords cannotDecompress(Exception cause) {
        return new MalformedRecords("the records cannot be decompressed with gzip: " + cause.getMessage(), cause);
    }
}
