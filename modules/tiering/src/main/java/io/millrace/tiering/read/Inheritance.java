package io.millrace.tiering.read;

import io.millrace.metadata.image.ObjectId;
import io.millrace.model.Task;
import io.millrace.store.Listing;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The objects of earlier clusters with which a restored partition has begun. Not all of them are [adopted][Adoption],
/// but the backups of the restored cluster name them. So a discard adopts them instead of deleting them.
///
/// Its note has their sorted nonces.
public final class Inheritance {

    private static final String NAME = "inherited";

    private Inheritance() {}

    public static Task<?> write(StoredObjects stored, String clusterId, Stream<ObjectId> ids) {
        var nonces = ids.mapToLong(ObjectId::nonce).sorted().toArray();
        return nonces.length == 0 ? Task.done() : stored.note(clusterId, NAME).write(nonces);
    }

    /// Adopts the inherited objects among `leftovers`, unless it is a dry run.
    ///
    /// @return the other objects
    public static Task<List<Listing.Entry>> adopt(StoreAccess access, List<Listing.Entry> leftovers, boolean isDryRun) {
        var clusterId = access.image().clusterId();
        var others = new ArrayList<Listing.Entry>();
        var byPartition = leftovers.stream()
                .collect(Collectors.groupingBy(
                        entry -> ObjectKeys.partitionOf(entry.key()).orElseThrow(),
                        LinkedHashMap::new,
                        Collectors.toList()));
        var adopted = Task.forEach(List.copyOf(byPartition.entrySet()), partition -> {
            var stored = new StoredObjects(access, partition.getKey());
            return stored.note(clusterId, NAME).read().then(nonces -> {
                var inherited = new ArrayList<ObjectId>();
                for (var entry : partition.getValue()) {
                    var id = ObjectKeys.idOf(entry.key()).orElseThrow();
                    if (Arrays.binarySearch(nonces, id.nonce()) >= 0) inherited.add(id);
                    else others.add(entry);
                }
                return isDryRun ? Task.done() : Adoption.extend(stored, clusterId, inherited.stream());
            });
        });
        return adopted.map(_ -> others);
    }
}
