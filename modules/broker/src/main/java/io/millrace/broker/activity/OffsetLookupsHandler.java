package io.millrace.broker.activity;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.activity.ParentReading;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.OffsetLookupsOperation;
import io.millrace.wire.operation.Reply;
import java.util.List;

/// Answers the [OffsetLookupsOperation] of nodes, from what [OffsetLookupRecorder] has recorded.
public final class OffsetLookupsHandler {

    /// What one event loop knows of a client.
    private record Seen(ParentReading reading, boolean hasAddress) {

        static final Seen UNKNOWN = new Seen(ParentReading.UNKNOWN, true);
    }

    private final ClientRecorder recorder;
    private final Shards shards;
    private final Clock clock;

    public OffsetLookupsHandler(ClientRecorder recorder, Shards shards, Clock clock) {
        this.recorder = recorder;
        this.shards = shards;
        this.clock = clock;
    }

    public Promise<Reply<ParentReading>> answer(RequestContext context, OffsetLookupsOperation.Question question) {
        return shards.collect(context.shard(), owner -> ofLoop(owner, question), () -> List.of(Seen.UNKNOWN))
                .map(loops ->
                        Reply.of(merge(loops.stream().flatMap(List::stream).toList())));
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

    private List<Seen> ofLoop(Shard shard, OffsetLookupsOperation.Question question) {
        long nowNs = clock.monotonicNs();
        return recorder.table(shard).all(nowNs).stream()
                .filter(client -> client.identity().clientId().equals(question.clientId()))
                .map(client -> new Seen(
                        client.reading(question.partition(), nowNs),
                        client.identity().address().equals(question.address())))
                .toList();
    }
}
