package io.millrace.sim.readers;

import io.millrace.model.Promise;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.RequestRouter;
import io.millrace.sim.client.SiteClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;

/// Fetches a topic like a `read_committed` consumer: one waiting request for each leader, from cached metadata.
final class TopicFetcher {

    private static final int VERSION = 12;
    private static final int MAX_WAIT_MS = 700;

    private final SiteClient client;
    private final String topic;
    private final Map<Integer, Integer> leaders = new TreeMap<>();

    TopicFetcher(SiteClient client, String topic) {
        this.client = client;
        this.topic = topic;
    }

    /// 0 if the topic is unknown.
    int partitions() {
        return leaders.size();
    }

    Promise<?> refresh() {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestTopic().setName(topic)));
        var sent = client.router.send(new RequestRouter.AnyNode(), request, VERSION, MetadataResponseData::errorCode);
        sent.thenAccept(outcome -> {
            if (!outcome.isOk()) return;
            leaders.clear();
            for (var each : outcome.value().topics().find(topic).partitions())
                leaders.put(each.partitionIndex(), each.leaderId());
        });
        return sent;
    }

    Promise<?> fetch(Map<Integer, Cursor> cursors) {
        var byLeader = new TreeMap<Integer, FetchTopic>();
        cursors.forEach((partition, cursor) -> {
            int leader = leaders.getOrDefault(partition, -1);
            if (leader < 0 || cursor.isPaused) return;
            byLeader.computeIfAbsent(leader, _ -> new FetchTopic().setTopic(topic))
                    .partitions()
                    .add(new FetchPartition()
                            .setPartition(partition)
                            .setFetchOffset(cursor.fetchOffset)
                            .setLastFetchedEpoch(cursor.epochBefore(cursor.fetchOffset))
                            .setPartitionMaxBytes(1 << 20));
        });
        return Promise.allOf(byLeader.entrySet(), each -> fetch(each.getKey(), each.getValue(), cursors));
    }

    private Promise<Outcome<FetchResponseData>> fetch(int leader, FetchTopic wanted, Map<Integer, Cursor> cursors) {
        var request = new FetchRequestData()
                .setMinBytes(1)
                .setMaxWaitMs(MAX_WAIT_MS)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                .setTopics(List.of(wanted));
        var sent = client.router.send(new RequestRouter.Broker(leader), request, VERSION, FetchResponseData::errorCode);
        sent.thenAccept(outcome -> {
            if (!outcome.isOk()) return;
            for (var data : outcome.value().responses().getFirst().partitions())
                Objects.requireNonNull(cursors.get(data.partitionIndex())).onFetched(data);
        });
        return sent;
    }
}
