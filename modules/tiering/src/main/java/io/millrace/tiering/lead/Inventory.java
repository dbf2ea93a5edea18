package io.millrace.tiering.lead;

import io.millrace.log.EpochHistory;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Task;
import io.millrace.replica.Partition;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.garbage.Evidence;
import io.millrace.tiering.garbage.IdSet;
import io.millrace.tiering.garbage.Reading;
import io.millrace.tiering.garbage.RestoreNotes;
import io.millrace.tiering.garbage.Verdict;
import io.millrace.tiering.read.NamedObjects;
import io.millrace.tiering.read.StoredObjects;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Compares the objects of a partition with what its leader knows. Changes nothing. The listing only says what to
/// look at; it proves nothing.
final class Inventory {

    private final StoreAccess access;
    private final Leadership leadership;
    private final StoredObjects stored;
    private final RemoteLog remote;
    private final long endedIds;

    private final Map<Listing.Entry, Verdict.Writer> unnamed = new LinkedHashMap<>();
    private Reading<IdSet> namedSet = new Reading.Unreadable<>("the manifest is missing or corrupt");
    private RestoreNotes restore = RestoreNotes.NONE;
    private Optional<NamedObjects> named = Optional.empty();

    /// The leader epochs of the offsets before [#storedEnd]. The log knows the later epochs.
    private EpochHistory storedEpochs = new EpochHistory();

    private long storedEnd;
    private boolean hasMissing;
    private boolean hasUnknownRecords;
    private boolean awaitsUpload;

    private Inventory(StoreAccess access, Leadership leadership, long endedIds) {
        this.access = access;
        this.leadership = leadership;
        this.stored = new StoredObjects(access, leadership.id());
        this.remote = leadership.remote();
        this.endedIds = endedIds;
    }

    /// @param endedIds how many of the leader's ids belong to changes that have ended
    static Task<Inventory> take(StoreAccess access, Leadership leadership, long endedIds) {
        var inventory = new Inventory(access, leadership, endedIds);
        long replaceableMs = access.deletionDueMs();
        return inventory.loadNamed().then(_ -> inventory.compare()).then(_ -> inventory.confirm(replaceableMs));
    }

    /// What an inventory would find after a repair, apart from the objects that the repair writes.
    static Task<Inventory> preview(StoreAccess access, Leadership leadership, Repair repair) {
        var inventory = new Inventory(access, leadership, leadership.ids().count());
        inventory.storedEpochs = EpochHistory.of(repair.epochs());
        inventory.storedEnd = repair.endOffset();
        var kept = IdSet.of(repair.objects().stream().map(RemoteObject::id));
        return inventory.listUnnamed(kept).then(inventory::classifyUnnamed).map(_ -> inventory);
    }

    private Task<?> loadNamed() {
        var summary = remote.objects();
        if (summary == null) return Task.done();
        return NamedObjects.read(stored, summary.manifest(), remote.startOffset())
                .onSuccess(contents -> {
                    named = contents;
                    contents.ifPresent(found -> storedEpochs = EpochHistory.of(found.epochs()));
                    storedEnd = remote.endOffset();
                });
    }

    private Task<?> compare() {
        if (lacksManifest()) return Task.done();
        return listUnnamed(IdSet.of(namedIds()))
                .then(entries -> named.map(objects -> objects.hasMissing(stored))
                        .orElseGet(() -> Task.of(false))
                        .then(isMissing -> {
                            hasMissing = isMissing;
                            return classifyUnnamed(entries);
                        }));
    }

    private Task<List<Listing.Entry>> listUnnamed(IdSet ids) {
        namedSet = new Reading.Present<>(ids);
        var evidence = evidence();
        var entries = new ArrayList<Listing.Entry>();
        return stored.forEachListed((id, entry) -> {
                    named.ifPresent(objects -> objects.onListed(id, entry));
                    if (!evidence.isNamed(id)) entries.add(entry);
                })
                .map(_ -> entries);
    }

    private Task<?> classifyUnnamed(List<Listing.Entry> entries) {
        boolean areAllOwn = entries.stream().map(Inventory::idOf).allMatch(leadership.ids()::contains);
        var read = areAllOwn ? Task.of(RestoreNotes.NONE) : new RestoreNotes.Reader(access).read(leadership.id());
        return read.then(RestoreNotes::requireReadable).then(notes -> {
            restore = notes;
            return Task.forEach(entries, entry -> writerOf(entry).onSuccess(writer -> unnamed.put(entry, writer)));
        });
    }

    private Task<Verdict.Writer> writerOf(Listing.Entry entry) {
        var id = idOf(entry);
        boolean hasEnded = leadership.ids().isBefore(id, endedIds);
        if (leadership.ids().contains(id))
            return Task.of(hasEnded ? Verdict.Writer.ENDED_CHANGE : Verdict.Writer.RUNNING_CHANGE);
        boolean isSuspect = !restore.excludes(id) && ObjectKeys.Kind.MANIFEST.matches(entry.key());
        return (isSuspect ? isOfOtherHistory(id) : Task.of(false)).map(isUnknown -> {
            hasUnknownRecords |= isUnknown;
            return hasEnded && !isUnknown ? Verdict.Writer.EARLIER_LEADER : Verdict.Writer.OTHER_HISTORY;
        });
    }

    /// A manifest that cannot be decoded is what a failed upload has left.
    private Task<Boolean> isOfOtherHistory(ObjectId manifest) {
        // an epoch has one leader, unless metadata was lost
        if (manifest.leaderEpoch() == leadership.ids().leaderEpoch()) return Task.done();
        return ConfirmedRead.find(() -> stored.refOf(manifest).then(stored::manifest))
                .then(found -> leadership
                        .partition()
                        .map(partition -> Task.of(found.isPresent() && !hasRecordsOf(found.get(), partition)))
                        .orElseGet(ManifestChange::interrupted));
    }

    /// Whether the log has or had the records of a manifest. Logs that agree in the epoch of an offset agree before it.
    private boolean hasRecordsOf(Manifest other, Partition partition) {
        long last = other.lastObject().offsets().end() - 1;
        if (last >= partition.logEndOffset()) return false;
        awaitsUpload |= last >= remote.endOffset() && partition.tiers().isCopying();
        int epoch = last < storedEnd
                ? storedEpochs.epochOf(last)
                : partition.tiers().epochOf(last);
        return last < partition.logStartOffset()
                || epoch < 0
                || other.epochOf(last) < 0
                || epoch == other.epochOf(last);
    }

    /// A later leader writes objects that look foreign, and any leader deletes the objects that it has replaced.
    ///
    /// @param replaceableMs before a backup of this time, no object of [#remote] was deleted
    private Task<Inventory> confirm(long replaceableMs) {
        boolean hasForeign = unnamed.containsValue(Verdict.Writer.OTHER_HISTORY)
                || unnamed.keySet().stream().map(Inventory::idOf).anyMatch(restore::excludes);
        if (isComplete() && !hasForeign) return Task.of(this);
        return access.latestImage().then(image -> {
            boolean mayBeReplaced = !leadership.remote().equals(remote)
                    && image.remoteLogs().clock().backupMs() >= replaceableMs;
            return leadership.isOver() || (mayBeReplaced && !isComplete())
                    ? ManifestChange.interrupted()
                    : Task.of(this);
        });
    }

    static ObjectId idOf(Listing.Entry entry) {
        return ObjectKeys.idOf(entry.key()).orElseThrow();
    }

    Stream<ObjectId> namedIds() {
        return named.stream().flatMap(NamedObjects::ids);
    }

    /// Then nothing is known about the other objects.
    private boolean lacksManifest() {
        return remote.objects() != null && named.isEmpty();
    }

    boolean isComplete() {
        return !lacksManifest() && !hasMissing;
    }

    boolean hasUnknownRecords() {
        return hasUnknownRecords;
    }

    /// An orphan may be the last copy of its records while objects are missing, records are unknown, or an earlier
    /// leader has stored records that this leader has yet to upload.
    Evidence evidence() {
        return new Evidence(
                Evidence.Owner.EXISTS, namedSet, restore, !isComplete() || hasUnknownRecords || awaitsUpload);
    }

    /// The listed objects that the manifest does not name.
    Map<Listing.Entry, Verdict.Writer> unnamed() {
        return unnamed;
    }
}
