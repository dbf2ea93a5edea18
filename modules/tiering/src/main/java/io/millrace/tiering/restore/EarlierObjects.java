package io.millrace.tiering.restore;

import io.millrace.log.EpochHistory;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Extends a log backwards, with the objects that the history still has of its deleted records. No backup need
/// name them: each was in a manifest once. Changes nothing in the store.
final class EarlierObjects {

    private static final int MANIFESTS_AT_A_TIME = 4;

    private record Candidate(ObjectRef manifest, OffsetRange offsets, RemoteObject firstObject) {}

    private final RestoredLog log;
    private final StoredObjects stored;
    private final long wantedStart;
    private final boolean isCompacted;
    private final ObjectSequence objects;
    private final List<Candidate> candidates = new ArrayList<>();
    private final SortedMap<Integer, Long> epochStarts = new TreeMap<>();

    /// The search goes on before this offset.
    private long cursor;

    EarlierObjects(RestoredLog log, long wantedStart, boolean isCompacted) {
        this.isCompacted = isCompacted;
        this.log = log;
        this.stored = log.stored();
        this.wantedStart = wantedStart;
        this.objects = new ObjectSequence(log.restoreEpoch());
        this.cursor = log.remote().endOffset();
    }

    /// @return the objects that have deleted records, and the gaps between them
    Task<List<RemoteObject>> run(String clusterId) {
        var before = log.remote();
        if (wantedStart >= before.startOffset()) return Task.of(List.of());

        var own = log.objects().combine(log::epochs, this::add);
        var searched = own.then(
                        _ -> new Notes(stored.store(), stored.loop(), clusterId).requireAdoption(stored.partition()))
                .then(adoption -> stored.list()
                        .then(listed -> findCandidates(listed.keySet()).then(_ -> extend(adoption, listed))));
        return searched.map(_ -> {
            if (objects.isEmpty()) return List.of();
            var all = objects.upTo(before.endOffset());
            log.startAt(wantedStart);
            log.replace(
                    all,
                    epochStarts.entrySet().stream()
                            .map(epoch -> new EpochHistory.Entry(epoch.getKey(), epoch.getValue()))
                            .toList());
            return all.stream()
                    .filter(object -> object.offsets().first() < before.startOffset())
                    .toList();
        });
    }

    private Task<?> extend(Adoption adoption, Map<String, Long> listed) {
        var firstObjects = candidates.stream()
                .map(Candidate::firstObject)
                .filter(object -> !isCompacted && !adoption.excludes(object.id()))
                .distinct()
                .toList();
        return Task.whileTrue(this::hasCandidates, () -> addNext(adoption, listed))
                .then(_ -> stored.missing(firstObjects, listed))
                .onSuccess(missing -> firstObjects.stream()
                        .filter(object -> !missing.contains(object.id()))
                        .forEach(objects::replaceErased));
    }

    private Task<?> findCandidates(Set<String> keys) {
        return Task.forEachConcurrently(
                ObjectKeys.manifestsIn(keys).toList(),
                MANIFESTS_AT_A_TIME,
                id -> ConfirmedRead.find(() -> stored.refOf(id)
                        .then(ref -> stored.manifest(ref)
                                .map(manifest -> candidates.add(
                                        new Candidate(ref, manifest.totals().offsets(), manifest.firstObject()))))));
    }

    private boolean hasCandidates() {
        candidates.removeIf(candidate ->
                candidate.offsets().first() >= cursor || candidate.offsets().end() <= wantedStart);
        return cursor > wantedStart && !candidates.isEmpty();
    }

    /// Takes the manifest that leaves the smallest gap, and of these the manifest that reaches furthest back.
    private Task<?> addNext(Adoption adoption, Map<String, Long> listed) {
        var next = Collections.min(
                candidates,
                Comparator.<Candidate>comparingLong(candidate ->
                                -Math.min(cursor, candidate.offsets().end()))
                        .thenComparingLong(candidate -> candidate.offsets().first()));
        candidates.remove(next);
        return stored.contents(next.manifest()).then(found -> {
            if (found.isEmpty()) return Task.done();
            var wanted = Manifest.objectsFrom(found.get().objects(), wantedStart).stream()
                    .filter(object -> object.offsets().end() <= cursor && !adoption.excludes(object.id()))
                    .toList();
            return stored.missing(wanted, listed)
                    .map(missing -> add(
                            wanted.stream()
                                    .filter(object -> !missing.contains(object.id()))
                                    .toList(),
                            found.get().manifest().epochs()));
        });
    }

    private boolean add(List<RemoteObject> earlier, List<EpochHistory.Entry> epochs) {
        if (earlier.isEmpty()) return false;
        for (var epoch : epochs)
            if (epoch.startOffset() < earlier.getLast().offsets().end())
                epochStarts.merge(epoch.epoch(), epoch.startOffset(), Math::min);
        earlier.forEach(objects::add);
        cursor = earlier.getFirst().offsets().first();
        return true;
    }
}
