package io.millrace.faults;

import io.millrace.checker.Event;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Writes the events of one client to a file, 26 bytes each, in the order of time. Thread-safe.
final class HistoryFile implements AutoCloseable {

    private final DataOutputStream out;

    HistoryFile(Path file) throws IOException {
        out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file), 1 << 16));
    }

    /// Adds an event that happens now. The time is taken under the lock, so that events of several threads are
    /// in order.
    synchronized void add(LongFunction<Event> event) {
        try {
            write(event.apply(System.nanoTime()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        out.close();
    }

    /// Reads all files, and passes their events to `listener` in the order of time.
    static void replay(List<Path> files, Event.Listener listener) throws IOException {
        var sources = new ArrayList<Source>();
        try {
            for (var file : files) sources.add(new Source(sources.size(), file));
            var next = new PriorityQueue<>(Comparator.comparingLong((Source source) -> source.nextNs));
            for (var source : sources) if (source.advance()) next.add(source);
            for (var source = next.poll(); source != null; source = next.poll()) {
                listener.onEvent(source.number, source.event());
                if (source.advance()) next.add(source);
            }
        } finally {
            for (var source : sources) source.in.close();
        }
    }

    private void write(Event event) throws IOException {
        switch (event) {
            case Event.ProducerStarted(long at, int producer, boolean isIdempotent) ->
                writeFields(0, 0, at, producer, isIdempotent ? 1 : 0);
            case Event.Sent(long at, int partition, long id) -> writeFields(1, partition, at, id, 0);
            case Event.Acked(long at, int partition, long id, long offset) -> writeFields(2, partition, at, id, offset);
            case Event.Refused(long at, int partition, long id) -> writeFields(3, partition, at, id, 0);
            case Event.PositionSet(long at, int partition, long offset) -> writeFields(4, partition, at, 0, offset);
            case Event.Read(long at, int partition, long id, long offset) -> writeFields(5, partition, at, id, offset);
            case Event.Committing(long at, int partition, long offset) -> writeFields(6, partition, at, 0, offset);
            case Event.Committed(long at, int partition, long offset) -> writeFields(7, partition, at, 0, offset);
            case Event.OutOfRange(long at, int partition, long offset) -> writeFields(8, partition, at, 0, offset);
            case Event.Watermark(long at, int partition, long end) -> writeFields(9, partition, at, 0, end);
            case Event.Kept(long at, int partition, long id, long offset) -> writeFields(10, partition, at, id, offset);
            case Event.EndReached(long at, int partition, long end) -> writeFields(11, partition, at, 0, end);
            case Event.MayBeDeleted(long at, int partition, long first, long end) ->
                writeFields(12, partition, at, first, end);
        }
    }

    private void writeFields(int kind, int partition, long atNs, long id, long offset) throws IOException {
        out.writeByte(kind);
        out.writeByte(partition);
        out.writeLong(atNs);
        out.writeLong(id);
        out.writeLong(offset);
    }

    private static Event event(int kind, int partition, long atNs, long id, long offset) throws IOException {
        return switch (kind) {
            case 0 -> new Event.ProducerStarted(atNs, (int) id, offset == 1);
            case 1 -> new Event.Sent(atNs, partition, id);
            case 2 -> new Event.Acked(atNs, partition, id, offset);
            case 3 -> new Event.Refused(atNs, partition, id);
            case 4 -> new Event.PositionSet(atNs, partition, offset);
            case 5 -> new Event.Read(atNs, partition, id, offset);
            case 6 -> new Event.Committing(atNs, partition, offset);
            case 7 -> new Event.Committed(atNs, partition, offset);
            case 8 -> new Event.OutOfRange(atNs, partition, offset);
            case 9 -> new Event.Watermark(atNs, partition, offset);
            case 10 -> new Event.Kept(atNs, partition, id, offset);
            case 11 -> new Event.EndReached(atNs, partition, offset);
            case 12 -> new Event.MayBeDeleted(atNs, partition, id, offset);
            default -> throw new IOException("not a history file: unknown event kind " + kind);
        };
    }

    /// A file with the next event read ahead.
    private static final class Source {

        final int number;
        final DataInputStream in;
        private @Nullable Event next;
        long nextNs;

        Source(int number, Path file) throws IOException {
            this.number = number;
            this.in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16));
        }

        /// Reads the next event. Returns false at the end of the file, or when the last event is incomplete.
        boolean advance() throws IOException {
            try {
                next = HistoryFile.event(in.readByte(), in.readByte(), in.readLong(), in.readLong(), in.readLong());
                nextNs = next.atNs();
                return true;
            } catch (EOFException e) {
                return false;
            }
        }

        Event event() {
            if (next == null) throw new IllegalStateException("no event was read");
            return next;
        }
    }
}
