package io.millrace.broker.group;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Split;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.OffsetLookups;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.wire.OffsetLookupsField;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Asks the leaders of partitions what a group that waits at splits needs to know. Belongs to one event loop.
final class SplitQueries {

    private static final int LIST_OFFSETS_VERSION = 7;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// In one scan. The next scan goes on from there.
    private static final int MAX_FETCHES = 256;

    private final Shard shard;
    private final BrokerClients clients;
    private final RecordSearch search;
    private final PartitionEnds starts;
    private final PartitionEnds ends;

    SplitQueries(Shard shard, BrokerClients clients) {
        this.shard = shard;
        this.clients = clients;
        this.search = new RemoteRecordSearch(shard, clients, MAX_FETCHES);
        this.starts = new RemotePartitionEnds(_ -> clients, RemotePartitionEnds.EARLIEST);
        this.ends = new RemotePartitionEnds(_ -> clients, RemotePartitionEnds.LATEST);
    }

    Promise<GroupCommand> run(GroupTask.SplitQuery query) {
        return switch (query) {
            case GroupTask.ScanParent(var group, var topicId, var split, long offset) -> {
                var parent = new PartitionId(topicId, split.parent());
                yield scan(parent, split, offset)
                        .map(next -> new SplitCommand.ParentScanned(group, parent, new OffsetRange(offset, next)));
            }
            case GroupTask.FindEnds(var group, var partitions) ->
                find(ends, partitions).map(found -> new SplitCommand.EndsFound(group, found));
            case GroupTask.FindLookups task ->
                lookups(task).map(found -> new SplitCommand.LookupsFound(task.group(), task.parent(), found));
        };
    }

    /// The offset up to which a consumer certainly gets no record, if it begins at `offset`.
    private Promise<Long> scan(PartitionId parent, Split split, long offset) {
        return search.find(parent, offset, split.offset()).flatMap(found -> {
            boolean isMissing = found.stop() == RecordSearch.Stop.END || found.stop() == RecordSearch.Stop.OUT_OF_RANGE;
            if (!isMissing || found.offset() >= split.offset()) return Promise.completed(found.offset());
            return skipMissing(parent, split, found.offset())
                    .flatMap(next -> search.find(parent, next, split.offset()))
                    .map(RecordSearch.Result::offset);
        });
    }

    /// Skips deleted records, and those that a log has lost. A mirror or a read-only cluster may still get them.
    private Promise<Long> skipMissing(PartitionId parent, Split split, long offset) {
        boolean isComplete =
                split.isFinal() && !shard.image().isCopy(shard.image().sourceId(parent.topicId()));
        return find(ends, List.of(parent))
                .flatMap(end -> isComplete && end.getOrDefault(parent, Long.MAX_VALUE) <= offset
                        ? Promise.completed(split.offset())
                        : find(starts, List.of(parent)).map(start -> Math.max(offset, start.getOrDefault(parent, 0L))));
    }

    private Promise<OffsetLookups> lookups(GroupTask.FindLookups task) {
        // such a group asks for nothing, so any lookup is that of another client
        var image = shard.image();
        if (image.readableTopic(task.parent().topicId())
                .filter(topic -> FirstOffsets.appliesTo(task.group(), topic, image))
                .isPresent()) return Promise.completed(OffsetLookups.NONE);
        var question = new OffsetLookupsField(
                task.parent(),
                task.client().host().replace("/", ""),
                ClientIdentity.shortened(task.client().id()));
        return askLeader(task.parent(), 0, LIST_OFFSETS_VERSION, question.toRequest())
                .map(outcome -> outcome instanceof Outcome.Response(var response)
                        ? OffsetLookupsField.answer(response)
                        : OffsetLookups.NONE);
    }

    private Promise<Outcome> askLeader(PartitionId partition, int channel, int version, ApiMessage request) {
        int leader = shard.image()
                .readableTopic(partition.topicId())
                .flatMap(topic -> topic.partition(partition.index()))
                .map(PartitionState::leader)
                .orElse(-1);
        return leader < 0
                ? Promise.completed(new Outcome.NoResponse("the partition has no leader"))
                : clients.send(leader, channel, ApiKeys.forId(request.apiKey()), version, request, TIMEOUT);
    }

    /// Leaves out the partitions without an answer.
    private Promise<Map<PartitionId, Long>> find(PartitionEnds bounds, List<PartitionId> partitions) {
        return bounds.find(shard, partitions).map(found -> {
            var offsets = new LinkedHashMap<PartitionId, Long>();
            found.forEach((partition, end) -> {
                if (end.code() == Errors.NONE) offsets.put(partition, end.offset());
            });
            return offsets;
        });
    }
}
