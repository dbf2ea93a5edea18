package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.request.ConcurrencyLimiter;
import io.millrace.rpc.BrokerClient.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData.ReadStateSummaryData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks share coordinators how far groups are in many partitions. A node gets one request for each group, unless that
/// has very many partitions. Belongs to one event loop.
final class ShareStateSummaries {

    private static final int MAX_PARTITIONS_PER_REQUEST = 1_000;
    private static final int MAX_REQUESTS_AT_A_TIME = 8;

    /// Version 1 has the number of complete records.
    private static final int VERSION = 1;

    /// No other requests wait for these: the channels for them have lower numbers.
    private static final int CHANNEL = 200_000;

    private record Destination(int node, String group) {}

    private final ShareStateClient client;
    private final Map<SharePartition, SummaryResult> results = new HashMap<>();
    private final Promise<Map<SharePartition, SummaryResult>> done = new Promise<>();
    private final long deadlineNs;

    private ShareStateSummaries(ShareStateClient client) {
        this.client = client;
        this.deadlineNs = client.deadlineNs();
    }

    /// Returns a result for each partition.
    static Promise<Map<SharePartition, SummaryResult>> read(
            ShareStateClient client, Collection<SharePartition> partitions) {
        var summaries = new ShareStateSummaries(client);
        summaries.readAll(partitions);
        return summaries.done;
    }

    /// Asks once, and again for those partitions whose coordinators cannot respond yet.
    private void readAll(Collection<SharePartition> partitions) {
        var byDestination = new LinkedHashMap<Destination, List<SharePartition>>();
        var unanswered = new LinkedHashSet<SharePartition>();
        for (var partition : partitions) {
            var coordinator = client.coordinator(partition);
            if (coordinator.isEmpty()) onError(partition, Errors.COORDINATOR_NOT_AVAILABLE, unanswered);
            else
                byDestination
                        .computeIfAbsent(
                                new Destination(coordinator.get().node(), partition.group()), _ -> new ArrayList<>())
                        .add(partition);
        }
        var limiter = new ConcurrencyLimiter(MAX_REQUESTS_AT_A_TIME);
        var requests = new ArrayList<Promise<Boolean>>();
        byDestination.forEach((destination, all) -> {
            for (int first = 0; first < all.size(); first += MAX_PARTITIONS_PER_REQUEST) {
                var some = all.subList(first, Math.min(all.size(), first + MAX_PARTITIONS_PER_REQUEST));
                requests.add(limiter.submit(() -> send(destination, some, unanswered), () -> false));
            }
        });
        Promise.allOf(requests).thenAccept(_ -> {
            if (unanswered.isEmpty()) done.complete(results);
            else client.schedule(() -> readAll(unanswered));
        });
    }

    private Promise<Boolean> send(
            Destination destination, List<SharePartition> partitions, Set<SharePartition> unanswered) {
        var request = request(destination.group(), partitions);
        var sent = client.send(destination.node(), CHANNEL, ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, VERSION, request);
        return sent.map(outcome -> {
            if (outcome instanceof Outcome.Response(ReadShareGroupStateSummaryResponseData response))
                onResponse(destination.group(), response, unanswered);
            for (var partition : partitions)
                if (!results.containsKey(partition) && !unanswered.contains(partition))
                    onError(partition, Errors.COORDINATOR_NOT_AVAILABLE, unanswered);
            return true;
        });
    }

    private static ReadShareGroupStateSummaryRequestData request(String group, List<SharePartition> partitions) {
        var topics = new LinkedHashMap<Uuid, ReadStateSummaryData>();
        for (var partition : partitions)
            topics.computeIfAbsent(partition.topicId(), id -> new ReadStateSummaryData().setTopicId(id))
                    .partitions()
                    .add(new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(partition.partition()));
        return new ReadShareGroupStateSummaryRequestData()
                .setGroupId(group)
                .setTopics(new ArrayList<>(topics.values()));
    }

    private void onResponse(
            String group, ReadShareGroupStateSummaryResponseData response, Set<SharePartition> unanswered) {
        for (var topic : response.results()) {
            for (var result : topic.partitions()) {
                var partition = new SharePartition(group, topic.topicId(), result.partition());
                var code = Errors.forCode(result.errorCode());
                if (code == Errors.NONE)
                    results.put(
                            partition,
                            new SummaryResult.Found(
                                    result.startOffset(),
                                    result.leaderEpoch(),
                                    result.deliveryCompleteCount(),
                                    ProgressFields.progress(result),
                                    result.stateEpoch(),
                                    RecordLockField.read(result)));
                else onError(partition, code, unanswered);
            }
        }
    }

    private void onError(SharePartition partition, Errors code, Set<SharePartition> unanswered) {
        if (client.mustRetry(partition, code, deadlineNs)) unanswered.add(partition);
        else results.put(partition, new SummaryResult.Refused(code));
    }
}
