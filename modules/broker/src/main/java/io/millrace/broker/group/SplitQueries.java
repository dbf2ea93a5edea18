package io.millrace.broker.group;

import static io.millrace.wire.operation.OffsetLookupsOperation.OFFSET_LOOKUPS;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Split;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ParentReading;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.wire.operation.OffsetLookupsOperation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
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
            case GroupTask.ProbeReaders(var group, var parents, var partitions) ->
                find(ends, partitions)
                        .flatMap(found -> Promise.allOf(parents, parent -> probe(group, parent))
                                .map(probed -> new SplitCommand.ReadersProbed(group, probed, found)));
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

    private Promise<SplitCommand.ProbedParent> probe(String group, GroupTask.ReadParent parent) {
        var split = parent.split();
        var id = new PartitionId(parent.topicId(), split.parent());
        var isAtLastRecord = parent.position() < 0
                ? Promise.completed(false)
                : scan(id, split, parent.position() + 1).map(split::isPassedAt);
        return isAtLastRecord.flatMap(isLast -> reading(group, id, parent.client())
                .map(reading -> new SplitCommand.ProbedParent(parent.topicId(), split, reading, isLast)));
    }

    /// Asks the followers too, from which a client in their rack fetches.
    private Promise<ParentReading> reading(String group, PartitionId parent, GroupCommand.Client client) {
        var image = shard.image();
        var topic = image.readableTopic(parent.topicId());
        var state = topic.flatMap(found -> found.partition(parent.index())).filter(PartitionState::hasLeader);
        if (state.isEmpty()) return Promise.completed(ParentReading.UNKNOWN);
        var question = new OffsetLookupsOperation.Question(
                parent, client.host().replace("/", ""), ClientIdentity.shortened(client.id()));
        // such a group looks nothing up, so any lookup is that of another client
        boolean hasFirstOffsets = FirstOffsets.appliesTo(group, topic.orElseThrow(), image);
        return Promise.allOf(state.get().inSync(), node -> ask(node, question))
                .map(all -> all.stream().reduce(ParentReading.NONE, ParentReading::merge))
                .map(reading -> hasFirstOffsets ? reading.withoutLookups() : reading);
    }

    private Promise<ParentReading> ask(int node, OffsetLookupsOperation.Question question) {
        return clients.send(node, ApiKeys.LIST_OFFSETS, LIST_OFFSETS_VERSION, OFFSET_LOOKUPS.request(question), TIMEOUT)
                .map(outcome -> outcome instanceof Outcome.Response(ListOffsetsResponseData response)
                        ? OFFSET_LOOKUPS.readResponse(response).orElse(ParentReading.UNKNOWN)
                        : ParentReading.UNKNOWN);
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
