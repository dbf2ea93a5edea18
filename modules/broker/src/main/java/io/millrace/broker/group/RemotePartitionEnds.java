package io.millrace.broker.group;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.wire.DeletedOnRequestField;
import io.millrace.wire.PrivateTag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks the leaders of partitions with ListOffsets, one request for each node.
final class RemotePartitionEnds implements PartitionEnds {

    private static final int VERSION = 7;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// The times that stand for the high watermark and for the start of the log.
    static final long LATEST = -1;

    static final long EARLIEST = -2;

    private final Function<Shard, BrokerClients> clients;
    private final long time;

    /// @param clients returns the clients of a shard's event loop
    /// @param time    [#LATEST] or [#EARLIEST]
    RemotePartitionEnds(Function<Shard, BrokerClients> clients, long time) {
        this.time = time;
        this.clients = clients;
    }

    @Override
    public Promise<Map<PartitionId, End>> find(Shard caller, Collection<PartitionId> partitions) {
        var byLeader = new TreeMap<Integer, List<PartitionId>>();
        var ends = new LinkedHashMap<PartitionId, End>();
        for (var id : partitions) {
            var state = caller.image().readableTopic(id.topicId()).flatMap(topic -> topic.partition(id.index()));
            int leader = state.isEmpty() ? -1 : state.get().leader();
            var code = state.isEmpty() ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.LEADER_NOT_AVAILABLE;
            if (leader < 0) ends.put(id, End.unknown(code));
            else byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(id);
        }
        var responses = new ArrayList<Promise<Map<PartitionId, End>>>();
        byLeader.forEach((leader, ids) -> responses.add(ask(caller, leader, ids)));
        return Promise.allOf(responses).map(all -> {
            all.forEach(ends::putAll);
            return ends;
        });
    }

    private Promise<Map<PartitionId, End>> ask(Shard caller, int leader, List<PartitionId> partitions) {
        var byName = new LinkedHashMap<String, List<PartitionId>>();
        for (var id : partitions) {
            caller.image()
                    .readableTopic(id.topicId())
                    .ifPresent(topic -> byName.computeIfAbsent(topic.name(), _ -> new ArrayList<>())
                            .add(id));
        }
        return clients.apply(caller)
                .send(leader, ApiKeys.LIST_OFFSETS, VERSION, request(byName), TIMEOUT)
                .map(outcome -> switch (outcome) {
                    case Outcome.Response(ListOffsetsResponseData response) -> ends(byName, response);
                    case Outcome.Response(var other) -> throw GroupErrorMapping.unexpectedResponse(other);
                    case Outcome.NoResponse _ -> {
                        var unknown = new LinkedHashMap<PartitionId, End>();
                        for (var id : partitions) unknown.put(id, End.unknown(Errors.LEADER_NOT_AVAILABLE));
                        yield unknown;
                    }
                });
    }

    private ListOffsetsRequestData request(Map<String, List<PartitionId>> byName) {
        var request = new ListOffsetsRequestData().setReplicaId(-1);
        byName.forEach((name, ids) -> request.topics()
                .add(new ListOffsetsTopic()
                        .setName(name)
                        .setPartitions(ids.stream()
                                .map(id -> new ListOffsetsPartition()
                                        .setPartitionIndex(id.index())
                                        .setTimestamp(time))
                                .toList())));
        return time == EARLIEST ? PrivateTag.DELETED_ON_REQUEST.add(request) : request;
    }

    private static Map<PartitionId, End> ends(Map<String, List<PartitionId>> byName, ListOffsetsResponseData response) {
        var ends = new LinkedHashMap<PartitionId, End>();
        for (var ids : byName.values()) for (var id : ids) ends.put(id, End.unknown(Errors.UNKNOWN_SERVER_ERROR));
        for (var topic : response.topics()) {
            var ids = byName.get(topic.name());
            if (ids == null) continue;
            for (var partition : topic.partitions()) {
                var end = new End(
                        Errors.forCode(partition.errorCode()),
                        partition.offset(),
                        DeletedOnRequestField.read(partition));
                ends.put(new PartitionId(ids.getFirst().topicId(), partition.partitionIndex()), end);
            }
        }
        return ends;
    }
}
