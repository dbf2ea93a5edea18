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
import io.millrace.model.activity.ParentReading;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.wire.CommittedBatches;
import io.millrace.wire.OffsetLookupsField;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Asks the leaders of partitions what a group that waits at splits needs to know. Belongs to one event loop.
///
/// A parent is scanned with the fetches of a `read_committed` consumer, so views, transactions and the object
/// store need no rules of their own.
final class SplitQueries {

    private static final int FETCH_VERSION = 13;
    private static final int LIST_OFFSETS_VERSION = 7;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// A fetch may wait for the object store, and must not delay other requests.
    private static final int FETCH_CHANNEL = 1;

    private static final int FETCH_WAIT_MS = 100;
    private static final int FETCH_BYTES = 64 << 10;

    /// In one scan. The next scan goes on from there.
    private static final int MAX_FETCHES = 256;

    private final Shard shard;
    private final BrokerClients clients;
    private final PartitionEnds starts;
    private final PartitionEnds ends;

    SplitQueries(Shard shard, BrokerClients clients) {
        this.shard = shard;
        this.clients = clients;
        this.starts = new RemotePartitionEnds(_ -> clients, RemotePartitionEnds.EARLIEST);
        this.ends = new RemotePartitionEnds(_ -> clients, RemotePartitionEnds.LATEST);
    }

    Promise<GroupCommand> run(GroupTask.SplitQuery query) {
        return switch (query) {
            case GroupTask.ScanParent(var group, var topicId, var split, long offset) -> {
                var parent = new PartitionId(topicId, split.parent());
                yield scan(parent, split, offset, 0)
                        .map(next -> new SplitCommand.ParentScanned(group, parent, new OffsetRange(offset, next)));
            }
            case GroupTask.ProbeReaders(var group, var parents, var partitions) ->
                find(ends, partitions)
                        .flatMap(found -> Promise.allOf(parents, parent -> probe(group, parent))
                                .map(probed -> new SplitCommand.ReadersProbed(group, probed, found)));
        };
    }

    /// The offset up to which a consumer certainly gets no record, if it begins at `offset`.
    private Promise<Long> scan(PartitionId parent, Split split, long offset, int fetches) {
        if (offset >= split.offset() || fetches == MAX_FETCHES) return Promise.completed(offset);
        return fetch(parent, offset)
                .flatMap(data -> {
                    boolean isRead = data.errorCode() == Errors.NONE.code();
                    if (isRead && offset < data.highWatermark()) return Promise.completed(skipInvisible(data, offset));
                    return isRead || data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()
                            ? skipMissing(parent, split, offset)
                            : Promise.completed(offset);
                })
                .flatMap(next -> next == offset ? Promise.completed(offset) : scan(parent, split, next, fetches + 1));
    }

    private static long skipInvisible(PartitionData data, long offset) {
        if (!(data.records() instanceof MemoryRecords records)) return offset;
        var committed = new CommittedBatches(data);
        long next = offset;
        for (var batch : records.batches()) {
            if (committed.accept(batch)) {
                if (batch.isCompressed()) return Math.max(next, batch.baseOffset());
                // a view leaves gaps in its batches
                try {
                    for (var record : batch)
                        if (record.offset() >= offset) return Math.clamp(record.offset(), next, batch.nextOffset());
                } catch (InvalidRecordException _) {
                    return next; // the members meet the same batch
                }
            }
            next = Math.max(next, batch.nextOffset());
        }
        return next;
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

    private Promise<PartitionData> fetch(PartitionId parent, long offset) {
        var wanted = new FetchRequestData.FetchPartition()
                .setPartition(parent.index())
                .setFetchOffset(offset)
                .setPartitionMaxBytes(FETCH_BYTES);
        var request = new FetchRequestData()
                .setMinBytes(1)
                .setMaxWaitMs(FETCH_WAIT_MS)
                .setMaxBytes(FETCH_BYTES)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopicId(parent.topicId())
                        .setPartitions(List.of(wanted))));
        return askLeader(parent, FETCH_CHANNEL, FETCH_VERSION, request)
                .map(outcome -> outcome instanceof Outcome.Response(FetchResponseData response)
                                && !response.responses().isEmpty()
                        ? response.responses().getFirst().partitions().getFirst()
                        : new PartitionData().setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()));
    }

    private Promise<SplitCommand.ProbedParent> probe(String group, GroupTask.ReadParent parent) {
        var split = parent.split();
        var id = new PartitionId(parent.topicId(), split.parent());
        var isAtLastRecord = parent.position() < 0
                ? Promise.completed(false)
                : scan(id, split, parent.position() + 1, 0).map(split::isPassedAt);
        return isAtLastRecord.flatMap(isLast -> reading(group, id, parent.client())
                .map(reading -> new SplitCommand.ProbedParent(parent.topicId(), split, reading, isLast)));
    }

    /// Asks the followers too, from which a client in their rack fetches.
    private Promise<ParentReading> reading(String group, PartitionId parent, GroupCommand.Client client) {
        var image = shard.image();
        var topic = image.readableTopic(parent.topicId());
        var state = topic.flatMap(found -> found.partition(parent.index())).filter(PartitionState::hasLeader);
        if (state.isEmpty()) return Promise.completed(ParentReading.UNKNOWN);
        var question =
                new OffsetLookupsField(parent, client.host().replace("/", ""), ClientIdentity.shortened(client.id()));
        // such a group looks nothing up, so any lookup is that of another client
        boolean hasFirstOffsets = FirstOffsets.appliesTo(group, topic.orElseThrow(), image);
        return Promise.allOf(state.get().inSync(), node -> ask(node, question))
                .map(all -> all.stream().reduce(ParentReading.NONE, ParentReading::merge))
                .map(reading -> hasFirstOffsets ? reading.withoutLookups() : reading);
    }

    private Promise<ParentReading> ask(int node, OffsetLookupsField question) {
        return clients.send(node, ApiKeys.LIST_OFFSETS, LIST_OFFSETS_VERSION, question.toRequest(), TIMEOUT)
                .map(outcome -> outcome instanceof Outcome.Response(var response)
                        ? OffsetLookupsField.answer(response)
                        : ParentReading.UNKNOWN);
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
