package io.millrace.tiering.garbage;

import io.millrace.model.Failure;
import io.millrace.model.Task;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.format.ChunkContent;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.LongStream;

/// One of the [Notes]. It is stored as numbers: their CRC-32C, then eight bytes for each number.
public record Note<T extends Note.Content>(ObjectStore store, Executor loop, String key, Function<long[], T> decoder) {

    private static final int MAX_BYTES = 64 << 20;

    /// What a note says.
    public interface Content {
        LongStream numbers();
    }

    /// Fails only if the store does.
    public Task<Reading<T>> read() {
        return ConfirmedRead.run(this::readOnce).recover(failure -> switch (failure.kind()) {
            case NOT_FOUND -> Task.of(new Reading.Absent<>());
            case INVALID -> Task.of(new Reading.Unreadable<>(failure.message()));
            case UNAVAILABLE, REFUSED, UNSUPPORTED -> Task.failed(failure.kind(), failure.message());
        });
    }

    private Task<Reading<T>> readOnce() {
        return store.getAll(key, MAX_BYTES, loop).then(bytes -> {
            if (bytes.remaining() < Integer.BYTES + Long.BYTES || bytes.getInt() != ChunkContent.crc(bytes))
                return Task.failed(Failure.Kind.INVALID, key + " is corrupt");
            var numbers = new long[bytes.remaining() / Long.BYTES];
            bytes.asLongBuffer().get(numbers);
            return Task.of(new Reading.Present<>(decoder.apply(numbers)));
        });
    }

    /// Succeeds when the note was read back. Without numbers, the note is deleted.
    public Task<?> write(T content) {
        var numbers = content.numbers().toArray();
        if (numbers.length == 0) return store.delete(key, loop);
        var bytes =
                ByteBuffer.allocate(Integer.BYTES + numbers.length * Long.BYTES).position(Integer.BYTES);
        bytes.asLongBuffer().put(numbers);
        var body = ObjectBody.of(bytes.putInt(0, ChunkContent.crc(bytes)).array());
        return store.put(key, body, loop).then(_ -> readOnce());
    }
}
