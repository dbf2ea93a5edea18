package io.millrace.tiering.restore;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Task;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.garbage.Notes;
import io.millrace.tiering.read.StoredObjects;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/// Finds the manifest of a partition that reaches furthest, among those that an image does not name. Changes nothing.
///
/// Logs that agree in the leader epoch of an offset agree before it. That tells a continuation from another history.
final class LaterManifestSearch {

    private static final int MANIFESTS_AT_A_TIME = 4;

    private static final Comparator<ManifestSummary> FURTHEST_FIRST = Comparator.<ManifestSummary>comparingLong(
                    summary -> summary.offsets().end())
            .thenComparingInt(ManifestSummary::lastEpoch)
            .thenComparingLong(summary -> -summary.offsets().first())
            .thenComparingLong(ManifestSummary::bytes)
            .thenComparingLong(summary -> summary.manifest().id().nonce())
            .reversed();

    private final StoredObjects stored;
    private final Notes notes;
    private final RemoteLog known;

    LaterManifestSearch(StoredObjects stored, ClusterImage image) {
        this.stored = stored;
        this.notes = new Notes(stored.store(), stored.loop(), image.clusterId());
        this.known = image.remoteLogs().of(stored.partition());
    }

    /// The log of the image, with the uploads that have followed. Empty if there are none.
    ///
    /// @param isInTime whether an upload that ends with this object is wanted
    Task<Optional<RemoteLog>> findContinuation(Predicate<RemoteObject> isInTime) {
        return notes.requireAdoption(stored.partition())
                .then(adoption -> find(
                        known.startOffset(),
                        (id, manifest) ->
                                !adoption.excludes(id) && continues(manifest) && isInTime.test(manifest.lastObject())));
    }

    /// A manifest that has dropped the known end does not show its history.
    private boolean continues(Manifest manifest) {
        var offsets = manifest.totals().offsets();
        var named = known.objects();
        if (offsets.end() <= known.endOffset()) return false;
        if (named == null || !known.hasRecords()) return true;
        return offsets.first() < known.endOffset() && manifest.epochOf(known.endOffset() - 1) == named.lastEpoch();
    }

    /// A log whose last records are not in the history of the image. Empty if there is none.
    Task<Optional<RemoteLog>> findUnadopted() {
        var named = known.objects();
        var own = named == null
                ? Task.of(Optional.<Manifest>empty())
                : ConfirmedRead.find(() -> stored.manifest(named.manifest()));
        return own.then(history -> notes.requireAdoption(stored.partition())
                .then(adoption -> find(0, (id, manifest) -> {
                    long last = manifest.lastObject().offsets().end() - 1;
                    if (last >= known.endOffset()) return true;
                    int ownEpoch = history.map(found -> found.epochOf(last)).orElse(-1);
                    return (ownEpoch < 0 || manifest.epochOf(last) < 0)
                            ? adoption.excludes(id)
                            : ownEpoch != manifest.epochOf(last);
                })));
    }

    private Task<Optional<RemoteLog>> find(long startOffset, BiPredicate<ObjectId, Manifest> isWanted) {
        var found = new ArrayList<ManifestSummary>();
        Function<ObjectRef, Task<?>> consider = ref -> stored.manifest(ref).onSuccess(manifest -> {
            if (isWanted.test(ref.id(), manifest)) found.add(summary(ref, manifest));
        });
        var read = stored.list()
                .then(listed -> Task.forEachConcurrently(
                        ObjectKeys.manifestsIn(listed.keySet()).toList(),
                        MANIFESTS_AT_A_TIME,
                        id -> ConfirmedRead.find(() -> stored.refOf(id).then(consider))));
        return read.map(_ -> found.stream()
                .min(FURTHEST_FIRST)
                .map(summary -> new RemoteLog(
                        known.version() + 1,
                        Math.max(startOffset, summary.offsets().first()),
                        summary)));
    }

    private static ManifestSummary summary(ObjectRef ref, Manifest manifest) {
        var totals = manifest.totals();
        var compaction = new ManifestSummary.Compaction(totals.offsets().first(), totals.bytes(), 0, totals.purgeMs());
        return manifest.summary(ref, manifest.epochOf(totals.offsets().end() - 1), compaction);
    }
}
