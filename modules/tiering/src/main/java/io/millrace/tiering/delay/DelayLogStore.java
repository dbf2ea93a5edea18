package io.millrace.tiering.delay;

import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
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
    Promise<StoreResult<DelayLogCopy.Part>> write(String clusterId, String name, OffsetRange offsets, byte[] batches) {
        var body = ObjectBody.of(batches);
        var part = new DelayLogCopy.Part(
                prefix(clusterId) + name, offsets, batches.length, body.crc32c(), DelayLogCopy.Part.IN_USE);
        return StoreResult.then(store.put(part.key(), body, loop), _ -> read(part))
                .map(result -> result.map(_ -> part));
    }

    Promise<StoreResult<ByteBuffer>> read(DelayLogCopy.Part part) {
        return store.getAll(part.key(), part.sizeBytes(), loop)
                .map(result -> result.flatMap(
                        bytes -> bytes.remaining() == part.sizeBytes() && ChunkContent.crc(bytes) == part.crc()
                                ? StoreResult.of(bytes.slice())
                                : StoreResult.failed(StoreFailure.Kind.INVALID, part.key() + " has a wrong checksum")));
    }
}
