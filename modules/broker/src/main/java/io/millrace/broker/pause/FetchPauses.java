package io.millrace.broker.pause;

import io.millrace.metadata.image.Topic;
import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Splits;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.wire.PrivateTag;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.jspecify.annotations.Nullable;

/// Decides which fetches in topics with splits are paused. Only a fetch of the first record of a child can be: a
/// reader that is further on has begun the child already, or has chosen a later start.
public final class FetchPauses {

    /// The check of one partition of a fetch.
    @FunctionalInterface
    public interface Check {

        /// Called on the loop of `owner` when the fetch is about to get the first record of the log.
        Promise<Boolean> isPaused(Shard owner);
    }

    private static final String HTTP_CLIENT_ID = "http";

    private final PerShard<PauseTable> tables;
    private final Clock clock;

    /// @param clients returns the clients of a shard's event loop
    public FetchPauses(Shards shards, Function<Shard, BrokerClients> clients, Clock clock) {
        this.clock = clock;
        this.tables = new PerShard<>(
                shards, shard -> new PauseTable(new CandidateSurvey(shard, clients), shard.loop(), clock));
    }

    /// Notes a fetch of a parent, and returns null unless the partition is a child. On the connection's loop.
    ///
    /// @param topicId of a topic or a view
    /// @param group   null if the fetch does not tell; empty for a reader without a group
    public @Nullable Check onFetch(
            RequestContext context, Uuid topicId, FetchPartition fetched, @Nullable String group) {
        var image = context.image();
        var splits = image.topic(image.sourceId(topicId)).map(Topic::splits).orElse(Splits.NONE);
        if (splits.isEmpty() || fetched.partition() < 0 || "".equals(group)) return null;
        var id = new PartitionId(topicId, fetched.partition());
        long nowNs = clock.monotonicNs();
        var client = context.connectionState().client().activity();
        var own = splits.of(id.index());
        if (client != null && !own.isEmpty()) {
            // an open split will be sealed at or after any end that the client has looked up
            long knownEnd = client.lookups().of(id, nowNs).end();
            boolean isBehind = false;
            for (var split : own) isBehind |= fetched.fetchOffset() < (split.isOpen() ? knownEnd : split.offset());
            client.parentFetches().onFetch(id, isBehind, nowNs);
        }
        if (splits.before(id.index()).isEmpty()) return null;
        long connection = context.connection().id();
        return owner -> tables.of(owner)
                .isPaused(
                        id,
                        fetched.fetchOffset(),
                        ClientIdentity.shortened(context.clientId()),
                        new Fetcher(
                                group == null ? "connection " + connection : "group " + group,
                                context.clientHost(),
                                group,
                                nowNs));
    }

    /// The argument `group` of [#onFetch]. Nodes and the HTTP API name the group whenever they read for one.
    /// The name is shortened like a client id, because any client can send it, and it is kept in memory.
    public static @Nullable String groupOf(RequestContext context, FetchRequestData request) {
        boolean wouldTell = ConnectionState.isNode(context.connection())
                || context.clientId().equals(HTTP_CLIENT_ID);
        return PrivateTag.READER_GROUP
                .findText(request)
                .map(ClientIdentity::shortened)
                .orElse(wouldTell ? "" : null);
    }
}
