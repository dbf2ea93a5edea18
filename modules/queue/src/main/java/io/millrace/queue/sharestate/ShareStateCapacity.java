package io.millrace.queue.sharestate;

import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.wire.ShareCapacityField;
import java.util.function.Function;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/// Asks the share coordinators whether a group could begin in further partitions, before anything is created.
///
/// The topic may not exist yet, so it is not known which coordinators get the states. Each coordinator therefore
/// needs capacity for its part.
public final class ShareStateCapacity {

    /// No other requests wait for these.
    private static final int CHANNEL = 200_002;

    private final Function<Shard, ShareStateClient> clients;

    ShareStateCapacity(Function<Shard, ShareStateClient> clients) {
        this.clients = clients;
    }

    /// False only if a coordinator says that it lacks the capacity. The promise completes on the loop of `caller`.
    public Promise<Boolean> hasCapacity(Shard caller, String group, int partitions) {
        var topic = caller.image().topic(TopicNameRules.SHARE_GROUP_STATE);
        if (topic.isEmpty()) return Promise.completed(true);
        int needed = neededAtEach(partitions, topic.get().partitions().size());
        var nodes = topic.get().partitions().stream()
                .filter(PartitionState::hasLeader)
                .map(PartitionState::leader)
                .distinct()
                .toList();
        return Promise.allOf(nodes, node -> ask(clients.apply(caller), node, group, needed))
                .map(answers -> !answers.contains(false));
    }

    /// The average, and three standard deviations more.
    static int neededAtEach(int partitions, int coordinators) {
        double average = (double) partitions / coordinators;
        return (int) Math.min(partitions, Math.ceil(average + 3 * Math.sqrt(average)) + 1);
    }

    private static Promise<Boolean> ask(ShareStateClient client, int node, String group, int needed) {
        var request = ShareCapacityField.with(needed, new ReadShareGroupStateSummaryRequestData().setGroupId(group));
        return client.send(node, CHANNEL, ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, 0, request)
                .map(outcome -> !(outcome instanceof Outcome.Response(ReadShareGroupStateSummaryResponseData response)
                        && ShareCapacityField.isRefusal(response)));
    }
}
