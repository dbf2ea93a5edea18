package io.millrace.tiering.access;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.zip.CRC32C;

/// Numbers that a cluster keeps in the store: their CRC-32C, then eight bytes for each number.
public record Note(ObjectStore store, Executor loop, String key) {

    private static final int MAX_BYTES = 64 << 20;

    /// No numbers if there is no such note. A corrupt note is a failure.
    public Task<long[]> read() {
        return ConfirmedRead.run(this::readOnce)
                .mapResult(result -> result.hasFailed(Failure.Kind.NOT_FOUND) ? Result.of(new long[0]) : result);
    }

    private Task<long[]> readOnce() {
        return store.getAll(key, MAX_BYTES, loop).tryMap(this::decode);
    }

    private Result<long[]> decode(ByteBuffer bytes) {
        if (bytes.remaining() <= Integer.BYTES || bytes.getInt() != checksum(bytes))
            return Result.failed(Failure.Kind.INVALID, key + " is corrupt");
        var numbers = new long[bytes.remaining() / Long.BYTES];
        bytes.asLongBuffer().get(numbers);
        return Result.of(numbers);
    }

    /// Succeeds when the note was read back. Without numbers, the note is deleted.
    public Task<?> write(long... numbers) {
        if (numbers.length == 0) return store.delete(key, loop);
        var bytes =
                ByteBuffer.allocate(Integer.BYTES + numbers.length * Long.BYTES).position(Integer.BYTES);
        bytes.asLongBuffer().put(numbers);
        var body = ObjectBody.of(bytes.putInt(0, checksum(bytes)).array());
        return store.put(key, body, loop).then(_ -> readOnce());
    }

    private static int checksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }
}
