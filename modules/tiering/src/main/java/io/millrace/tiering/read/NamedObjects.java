package io.millrace.tiering.read;

import io.millrace.metadata.image.ObjectId;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;

/// The ids of a manifest, of its pages and of the objects that it lists, in eight bytes each.
public final class NamedObjects {

    /// Sorted. If two ids have the same nonce, an object that could be deleted stays.
    private final long[] nonces;

    private NamedObjects(long[] nonces) {
        this.nonces = nonces;
    }

    /// @param contents empty if there is no manifest
    public static NamedObjects of(Optional<StoredObjects.Contents> contents) {
        return of(contents.stream().flatMap(StoredObjects.Contents::ids));
    }

    public static NamedObjects of(Stream<ObjectId> ids) {
        return new NamedObjects(ids.mapToLong(ObjectId::nonce).sorted().toArray());
    }

    public boolean contains(ObjectId id) {
        return Arrays.binarySearch(nonces, id.nonce()) >= 0;
    }
}
