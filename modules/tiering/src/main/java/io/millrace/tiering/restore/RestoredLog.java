package io.millrace.tiering.restore;

import io.millrace.log.EpochHistory;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Failure;
import io.millrace.model.OffsetRange;
import io.millrace.model.Task;
import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.ChunkLocation;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.ManifestCodec;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.format.Totals;
import io.millrace.tiering.garbage.Adoption;
import io.millrace.tiering.garbage.IdSet;
import io.millrace.tiering.garbage.Notes;
import io.millrace.tiering.read.StoredObjects;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a restore makes of one partition. Changes stay in memory until [#write].
public final class RestoredLog {

    /// The log has all records that were committed by `wallMs`, on the clock of the lost cluster.
    ///
    /// @param isEstimate whether the time follows from the age of the last object, because no backup has noted it
    public record Completeness(long wallMs, boolean isEstimate) {}

    private final StoredObjects stored;
    private final int highestEpoch;
    private final Map<String, Supplier<Task<byte[]>>> newObjects = new LinkedHashMap<>();
    private final Set<ObjectId> shortened = new HashSet<>();
    private final List<ObjectId> leftovers = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private RemoteLog remote;
    private @Nullable Completeness completeness;

    /// Whether the manifest and its pages are among the new objects.
    private boolean isReplaced;

    /// @param highestEpoch of the partition in the backup, and of all its objects
    RestoredLog(StoredObjects stored, RemoteLog remote, int highestEpoch) {
        this.stored = stored;
        this.remote = remote;
        this.highestEpoch = highestEpoch;
    }

    /// Empty if the partition has no objects, or its manifest is lost.
    public Task<Optional<StoredObjects.Contents>> contents() {
        var summary = remote.objects();
        if (summary == null) return Task.of(Optional.empty());
        var ref = summary.manifest();
        if (!isReplaced) return stored.contents(ref);
        return planned(ref, ObjectKeys.Kind.MANIFEST)
                .tryMap(bytes -> ManifestCodec.decode(bytes, ref))
                .then(manifest -> objectsOf(manifest.pages(), this::plannedObjects)
                        .map(objects -> Optional.of(new StoredObjects.Contents(ref, manifest, objects))));
    }

    private Task<List<RemoteObject>> plannedObjects(Page page) {
        return page instanceof Page.Stored(var ref, var _)
                ? planned(ref, ObjectKeys.Kind.PAGE).tryMap(bytes -> ManifestCodec.decodePage(bytes, ref))
                : stored.objects(page);
    }

    private Task<ByteBuffer> planned(ObjectRef ref, ObjectKeys.Kind kind) {
        return Objects.requireNonNull(newObjects.get(stored.key(ref.id(), kind)))
                .get()
                .map(ByteBuffer::wrap);
    }

    private static Task<List<RemoteObject>> objectsOf(List<Page> pages, Function<Page, Task<List<RemoteObject>>> read) {
        var objects = new ArrayList<RemoteObject>();
        return Task.forEach(pages, page -> read.apply(page).map(objects::addAll))
                .map(_ -> objects);
    }

    /// The objects with records from the start offset on.
    Task<List<RemoteObject>> objects() {
        if (!remote.hasRecords()) return Task.of(List.of());
        return contents()
                .require(Optional::isPresent, Failure.Kind.NOT_FOUND, "a manifest has disappeared")
                .map(contents -> Manifest.objectsFrom(contents.orElseThrow().objects(), remote.startOffset()));
    }

    Task<List<EpochHistory.Entry>> epochs() {
        return contents()
                .map(found ->
                        found.map(contents -> contents.manifest().epochs()).orElse(List.of()));
    }

    /// Reads a chunk, also of an object that is only planned.
    Task<ChunkContent> chunk(ChunkLocation location) {
        var planned = newObjects.get(stored.key(location.object(), ObjectKeys.Kind.LOG));
        return planned == null
                ? stored.chunk(location)
                : planned.get().tryMap(bytes -> ChunkContent.verify(ByteBuffer.wrap(bytes), location.chunk()));
    }

    /// Call [#replace] afterwards.
    void startAt(long offset) {
        remote = new RemoteLog(remote.version(), offset, null);
    }

    /// Gives the partition a new manifest. Its start offset advances to the first object.
    ///
    /// @param objects consecutive; may be empty
    /// @param epochs  those of other offsets are left out
    void replace(List<RemoteObject> objects, List<EpochHistory.Entry> epochs) {
        replace(objects, epochs, null);
    }

    /// The same, but with less memory for the objects that stay as they are.
    ///
    /// @param before the current [#contents]
    void replace(List<RemoteObject> objects, List<EpochHistory.Entry> epochs, StoredObjects.@Nullable Contents before) {
        var inStore = isReplaced ? null : before;
        isReplaced = !objects.isEmpty();
        newObjects.keySet().removeIf(key -> !ObjectKeys.Kind.LOG.matches(key));
        if (objects.isEmpty()) {
            remote = new RemoteLog(remote.version(), remote.startOffset(), null);
            return;
        }
        var totals = Totals.of(objects);
        var offsets = totals.offsets();
        var manifest =
                new Manifest(pagesOf(objects, inStore), EpochHistory.of(epochs).within(offsets));
        var ref = add(ObjectKeys.Kind.MANIFEST, ManifestCodec.encode(manifest));
        var uncompacted = new ManifestSummary.Compaction(
                offsets.first(), totals.bytes(), objects.getFirst().times().firstAppendMs(), totals.purgeMs());
        var summary = manifest.summary(ref, manifest.epochOf(offsets.end() - 1), uncompacted);
        remote = new RemoteLog(remote.version(), Math.max(remote.startOffset(), offsets.first()), summary);
    }

    private List<Page> pagesOf(List<RemoteObject> objects, StoredObjects.@Nullable Contents inStore) {
        int size = TieringConfig.Sizes.DEFAULT.pageObjects();
        var pages = new ArrayList<Page>();
        for (int first = 0; first < objects.size(); first += size) {
            var page = Page.Inline.of(objects.subList(first, Math.min(first + size, objects.size())));
            boolean isInner = first > 0 && first + size < objects.size();
            pages.add(isInner ? new Page.Stored(addPage(page, inStore), page.totals()) : page);
        }
        return pages;
    }

    /// The plans of all partitions are in memory at once. So a page whose objects are in stored pages is not kept,
    /// but made from these pages again.
    private ObjectRef addPage(Page.Inline page, StoredObjects.@Nullable Contents inStore) {
        var bytes = ManifestCodec.encodePage(page.objects());
        if (inStore == null) return add(ObjectKeys.Kind.PAGE, bytes);
        var offsets = page.totals().offsets();
        var sources = inStore.manifest().pagesFrom(offsets.first()).stream()
                .takeWhile(source -> source.totals().offsets().first() < offsets.end())
                .toList();
        if (!sources.stream().allMatch(Page.Stored.class::isInstance)
                || !within(inStore.objects(), offsets).equals(page.objects())) return add(ObjectKeys.Kind.PAGE, bytes);
        return add(
                ObjectKeys.Kind.PAGE,
                bytes,
                () -> ConfirmedRead.run(() -> objectsOf(sources, stored::objects))
                        .map(objects -> ManifestCodec.encodePage(within(objects, offsets))));
    }

    private static List<RemoteObject> within(List<RemoteObject> objects, OffsetRange offsets) {
        return Manifest.objectsFrom(objects, offsets.first()).stream()
                .takeWhile(object -> object.offsets().first() < offsets.end())
                .toList();
    }

    /// Plans a new object. No leader has its epoch, and its nonce follows from its bytes.
    ObjectRef add(ObjectKeys.Kind kind, byte[] bytes) {
        return add(kind, bytes, () -> Task.of(bytes));
    }

    /// The same without keeping the bytes in memory.
    ///
    /// @param source makes the same bytes again
    ObjectRef add(ObjectKeys.Kind kind, byte[] bytes, Supplier<Task<byte[]>> source) {
        int crc = ObjectBody.of(bytes).crc32c();
        var id = new ObjectId(restoreEpoch(), ((long) crc << Integer.SIZE) | bytes.length);
        newObjects.put(stored.key(id, kind), source);
        return new ObjectRef(id, bytes.length, crc);
    }

    /// The leader epoch of what the restore itself writes.
    int restoreEpoch() {
        return firstEpoch() - 1;
    }

    /// The first leader epoch of the restored cluster.
    int firstEpoch() {
        return Forks.epochAfterRestore(highestEpoch);
    }

    /// Stores the new objects, and which objects the restored cluster may delete later.
    ///
    /// @param mayDelete if not, all objects stay until an operator discards them, or they expire
    Task<?> write(String clusterId, boolean mayDelete) {
        var written = Task.forEach(
                List.copyOf(newObjects.entrySet()),
                object -> object.getValue().get().then(bytes -> put(object.getKey(), bytes)));
        return written.then(_ -> contents()).then(contents -> {
            var notes = new Notes(stored.store(), stored.loop(), clusterId);
            var adopted = IdSet.of(Stream.concat(
                    contents.stream().filter(_ -> mayDelete).flatMap(this::adoptedIds), leftovers.stream()));
            var noted = contents.isEmpty()
                    ? Task.done()
                    : notes.inherited(stored.partition())
                            .write(IdSet.of(contents.get().ids()));
            return noted.then(_ -> notes.adopted(stored.partition()).write(new Adoption(firstEpoch(), adopted)));
        });
    }

    /// The manifest and pages of the backup stay, so that it can be restored again.
    private Stream<ObjectId> adoptedIds(StoredObjects.Contents contents) {
        return !isReplaced
                ? contents.objects().stream().map(RemoteObject::id)
                : contents.ids().filter(id -> !shortened.contains(id));
    }

    private Task<?> put(String key, byte[] bytes) {
        return stored.store()
                .put(key, ObjectBody.of(bytes), stored.loop())
                .then(_ -> stored.store().get(key, bytes.length - 1L, 1, stored.loop()));
    }

    /// Lets sweeps delete these objects too, unless the log has them.
    void adopt(Stream<ObjectId> objects) {
        objects.forEach(leftovers::add);
    }

    /// Whether only [#write] stores this object.
    boolean isPlanned(ObjectId object) {
        return newObjects.containsKey(stored.key(object, ObjectKeys.Kind.LOG));
    }

    /// The log has only the start of this object. The rest is not adopted, so the object is not either.
    void onShortened(ObjectId object) {
        shortened.add(object);
    }

    void setCompleteness(Completeness known) {
        completeness = known;
    }

    /// Empty if it is unknown.
    public Optional<Completeness> completeness() {
        return Optional.ofNullable(completeness);
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    /// What the operator must know about this partition, each without a capital letter or a full stop.
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    public RemoteLog remote() {
        return remote;
    }

    public StoredObjects stored() {
        return stored;
    }

    int highestEpoch() {
        return highestEpoch;
    }
}
