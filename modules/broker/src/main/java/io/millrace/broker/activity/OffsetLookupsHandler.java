package io.millrace.broker.activity;

import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.activity.ParentReading;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.wire.OffsetLookupsField;
import java.util.List;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;

/// Records which offsets clients look up with ListOffsets, and answers the [OffsetLookupsField] of nodes.
public final class OffsetLookupsHandler implements ApiHandler<ListOffsetsRequestData, ListOffsetsResponseData> {

    /// What one event loop knows of a client.
    private record Seen(ParentReading reading, boolean hasAddress) {

        static final Seen UNKNOWN = new Seen(ParentReading.UNKNOWN, true);
    }

    private final ApiHandler<ListOffsetsRequestData, ListOffsetsResponseData> ordinary;
    private final ClientRecorder recorder;
    private final Shards shards;
    private final Clock clock;

    /// @param ordinary answers requests without that field
    public OffsetLookupsHandler(
            ApiHandler<ListOffsetsRequestData, ListOffsetsResponseData> ordinary,
            ClientRecorder recorder,
            Shards shards,
            Clock clock) {
        this.ordinary = ordinary;
        this.recorder = recorder;
        this.shards = shards;
        this.clock = clock;
    }

    @Override
    public Promise<ListOffsetsResponseData> handle(RequestContext context, ListOffsetsRequestData request) {
        if (ConnectionState.isNode(context.connection()))
            return OffsetLookupsField.read(request)
                    .map(question -> answer(context, question))
                    .orElseGet(() -> ordinary.handle(context, request));

        return ordinary.handle(context, request).map(response -> {
            record(context, request, response);
            return response;
        });
    }

    /// The response has the order of the request.
    private void record(RequestContext context, ListOffsetsRequestData request, ListOffsetsResponseData response) {
        long nowNs = clock.monotonicNs();
        var connection = context.connectionState().client();
        var client = connection.activity();
        if (client == null) return;
        var topics = response.topics().iterator();
        for (var requested : request.topics()) {
            var answers = topics.next().partitions().iterator();
            var topic = context.image().readableTopic(requested.name()).orElse(null);
            for (var asked : requested.partitions()) {
                long offset = answers.next().offset();
                if (topic == null || topic.partition(asked.partitionIndex()).isEmpty()) continue;
                var partition = new PartitionId(topic.id(), asked.partitionIndex());
                client.lookups().onLookup(partition, asked.timestamp(), offset, connection, nowNs);
            }
        }
    }

    private Promise<ListOffsetsResponseData> answer(RequestContext context, OffsetLookupsField question) {
        return shards.collect(context.shard(), owner -> ofLoop(owner, question), () -> List.of(Seen.UNKNOWN))
                .map(loops -> OffsetLookupsField.toResponse(
                        merge(loops.stream().flatMap(List::stream).toList())));
    }

    /// Behind a proxy, this node may know a member by another address than its coordinator does.
    private static ParentReading merge(List<Seen> all) {
        boolean isAddressKnown = all.stream().anyMatch(Seen::hasAddress);
        var merged = all.stream()
                .filter(seen -> seen.hasAddress() || !isAddressKnown)
                .map(Seen::reading)
                .reduce(ParentReading.NONE, ParentReading::merge);
        // a client that has not fetched since its lookup may still ask for another offset
        return isAddressKnown && merged.pastAgeMs() <= merged.lookups().endAgeMs() ? merged : merged.withoutLookups();
    }

    private List<Seen> ofLoop(Shard shard, OffsetLookupsField question) {
        long nowNs = clock.monotonicNs();
        return recorder.table(shard).all(nowNs).stream()
                .filter(client -> client.identity().clientId().equals(question.clientId()))
                .map(client -> new Seen(
                        client.reading(question.partition(), nowNs),
                        client.identity().address().equals(question.address())))
                .toList();
    }
}
