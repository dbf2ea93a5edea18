package io.millrace.broker.group;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.FetchedOffset;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsFetched;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Brings the [EmptyRange]s of one group up to date for `why` or a plan, which cannot wait for the [UnreadScans].
/// Belongs to the loop of the request.
final class RequestedScan {

    /// The remaining partitions keep their ranges.
    private static final long TIMEOUT_NS = 1_000_000_000L;

    private record Offset(String topic, PartitionId partition, CommittedOffset stored) {}

    private final Shard shard;
    private final GroupCommandRouter groups;
    private final RecordSearch search;
    private final String group;
    private final ArrayDeque<Offset> waiting = new ArrayDeque<>();
    private final List<Promise<GroupResponse>> writes = new ArrayList<>();
    private final Promise<Boolean> done = new Promise<>();

    RequestedScan(Shard shard, GroupCommandRouter groups, RecordSearch search, String group) {
        this.shard = shard;
        this.groups = groups;
        this.search = search;
        this.group = group;
    }

    /// Completes when the ranges are stored, or the time is over. Must be called once.
    Promise<Boolean> run(PartitionEnds ends) {
        var timeout = shard.loop().schedule(TIMEOUT_NS, this::finish);
        done.thenAccept(_ -> timeout.cancel());
        groups.submit(shard, group, token -> new GroupCommand.FetchOffsets(token, group, null, null))
                .flatMap(response -> {
                    if (response instanceof OffsetsFetched fetched)
                        fetched.partitions().forEach(this::add);
                    return ends.find(
                            shard, waiting.stream().map(Offset::partition).toList());
                })
                .thenAccept(found -> {
                    waiting.removeIf(each -> {
                        var end = found.get(each.partition);
                        return end == null || end.code() != Errors.NONE || end.offset() <= each.stored.firstUnread();
                    });
                    scanNext();
                });
        return done;
    }

    private void add(FetchedOffset fetched) {
        var stored = fetched.offset();
        var topic = shard.image().readableTopic(fetched.topic()).orElse(null);
        if (stored != null && stored.offset() >= 0 && topic != null)
            waiting.add(new Offset(topic.name(), new PartitionId(topic.id(), fetched.partition()), stored));
    }

    private void scanNext() {
        // a scan may wake a dormant partition
        if (waiting.isEmpty() || done.isDone() || shard.memory().isFullWith(0)) {
            Promise.allOf(writes).thenAccept(_ -> finish());
            return;
        }
        var next = waiting.remove();
        search.find(next.partition, next.stored.firstUnread(), Long.MAX_VALUE).thenAccept(found -> {
            if (found.offset() > next.stored.firstUnread()) writes.add(store(next, found.offset()));
            Shards.execute(shard, this::scanNext);
        });
    }

    private Promise<GroupResponse> store(Offset of, long end) {
        long committed = of.stored.offset();
        var range = of.stored.empty().extendedTo(end, committed);
        return groups.submit(
                shard,
                group,
                token -> new GroupCommand.EmptyRangeFound(token, group, of.topic, of.partition, committed, range));
    }

    private void finish() {
        if (!done.isDone()) done.complete(true);
    }
}
