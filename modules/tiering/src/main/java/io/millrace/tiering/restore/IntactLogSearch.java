package io.millrace.tiering.restore;

import io.millrace.metadata.history.GuessedHistory;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.OffsetRange;
import io.millrace.model.Task;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.garbage.Adoption;
import io.millrace.tiering.garbage.Notes;
import io.millrace.tiering.read.StoredObjects;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that the store has what a backup names of one partition. A copy of a bucket may lack any object. Then the
/// partition comes back from the manifest whose objects have the most of its offsets, with a warning.
public final class IntactLogSearch {

    /// So many manifests are tried before the manifest of the backup, and as many after it.
    private static final int MAX_NEIGHBOURS = 32;

    /// @param offsets how many of the wanted offsets are in the objects that exist
    private record Candidate(StoredObjects.Contents contents, Set<ObjectId> missing, long offsets) {}

    private final StoredObjects stored;
    private final RestoredLog log;
    private final ManifestSummary named;
    private final OffsetRange wanted;
    private final NavigableMap<String, Long> listed;
    private final int backupEpoch;

    private @Nullable Manifest namedManifest;
    private @Nullable Candidate best;

    private IntactLogSearch(RestoredLog log, ManifestSummary named, NavigableMap<String, Long> listed, int epoch) {
        this.backupEpoch = epoch;
        this.stored = log.stored();
        this.log = log;
        this.named = named;
        this.wanted = new OffsetRange(log.remote().startOffset(), log.remote().endOffset());
        this.listed = listed;
    }

    /// Changes nothing in the store.
    ///
    /// @param image     of a backup
    /// @param mayRepair if not, the result only has the warnings
    public static Task<RestoredLog> run(StoredObjects stored, ClusterImage image, boolean mayRepair) {
        return stored.list().then(listed -> {
            int ownEpoch = image.partition(stored.partition()).orElseThrow().leaderEpoch();
            int epoch = ownEpoch;
            if (!listed.isEmpty())
                epoch = Math.max(
                        epoch, ObjectKeys.idOf(listed.lastKey()).orElseThrow().leaderEpoch());
            var log = new RestoredLog(stored, image.remoteLogs().of(stored.partition()), epoch);
            var named = log.remote().objects();
            var searched = named == null || !log.remote().hasRecords()
                    ? Task.done()
                    : new IntactLogSearch(log, named, listed, ownEpoch).search(image.clusterId(), mayRepair);
            return searched.map(_ -> log);
        });
    }

    private Task<?> search(String clusterId, boolean mayRepair) {
        return consider(named.manifest()).then(_ -> {
            if (isComplete()) return Task.done();
            if (best == null)
                log.warn("its manifest cannot be read: there is no object %s, or it is corrupt".formatted(namedKey()));
            else namedManifest = best.contents().manifest();
            var notes = new Notes(stored.store(), stored.loop(), clusterId);
            var tried =
                    mayRepair ? notes.requireAdoption(stored.partition()).then(this::considerNeighbours) : Task.done();
            return tried.onSuccess(_ -> conclude(mayRepair));
        });
    }

    private String namedKey() {
        return stored.key(named.manifest().id(), ObjectKeys.Kind.MANIFEST);
    }

    private boolean isComplete() {
        return best != null && best.offsets() == wanted.end() - wanted.first();
    }

    private Task<?> considerNeighbours(Adoption adoption) {
        var neighbours = Stream.of(listed.headMap(namedKey(), false).reversed(), listed.tailMap(namedKey(), false))
                .flatMap(side -> ObjectKeys.manifestsIn(side.keySet())
                        .filter(id -> !adoption.excludes(id))
                        .limit(MAX_NEIGHBOURS))
                .toList();
        return Task.forEach(
                neighbours,
                () -> !isComplete(),
                id -> ConfirmedRead.find(() -> stored.refOf(id))
                        .then(ref -> ref.isPresent() ? consider(ref.get()) : Task.done()));
    }

    private Task<?> consider(ObjectRef manifest) {
        var missing = new HashSet<ObjectId>();
        return stored.salvage(manifest, missing::add).then(found -> {
            if (found.isEmpty()
                    || !(manifest.equals(named.manifest())
                            || hasSameHistory(found.get().manifest()))) return Task.done();
            var objects = wantedObjects(found.get());
            return stored.missing(objects, listed).onSuccess(absent -> {
                missing.addAll(absent);
                long offsets = objects.stream()
                        .filter(object -> !missing.contains(object.id()))
                        .mapToLong(this::wantedOffsets)
                        .sum();
                if (best == null || offsets > best.offsets()) best = new Candidate(found.get(), missing, offsets);
            });
        });
    }

    /// Another history has other records at the same offsets. Logs that agree in the epoch of an offset agree before
    /// it.
    private boolean hasSameHistory(Manifest other) {
        long last = Math.min(wanted.end(), other.lastObject().offsets().end()) - 1;
        if (namedManifest != null) return namedManifest.epochOf(last) == other.epochOf(last);
        return last == wanted.end() - 1
                ? other.epochOf(last) == named.lastEpoch()
                : other.epochOf(last) <= named.lastEpoch();
    }

    /// A later cluster may have compacted its objects with its own records.
    private List<RemoteObject> wantedObjects(StoredObjects.Contents contents) {
        return contents.objects().stream()
                .filter(object -> wantedOffsets(object) > 0)
                .takeWhile(object -> contents.ref().equals(named.manifest())
                        || !GuessedHistory.mayBeOfLaterCluster(
                                backupEpoch, object.id().leaderEpoch()))
                .toList();
    }

    private long wantedOffsets(RemoteObject object) {
        return Math.min(wanted.end(), object.offsets().end())
                - Math.max(wanted.first(), object.offsets().first());
    }

    /// The log begins and ends with objects that exist. An object that is missing in between stays in the manifest,
    /// so that it can be put back.
    private void conclude(boolean mayRepair) {
        var missing = best == null ? Set.<ObjectId>of() : best.missing();
        var objects = new ArrayDeque<>(best == null ? List.of() : wantedObjects(best.contents()));
        if (mayRepair) {
            while (!objects.isEmpty() && missing.contains(objects.getFirst().id())) objects.removeFirst();
            while (!objects.isEmpty() && missing.contains(objects.getLast().id())) objects.removeLast();
            log.replace(
                    List.copyOf(objects),
                    best == null ? List.of() : best.contents().manifest().epochs());
            if (!isComplete() || log.remote().endOffset() > wanted.end())
                log.warn("the backup names the offsets %d to %d, but objects are missing in the store"
                        .formatted(wanted.first(), wanted.end() - 1));
        }
        for (var object : objects) if (missing.contains(object.id())) warnOf(object);
    }

    private void warnOf(RemoteObject missing) {
        var fate = missing.isGap()
                ? "are left out, because %s is missing".formatted(stored.key(missing.id(), ObjectKeys.Kind.PAGE))
                : "cannot be read until %s is put back".formatted(stored.key(missing.id(), ObjectKeys.Kind.LOG));
        log.warn("the offsets %d to %d %s"
                .formatted(missing.offsets().first(), missing.offsets().end() - 1, fate));
    }
}
