package io.millrace.sim.cluster;

import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.ObjectId;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.store.SimBucket;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.ObjectKeys.Kind;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.ManifestCodec;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the committed manifest of a partition names, read directly from the bucket. Every object must be there,
/// whole, and join the object before it without a gap or an overlap (O2).
public final class StoredLog {

    private static final int ABORTED_TRANSACTION_BYTES = 32;

    private final PartitionId id;
    private final String name;
    private final SimBucket bucket;
    private final Set<String> keys = new HashSet<>();
    private final List<RecordBatch> batches = new ArrayList<>();

    StoredLog(PartitionId id, String name, SimBucket bucket) {
        this.id = id;
        this.name = name;
        this.bucket = bucket;
    }

    /// Whether the object with this key has record batches.
    static boolean hasBatches(String key) {
        return key.endsWith(".log");
    }

    /// The batches of an object without its manifest. Between them are aborted transactions, which have a zero
    /// where a batch has its magic byte.
    public static List<RecordBatch> batchesOf(byte[] object) {
        var batches = new ArrayList<RecordBatch>();
        for (int position = 0; position < object.length; ) {
            var batch = new RecordBatch(ByteBuffer.wrap(object), position);
            if (batch.magic() == 0) {
                position += ABORTED_TRANSACTION_BYTES;
            } else {
                batches.add(batch);
                position += batch.sizeBytes();
            }
        }
        return batches;
    }

    /// Reads the objects of another manifest.
    ///
    /// @param summary null if there are none
    void read(@Nullable ManifestSummary summary) {
        keys.clear();
        batches.clear();
        if (summary == null) return;
        var ref = summary.manifest();
        long end = summary.offsets().first();
        long bytes = 0;
        for (var page : valueOf(ManifestCodec.decode(object(ref.id(), Kind.MANIFEST), ref))
                .pages()) {
            for (var object : objectsOf(page)) {
                if (object.offsets().first() != end || object.isLost())
                    throw violation("has %s after offset %d".formatted(object, end));
                readBatches(object);
                end = object.offsets().end();
                bytes += object.recordBytes();
            }
        }
        if (end != summary.offsets().end() || bytes != summary.bytes())
            throw violation("has %d bytes up to offset %d, unlike %s".formatted(bytes, end, summary));
    }

    private List<RemoteObject> objectsOf(Page page) {
        return switch (page) {
            case Page.Inline inline -> inline.objects();
            case Page.Stored(var ref, var _) -> valueOf(ManifestCodec.decodePage(object(ref.id(), Kind.PAGE), ref));
        };
    }

    private void readBatches(RemoteObject object) {
        for (var location : object.locations()) {
            var bytes = object(object.id(), Kind.LOG);
            if (bytes.remaining() != object.sizeBytes())
                throw violation("names %s, which has %d bytes".formatted(object, bytes.remaining()));
            var chunk =
                    bytes.slice((int) location.positionBytes(), location.chunk().sizeBytes());
            batches.addAll(valueOf(ChunkContent.verify(chunk, location.chunk())).batches());
        }
    }

    private ByteBuffer object(ObjectId object, Kind kind) {
        var key = ObjectKeys.of(id, object, kind);
        var bytes = bucket.peek(key);
        if (bytes == null) throw violation("names the missing object " + key);
        keys.add(key);
        return ByteBuffer.wrap(bytes);
    }

    private <T> T valueOf(Result<T> result) {
        return switch (result) {
            case Result.Success<T>(var value) -> value;
            case Result.Failed<T>(var failure) -> throw violation("cannot be read: " + failure.message());
        };
    }

    private InvariantViolation violation(String what) {
        return new InvariantViolation("O2", "the manifest of %s %s".formatted(name, what));
    }

    /// The keys of the manifest, its pages and its objects.
    Set<String> keys() {
        return Collections.unmodifiableSet(keys);
    }

    /// The batches of all objects, in order.
    List<RecordBatch> batches() {
        return Collections.unmodifiableList(batches);
    }
}
