package io.millrace.tiering.read;

import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.store.StoreResult;
import io.millrace.tiering.access.Steps;
import io.millrace.tiering.format.Page;
import java.util.Arrays;
import java.util.stream.LongStream;

/// The ids of a manifest, of its pages and of the objects that it lists, in eight bytes each.
public final class NamedObjects {

    /// Sorted. If two ids have the same nonce, an object that could be deleted stays.
    private final long[] nonces;

    private NamedObjects(long[] nonces) {
        this.nonces = nonces;
    }

    public static Promise<StoreResult<NamedObjects>> load(
            Manifests manifests, PartitionId partition, RemoteLog remote) {
        var summary = remote.objects();
        if (summary == null) return Promise.completed(StoreResult.of(new NamedObjects(new long[0])));
        var nonces = LongStream.builder().add(summary.manifest().id().nonce());
        return StoreResult.then(manifests.load(partition, summary.manifest()), manifest -> {
                    for (var page : manifest.pages())
                        if (page instanceof Page.Stored stored)
                            nonces.add(stored.ref().id().nonce());
                    return manifests.forEachObject(partition, manifest.pages(), () -> true, object -> {
                        nonces.add(object.id().nonce());
                        return Steps.done();
                    });
                })
                .map(result ->
                        result.map(_ -> new NamedObjects(nonces.build().sorted().toArray())));
    }

    public boolean contains(ObjectId id) {
        return Arrays.binarySearch(nonces, id.nonce()) >= 0;
    }
}
