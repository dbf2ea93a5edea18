package io.millrace.tiering.read;

import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.store.ObjectStore;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.ManifestCodec;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Loads manifests and their pages, and keeps the most recently used in memory. Belongs to one event loop.
public final class Manifests {

    /// All loops together keep as many pages, objects and chunks as so many full pages have: about 10 MB.
    private static final int MAX_FULL_PAGES = 8;

    /// So many manifests and pages are kept whatever their size.
    private static final int MIN_KEPT = 8;

    private static final int MAX_DOWNLOADS = 16;

    /// A manifest, or a stored page as a manifest with that page alone.
    private record Kept(Manifest manifest, int entries) {}

    private final ObjectStore store;
    private final Executor loop;
    private final int maxEntries;
    private final Permits downloads = new Permits(MAX_DOWNLOADS);
    private final LinkedHashMap<ObjectRef, Kept> kept = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<ObjectRef, Task<Manifest>> loading = new HashMap<>();
    private long entries;

    /// @param loopCount the number of event loops
    public Manifests(ObjectStore store, Executor loop, TieringConfig.Sizes sizes, int loopCount) {
        this.store = store;
        this.loop = loop;
        this.maxEntries =
                MAX_FULL_PAGES * sizes.pageObjects() * (1 + sizes.objectBytes() / sizes.chunkBytes()) / loopCount;
    }

    public Task<Manifest> load(PartitionId partition, ObjectRef ref) {
        return load(partition, ref, ObjectKeys.Kind.MANIFEST, bytes -> ManifestCodec.decode(bytes, ref));
    }

    public Task<List<RemoteObject>> load(PartitionId partition, Page page) {
        return switch (page) {
            case Page.Inline inline -> Task.of(inline.objects());
            case Page.Stored(var ref, var totals) ->
                load(
                                partition,
                                ref,
                                ObjectKeys.Kind.PAGE,
                                bytes -> ManifestCodec.decodePage(bytes, ref)
                                        .map(objects -> new Manifest(List.of(new Page.Inline(objects, totals)))))
                        .then(wrapped -> load(partition, wrapped.pages().getFirst()));
        };
    }

    /// Callers share a running download.
    private Task<Manifest> load(
            PartitionId partition,
            ObjectRef ref,
            ObjectKeys.Kind kind,
            Function<ByteBuffer, Result<Manifest>> decoder) {
        var known = kept.get(ref);
        if (known != null) return Task.of(known.manifest());
        var running = loading.get(ref);
        if (running != null) return running;
        var loaded = download(partition, ref, kind).tryMap(decoder);
        loading.put(ref, loaded);
        loaded.thenAccept(result -> {
            loading.remove(ref);
            if (result instanceof Result.Success<Manifest>(var manifest)) keep(ref, manifest);
        });
        return loaded;
    }

    /// Passes the objects of `pages` to `step`, in order, as long as `condition` holds.
    public Task<?> forEachObject(
            PartitionId partition, List<Page> pages, BooleanSupplier condition, Function<RemoteObject, Task<?>> step) {
        return Task.forEach(
                pages,
                condition,
                page -> load(partition, page).then(objects -> Task.forEach(objects, condition, step)));
    }

    private Task<ByteBuffer> download(PartitionId partition, ObjectRef ref, ObjectKeys.Kind kind) {
        return downloads.run(1, () -> store.get(ObjectKeys.of(partition, ref.id(), kind), 0, ref.sizeBytes(), loop));
    }

    /// Keeps a manifest, such as one that this node has just written.
    public void keep(ObjectRef ref, Manifest manifest) {
        forget(ref);
        int count = manifest.pages().size() + manifest.epochs().size();
        for (var page : manifest.pages()) {
            if (page instanceof Page.Inline inline)
                for (var object : inline.objects()) count += 1 + object.chunks().size();
        }
        kept.put(ref, new Kept(manifest, count));
        entries += count;
        while (entries > maxEntries && kept.size() > MIN_KEPT)
            entries -= kept.pollFirstEntry().getValue().entries();
    }

    /// A manifest has been replaced.
    public void forget(ObjectRef ref) {
        var removed = kept.remove(ref);
        if (removed != null) entries -= removed.entries();
    }
}
