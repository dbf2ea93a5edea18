package io.millrace.tiering.read;

import io.millrace.log.EpochHistory;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.Task;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The ids that a manifest names, to be compared with a listing. Belongs to the loop of its [StoredObjects].
///
/// A partition may have hundreds of thousands of objects. So the manifest and the listing are read page by page,
/// and only [#BYTES_PER_OBJECT] of heap remain of each object.
public final class NamedObjects {

    static final int BYTES_PER_OBJECT = 48;

    private static final class Entry {
        private final int leaderEpoch;
        private final long nonce;

        /// The size that the store has yet to show; 0 if the object is listed, or is not needed.
        private long unconfirmedBytes;

        Entry(ObjectId id, long unconfirmedBytes) {
            this.leaderEpoch = id.leaderEpoch();
            this.nonce = id.nonce();
            this.unconfirmedBytes = unconfirmedBytes;
        }

        ObjectId id() {
            return new ObjectId(leaderEpoch, nonce);
        }
    }

    private static final Comparator<Entry> ORDER =
            Comparator.<Entry>comparingInt(entry -> entry.leaderEpoch).thenComparingLong(entry -> entry.nonce);

    private final List<Entry> entries = new ArrayList<>();
    private final List<EpochHistory.Entry> epochs;

    private NamedObjects(List<EpochHistory.Entry> epochs) {
        this.epochs = epochs;
    }

    /// Empty if the manifest or one of its pages is missing or corrupt.
    ///
    /// @param startOffset objects that end by this offset are not needed
    public static Task<Optional<NamedObjects>> read(StoredObjects stored, ObjectRef ref, long startOffset) {
        return ConfirmedRead.find(() -> stored.manifest(ref).then(manifest -> {
            var named = new NamedObjects(manifest.epochs());
            named.entries.add(new Entry(ref.id(), 0));
            return Task.forEach(
                            manifest.pages(),
                            page -> stored.objects(page).onSuccess(objects -> named.add(page, objects, startOffset)))
                    .map(_ -> {
                        named.entries.sort(ORDER);
                        return named;
                    });
        }));
    }

    private void add(Page page, List<RemoteObject> objects, long startOffset) {
        if (page instanceof Page.Stored(var ref, var _)) entries.add(new Entry(ref.id(), 0));
        for (var object : objects)
            entries.add(new Entry(object.id(), object.offsets().end() > startOffset ? object.sizeBytes() : 0));
    }

    /// Notes an object that the partition's listing has.
    public void onListed(ObjectId id, Listing.Entry listed) {
        int index = Collections.binarySearch(entries, new Entry(id, 0), ORDER);
        if (index < 0 || !ObjectKeys.Kind.LOG.matches(listed.key())) return;
        var entry = entries.get(index);
        if (listed.sizeBytes() >= entry.unconfirmedBytes) entry.unconfirmedBytes = 0;
    }

    /// Whether a needed object is missing or too short. Only objects that were not [listed][#onListed] cost a
    /// request.
    public Task<Boolean> hasMissing(StoredObjects stored) {
        var missing = new ArrayList<ObjectId>();
        var unconfirmed =
                entries.stream().filter(entry -> entry.unconfirmedBytes > 0).toList();
        return Task.forEach(
                        unconfirmed,
                        missing::isEmpty,
                        entry -> stored.has(entry.id(), entry.unconfirmedBytes)
                                .map(isThere -> isThere || missing.add(entry.id())))
                .map(_ -> !missing.isEmpty());
    }

    /// The ids of the manifest, its pages and its objects.
    public Stream<ObjectId> ids() {
        return entries.stream().map(Entry::id);
    }

    /// The leader epochs in the manifest.
    public List<EpochHistory.Entry> epochs() {
        return epochs;
    }
}
