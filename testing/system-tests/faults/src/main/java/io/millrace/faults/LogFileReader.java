package io.millrace.faults;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Reads the record batches of one partition from the log files of one node.
///
/// A segment ends at the end of its file, at zeros (files may be preallocated), or at an incomplete batch (the
/// node may be writing it).
final class LogFileReader implements AutoCloseable {

    private static final int MAX_BATCH_BYTES = 64 << 20;

    private final Deque<Path> segments;
    private @Nullable DataInputStream currentSegment;

    /// @param partitionDir the partition directory, such as `orders-0`; if it does not exist, there are no batches
    LogFileReader(Path partitionDir) throws IOException {
        if (!Files.isDirectory(partitionDir)) {
            segments = new ArrayDeque<>();
            return;
        }
        try (var files = Files.list(partitionDir)) {
            segments = new ArrayDeque<>(files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList());
        }
    }

    /// The file that the node appends to; null if there is none.
    static @Nullable Path lastSegment(Path partitionDir) throws IOException {
        try (var files = new LogFileReader(partitionDir)) {
            return files.segments.peekLast();
        }
    }

    /// The size of the complete batches in a segment, up to the first one with a record of `endMs` or later.
    static long batchBytes(Path segment, long endMs) throws IOException {
        long bytes = 0;
        try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(segment), 1 << 16))) {
            for (var batch = read(in); batch != null && batch.maxTimestampMs() < endMs; batch = read(in))
                bytes += batch.sizeBytes();
        }
        return bytes;
    }

    /// The end offset of the log. Only the last segment is read; its name is its base offset.
    static long endOffset(Path partitionDir) throws IOException {
        try (var files = new LogFileReader(partitionDir)) {
            var last = files.segments.peekLast();
            if (last == null) return 0;
            files.segments.clear();
            files.segments.add(last);
            long end = Long.parseLong(last.getFileName().toString().replace(".log", ""));
            for (var batch = files.next(); batch != null; batch = files.next()) end = batch.endOffset();
            return end;
        }
    }

    /// The next batch, or null after the last.
    @Nullable
    LogFileBatch next() throws IOException {
        while (true) {
            if (currentSegment != null) {
                var batch = read(currentSegment);
                if (batch != null) return batch;
                currentSegment.close();
                currentSegment = null;
            }
            var file = segments.poll();
            if (file == null) return null;
            currentSegment = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16));
        }
    }

    @Override
    public void close() throws IOException {
        if (currentSegment != null) currentSegment.close();
    }

    private static @Nullable LogFileBatch read(DataInputStream in) throws IOException {
        var header = in.readNBytes(LogFileBatch.HEADER_BYTES);
        if (header.length < LogFileBatch.HEADER_BYTES) return null;
        int size = LogFileBatch.HEADER_BYTES + ByteBuffer.wrap(header).getInt(Long.BYTES);
        if (size < LogFileBatch.MIN_BYTES || size > MAX_BATCH_BYTES) return null;
        var bytes = new byte[size];
        System.arraycopy(header, 0, bytes, 0, header.length);
        int remainingBytes = size - header.length;
        return in.readNBytes(bytes, header.length, remainingBytes) < remainingBytes ? null : new LogFileBatch(bytes);
    }
}
