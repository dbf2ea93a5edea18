package io.millrace.tiering.read;

import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.store.Listing;
import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.backup.MemoryStore;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.ManifestCodec;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// A partition whose manifest and pages are in a store. The objects with records exist only in a listing.
public final class StoredPartition {

    private static final TieringConfig.Sizes SIZES = TieringConfig.Sizes.DEFAULT;

    private final MemoryStore store = new MemoryStore();
    private final StoredObjects stored = new StoredObjects(store, Runnable::run, new PartitionId(new Uuid(1, 2), 0));
    private final List<RemoteObject> objects = new ArrayList<>();
    private final Map<ObjectId, Listing.Entry> sizes = new HashMap<>();
    private final ObjectRef manifest;
    private long idCount;

    /// @param chunks of each object
    public StoredPartition(int pageCount, int chunks) {
        var pages = new ArrayList<Page>();
        for (int i = 0; i < pageCount; i++) {
            var page = Page.Inline.of(Stream.generate(() -> addObject(chunks))
                    .limit(SIZES.pageObjects())
                    .toList());
            pages.add(
                    i == 0 || i == pageCount - 1
                            ? page
                            : new Page.Stored(
                                    put(ObjectKeys.Kind.PAGE, ManifestCodec.encodePage(page.objects())),
                                    page.totals()));
        }
        manifest = put(ObjectKeys.Kind.MANIFEST, ManifestCodec.encode(new Manifest(pages)));
    }

    /// Each chunk has one offset.
    private RemoteObject addObject(int chunks) {
        long first = (long) objects.size() * chunks;
        var object = new RemoteObject(
                nextId(),
                new OffsetRange(first, first + chunks),
                new RemoteObject.Times(1, 2, ManifestSummary.NEVER),
                false,
                LongStream.rangeClosed(first + 1, first + chunks)
                        .mapToObj(end -> new Chunk(end, SIZES.chunkBytes(), 0, 7, end))
                        .toList());
        objects.add(object);
        sizes.put(object.id(), entry(object.id(), object.sizeBytes()));
        return object;
    }

    /// Not in the order of the offsets.
    private ObjectId nextId() {
        return new ObjectId((int) (idCount % 3), ++idCount * 0x9e3779b97f4a7c15L);
    }

    private ObjectRef put(ObjectKeys.Kind kind, byte[] bytes) {
        var ref = new ObjectRef(nextId(), bytes.length, ObjectBody.of(bytes).crc32c());
        store.objects.put(stored.key(ref.id(), kind), bytes);
        return ref;
    }

    Listing.Entry entry(ObjectId id, long sizeBytes) {
        return new Listing.Entry(stored.key(id, ObjectKeys.Kind.LOG), sizeBytes);
    }

    public static <T> T value(Task<T> task) {
        return switch (task.result().value()) {
            case Result.Success<T>(var value) -> value;
            case Result.Failed<T>(var failure) -> throw new AssertionError(failure.message());
        };
    }

    MemoryStore store() {
        return store;
    }

    public StoredObjects stored() {
        return stored;
    }

    public ObjectRef manifest() {
        return manifest;
    }

    List<RemoteObject> objects() {
        return objects;
    }

    /// The listing of the objects with records.
    public Map<ObjectId, Listing.Entry> sizes() {
        return sizes;
    }
}
