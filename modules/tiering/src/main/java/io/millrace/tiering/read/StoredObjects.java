package io.millrace.tiering.read;

import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.store.Listing;
import io.millrace.store.ObjectStore;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.ChunkLocation;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.ManifestCodec;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// Finds out what the store really has of one partition, so it uses no cache. Belongs to the thread of `loop`.
public record StoredObjects(ObjectStore store, Executor loop, PartitionId partition) {

    /// A manifest, with the objects of all its pages.
    public record Contents(ObjectRef ref, Manifest manifest, List<RemoteObject> objects) {

        /// The ids of the manifest, its pages and its objects.
        public Stream<ObjectId> ids() {
            var pages = manifest.pages().stream()
                    .flatMap(page -> page instanceof Page.Stored stored
                            ? Stream.of(stored.ref().id())
                            : Stream.empty());
            return Stream.concat(
                    Stream.concat(Stream.of(ref.id()), pages), objects.stream().map(RemoteObject::id));
        }
    }

    private static final int MAX_MANIFEST_BYTES = 64 << 20;

    public StoredObjects(StoreAccess access, PartitionId partition) {
        this(access.store(), access.loop(), partition);
    }

    /// The sizes of the objects that nodes have written, by key. A listing may lack objects.
    public Task<NavigableMap<String, Long>> list() {
        var sizes = new TreeMap<String, Long>();
        return forEachListed((_, entry) -> sizes.put(entry.key(), entry.sizeBytes()))
                .map(_ -> sizes);
    }

    /// Passes the objects of [#list] to `step` with their ids, in the order of their keys.
    public Task<?> forEachListed(BiConsumer<ObjectId, Listing.Entry> step) {
        return store.forEachPage(ObjectKeys.prefix(partition), loop, page -> {
            for (var entry : page.entries())
                if (ObjectKeys.partitionOf(entry.key()).equals(Optional.of(partition)))
                    ObjectKeys.idOf(entry.key()).ifPresent(id -> step.accept(id, entry));
            return Task.done();
        });
    }

    /// Empty if the manifest or one of its pages is missing or corrupt.
    public Task<Optional<Contents>> contents(ObjectRef ref) {
        return contents(ref, this::objects);
    }

    /// Like [#contents], but a page that cannot be read becomes a gap with the id of that page.
    public Task<Optional<Contents>> salvage(ObjectRef ref, Consumer<ObjectId> lostPages) {
        return contents(
                ref,
                page -> ConfirmedRead.find(() -> objects(page))
                        .map(found -> found.orElseGet(() -> {
                            var id = ((Page.Stored) page).ref().id();
                            lostPages.accept(id);
                            return List.of(RemoteObject.gap(id, page.totals().offsets()));
                        })));
    }

    private Task<Optional<Contents>> contents(ObjectRef ref, Function<Page, Task<List<RemoteObject>>> objectsOf) {
        return ConfirmedRead.find(() -> manifest(ref).then(manifest -> {
            var objects = new ArrayList<RemoteObject>();
            return Task.forEach(manifest.pages(), page -> objectsOf.apply(page).map(objects::addAll))
                    .map(_ -> new Contents(ref, manifest, objects));
        }));
    }

    public Task<Manifest> manifest(ObjectRef ref) {
        return read(ref, ObjectKeys.Kind.MANIFEST).tryMap(bytes -> ManifestCodec.decode(bytes, ref));
    }

    /// The size and checksum of a manifest that no image names. A second read with them shows damage in transit.
    public Task<ObjectRef> refOf(ObjectId manifest) {
        return store.getAll(key(manifest, ObjectKeys.Kind.MANIFEST), MAX_MANIFEST_BYTES, loop)
                .map(bytes -> new ObjectRef(manifest, bytes.remaining(), ChunkContent.crc(bytes)));
    }

    public Task<List<RemoteObject>> objects(Page page) {
        return switch (page) {
            case Page.Inline inline -> Task.of(inline.objects());
            case Page.Stored(var ref, var _) ->
                read(ref, ObjectKeys.Kind.PAGE).tryMap(bytes -> ManifestCodec.decodePage(bytes, ref));
        };
    }

    /// Downloads and verifies a chunk.
    public Task<ChunkContent> chunk(ChunkLocation location) {
        return store.get(
                        key(location.object(), ObjectKeys.Kind.LOG),
                        location.positionBytes(),
                        location.chunk().sizeBytes(),
                        loop)
                .tryMap(bytes -> ChunkContent.verify(bytes, location.chunk()));
    }

    private Task<ByteBuffer> read(ObjectRef ref, ObjectKeys.Kind kind) {
        return store.getAll(key(ref.id(), kind), ref.sizeBytes(), loop);
    }

    /// The ids of the `objects` that are missing or too short.
    ///
    /// @param listed from [#list]; only other objects cost a request
    public Task<Set<ObjectId>> missing(List<RemoteObject> objects, Map<String, Long> listed) {
        var missing = new LinkedHashSet<ObjectId>();
        return Task.forEach(objects, object -> {
                    var key = key(object.id(), ObjectKeys.Kind.LOG);
                    if (listed.getOrDefault(key, 0L) >= object.sizeBytes()) return Task.done();
                    return has(object.id(), object.sizeBytes()).map(isThere -> isThere || missing.add(object.id()));
                })
                .map(_ -> missing);
    }

    /// Whether the store has an object with records of at least this size.
    Task<Boolean> has(ObjectId id, long sizeBytes) {
        return ConfirmedRead.find(() -> store.get(key(id, ObjectKeys.Kind.LOG), sizeBytes - 1, 1, loop))
                .map(Optional::isPresent);
    }

    public String key(ObjectId id, ObjectKeys.Kind kind) {
        return ObjectKeys.of(partition, id, kind);
    }
}
