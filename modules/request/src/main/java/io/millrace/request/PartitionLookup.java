package io.millrace.request;

import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/// Finds a partition by topic name and partition number, and runs work on the event loop that owns it.
public final class PartitionLookup {

    private final Shards shards;

    public PartitionLookup(Shards shards) {
        this.shards = shards;
    }

    /// Runs `work` on the partition's loop; the promise completes on the caller's. A view has no partitions of its
    /// own: the result is INVALID_TOPIC_EXCEPTION, because clients repeat their requests if a topic is unknown.
    ///
    /// @param work        runs if the partition is on this node
    /// @param errorResult gives the result otherwise, for an error code as from [#toNameBasedError]
    public <R> Promise<R> callPartition(
            RequestContext context,
            String topic,
            int index,
            BiFunction<Shard, Partition, Promise<R>> work,
            Function<Errors, R> errorResult) {
        if (context.image().view(topic).isPresent())
            return Promise.completed(errorResult.apply(context.countError(Errors.INVALID_TOPIC_EXCEPTION)));
        return callPartition(context, context.image().topic(topic), index, _ -> Optional.empty(), work, errorResult);
    }

    /// The same for work that only reads. The topic may also be a view: then the partition is that of its source.
    ///
    /// @param withoutLog gives the result if that needs no log, so that a dormant partition need not wake
    public <R> Promise<R> callReadable(
            RequestContext context,
            String topic,
            int index,
            Function<Replica, Optional<R>> withoutLog,
            BiFunction<Shard, Partition, Promise<R>> work,
            Function<Errors, R> errorResult) {
        var image = context.image();
        var source = image.view(topic).map(view -> view.source(image)).or(() -> image.topic(topic));
        return callPartition(context, source, index, withoutLog, work, errorResult);
    }

    private <R> Promise<R> callPartition(
            RequestContext context,
            Optional<Topic> existing,
            int index,
            Function<Replica, Optional<R>> withoutLog,
            BiFunction<Shard, Partition, Promise<R>> work,
            Function<Errors, R> errorResult) {
        if (existing.isEmpty())
            return Promise.completed(errorResult.apply(context.countError(Errors.UNKNOWN_TOPIC_OR_PARTITION)));
        var id = existing.get().id();
        return shards.call(
                shards.owner(id, index),
                context.shard(),
                owner -> {
                    var known = Optional.ofNullable(owner.replica(id, index)).flatMap(withoutLog);
                    if (known.isPresent()) return Promise.completed(known.get());
                    return owner.find(id, index).flatMap(found -> switch (found) {
                        case Shard.LookupResult.Local(var partition) ->
                            partition.usage().keepOpenFor(work.apply(owner, partition));
                        case Shard.LookupResult.Unavailable(var code) ->
                            Promise.completed(errorResult.apply(context.countError(toNameBasedError(code))));
                    });
                },
                () -> errorResult.apply(context.countError(Errors.NOT_LEADER_OR_FOLLOWER)));
    }

    /// Replaces UNKNOWN_TOPIC_ID: clients that request topics by name do not know this error.
    public static Errors toNameBasedError(Errors code) {
        return code == Errors.UNKNOWN_TOPIC_ID ? Errors.UNKNOWN_TOPIC_OR_PARTITION : code;
    }
}
