package io.millrace.tiering.delay;

import io.millrace.model.Failure;
import io.millrace.model.OffsetRange;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.format.ChunkContent;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/// Reads and writes the parts of [DelayLogCopy]s.
public record DelayLogStore(ObjectStore store, Executor loop) {

    /// The cluster, the index of the log, the offsets, and the time of the backup.
    private static final Pattern KEY = Pattern.compile(ObjectKeys.DELAYED + "[^/]+/\\d+/\\d+-\\d+-\\d+");

    /// Whether a node may have written this key.
    public static boolean isPart(String key) {
        return KEY.matcher(key).matches();
    }

    /// The keys of the parts that a cluster has written begin with this.
    public static String prefix(String clusterId) {
        return ObjectKeys.DELAYED + clusterId + "/";
    }

    /// Stores a part, and reads it back.
    ///
    /// @param name no other part of the cluster has had it
    Task<DelayLogCopy.Part> write(String clusterId, String name, OffsetRange offsets, byte[] batches) {
        var body = ObjectBody.of(batches);
        var part = new DelayLogCopy.Part(
                prefix(clusterId) + name, offsets, batches.length, body.crc32c(), DelayLogCopy.Part.IN_USE);
        return store.put(part.key(), body, loop).then(_ -> read(part)).map(_ -> part);
    }

    Task<ByteBuffer> read(DelayLogCopy.Part part) {
        return store.getAll(part.key(), part.sizeBytes(), loop)
                .tryMap(bytes -> bytes.remaining() == part.sizeBytes() && ChunkContent.crc(bytes) == part.crc()
                        ? Result.of(bytes.slice())
                        : Result.failed(Failure.Kind.INVALID, part.key() + " has a wrong checksum"));
    }
}
