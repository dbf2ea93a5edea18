package io.millrace.request;

import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Waits until all event loops of this node have applied the latest metadata. A handler that changes the metadata
/// responds after that, so that the client's next request to this node sees the change.
public final class MetadataBarrier {

    private final Quorum quorum;
    private final Shards shards;

    public MetadataBarrier(Quorum quorum, Shards shards) {
        this.quorum = quorum;
        this.shards = shards;
    }

    /// Completes when all loops of this node have the latest cluster image.
    ///
    /// @param caller the shard of the calling loop, on which the promise completes
    public Promise<Boolean> whenApplied(Shard caller) {
        return whenUsable(caller, List.of());
    }

    /// Completes when all loops of this node have the latest cluster image, and have opened their partitions of
    /// these topics.
    ///
    /// @param caller the shard of the calling loop, on which the promise completes
    public Promise<Boolean> whenUsable(Shard caller, Collection<Uuid> topicIds) {
        long index = quorum.image().index();
        var opened = new ArrayList<Promise<Boolean>>();
        for (var shard : shards.all()) {
            opened.add(shards.call(
                    shard,
                    caller,
                    owner -> owner.whenImageAt(index).flatMap(_ -> owner.whenOpen(topicIds)),
                    () -> false));
        }
        return Promise.allOf(opened).map(_ -> true);
    }
}
