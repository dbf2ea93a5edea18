package io.millrace.tiering.write;

import io.millrace.log.EpochHistory;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.replica.Partition;
import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.ManifestCodec;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One change of a partition's objects by its leader: writes objects and pages, builds the next manifest from its
/// first object on, and commits it. One step at a time, except for [#writeObject].
///
/// Invariants:
/// 1. A manifest is committed only after everything that it names is stored.
/// 2. What the change has dropped becomes garbage only when the image has the new manifest; what it has written,
///    only if no commit was ever sent. If the epoch ends in between, the next leader's sweep decides.
public final class ManifestChange {

    /// What a commit says besides the objects.
    ///
    /// @param startOffset the start offset advances to it
    /// @param lastEpoch   see [ManifestSummary#lastEpoch]
    public record Outcome(long startOffset, int lastEpoch, ManifestSummary.Compaction compaction) {}

    /// A change with more objects waits for a store that is down, because the next change would store them again.
    private static final int MAX_ABANDONED_OBJECTS = 5;

    private final WriteContext context;
    private final Leadership leadership;
    private final PartitionId partition;
    private final ObjectIds ids;
    private final List<Page> pages = new ArrayList<>();
    private final List<RemoteObject> lastPage = new ArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final List<String> dropped = new ArrayList<>();
    private final EpochHistory epochs = new EpochHistory();
    private boolean isCommitSent;

    public ManifestChange(WriteContext context, Leadership leadership) {
        this.context = context;
        this.leadership = leadership;
        this.partition = leadership.id();
        this.ids = leadership.ids();
    }

    /// Stores the batches of an object, which is not in the manifest before it is [appended][#append].
    ///
    /// @param body is asked for only if there are chunks
    public Task<RemoteObject> writeObject(
            OffsetRange offsets, RemoteObject.Times times, List<Chunk> chunks, Supplier<ObjectBody> body) {
        var object = new RemoteObject(ids.next(), offsets, times, false, chunks);
        var stored = chunks.isEmpty() ? Task.done() : write(object.id(), ObjectKeys.Kind.LOG, body.get());
        return stored.map(_ -> object);
    }

    /// An entry for records that are corrupt on all replicas.
    public RemoteObject lostRecords(OffsetRange offsets, RemoteObject.Times times) {
        return new RemoteObject(ids.next(), offsets, times, true, List.of());
    }

    private Task<?> write(ObjectId id, ObjectKeys.Kind kind, ObjectBody body) {
        var key = ObjectKeys.of(partition, id, kind);
        written.add(key);
        return context.writer().write(key, body, this::isWorthWaiting);
    }

    private boolean isWorthWaiting() {
        return written.size() > MAX_ABANDONED_OBJECTS
                && leadership
                        .partition()
                        .filter(open -> open.tiers().isCopying())
                        .isPresent();
    }

    /// Adds the next leader epochs to the manifest.
    public void addEpochs(List<EpochHistory.Entry> entries) {
        epochs.addAll(EpochHistory.of(entries));
    }

    /// Adds the next object to the manifest.
    public Task<?> append(RemoteObject object) {
        var ended = lastPage.size() < context.access().config().sizes().pageObjects() ? Task.done() : endLastPage();
        return ended.map(_ -> lastPage.add(object));
    }

    /// Adds pages of the current manifest, up to its last page, as they are. If the manifest is still empty, the
    /// first of them must be inline.
    public Task<?> keep(List<Page> kept) {
        return Task.forEach(
                kept,
                page -> endLastPage().map(_ -> switch (page) {
                    case Page.Inline inline -> lastPage.addAll(inline.objects());
                    case Page.Stored stored -> pages.add(stored);
                }));
    }

    /// Takes the last object out of the manifest again.
    public void dropLast() {
        drop(lastPage.removeLast());
    }

    /// The new manifest does not have this object of the current manifest.
    public void drop(RemoteObject object) {
        if (!object.chunks().isEmpty()) dropped.add(ObjectKeys.of(partition, object.id(), ObjectKeys.Kind.LOG));
    }

    /// Like [#drop], for an object that has not expired. An inherited object may have records that a restore has
    /// not adopted, so it is left to a sweep.
    public void replace(RemoteObject object) {
        if (!leadership.mayBeInherited(object.id())) drop(object);
    }

    /// The new manifest does not have this page of the current manifest, although it may have its objects.
    public void drop(Page page) {
        if (page instanceof Page.Stored stored) dropList(stored.ref(), ObjectKeys.Kind.PAGE);
    }

    /// A restore adopts no manifests and pages, so that it can be repeated. A sweep tells whether there was a
    /// restore.
    private void dropList(ObjectRef list, ObjectKeys.Kind kind) {
        if (!leadership.mayBeInherited(list.id())) dropped.add(ObjectKeys.of(partition, list.id(), kind));
    }

    private Task<?> endLastPage() {
        if (lastPage.isEmpty()) return Task.done();
        var page = Page.Inline.of(lastPage);
        lastPage.clear();
        if (pages.isEmpty()) return Task.of(pages.add(page));
        return writeWhole(ObjectKeys.Kind.PAGE, ManifestCodec.encodePage(page.objects()))
                .map(ref -> pages.add(new Page.Stored(ref, page.totals())));
    }

    private Task<ObjectRef> writeWhole(ObjectKeys.Kind kind, byte[] bytes) {
        var body = ObjectBody.of(bytes);
        var ref = new ObjectRef(ids.next(), bytes.length, body.crc32c());
        return write(ref.id(), kind, body).map(_ -> ref);
    }

    /// Writes the manifest, and has it replace that of `before`. Without objects, there is no manifest any more.
    ///
    /// @param leader supplies the partition, if it is open and the change is still wanted
    /// @return a failure if the commit was not sent, or if the leader epoch has ended
    public Task<?> commit(RemoteLog before, Outcome outcome, Supplier<Optional<Partition>> leader) {
        if (pages.isEmpty() && lastPage.isEmpty()) return send(before, outcome, null, leader);
        var all = new ArrayList<>(pages);
        if (!lastPage.isEmpty()) all.add(Page.Inline.of(lastPage));
        var totals = new Manifest(all).totals();
        var manifest = new Manifest(all, epochs.within(totals.offsets()));
        return writeWhole(ObjectKeys.Kind.MANIFEST, ManifestCodec.encode(manifest))
                .then(ref -> {
                    context.manifests().keep(ref, manifest);
                    var summary = manifest.summary(ref, outcome.lastEpoch(), outcome.compaction());
                    return send(before, outcome, summary, leader);
                });
    }

    private Task<?> send(
            RemoteLog before,
            Outcome outcome,
            @Nullable ManifestSummary summary,
            Supplier<Optional<Partition>> leader) {
        var open = leader.get();
        if (open.isEmpty()) return interrupted();
        isCommitSent = true;
        long start = Math.max(
                outcome.startOffset(), summary == null ? 0 : summary.offsets().first());
        var replacement = new StoreCommand.Replacement(before.version(), summary);
        return open.get().tiers().commit(ids.leaderEpoch(), start, replacement).then(isCommitted -> {
            if (!isCommitted) return interrupted();
            onCommitted(before.objects());
            return Task.done();
        });
    }

    private void onCommitted(@Nullable ManifestSummary replaced) {
        if (replaced != null) {
            context.manifests().forget(replaced.manifest());
            dropList(replaced.manifest(), ObjectKeys.Kind.MANIFEST);
        }
        dropped.forEach(context.garbage()::retire);
    }

    /// The change has ended, with or without a commit.
    public void close() {
        if (!isCommitSent) written.forEach(context.garbage()::add);
    }

    /// The failure of a change whose partition has been closed, or has another leader or other settings.
    public static <T> Task<T> interrupted() {
        return Task.failed("the partition has changed meanwhile");
    }
}
