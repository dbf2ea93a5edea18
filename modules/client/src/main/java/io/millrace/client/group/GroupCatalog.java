package io.millrace.client.group;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.MetadataRequestData;

/// Lists the groups of a cluster.
public final class GroupCatalog {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private GroupCatalog() {}

    /// The groups that the user may see, by name. If a node fails, this waits for other nodes to take its groups.
    public static Collection<ListedGroup> read(RequestSender kafka) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            boolean isLate = System.nanoTime() - deadlineNs >= 0;
            try {
                return askAllNodes(kafka);
            } catch (UnansweredException | ClientException e) {
                if (isLate
                        || (e instanceof ClientException refused
                                && !refused.failure().isTemporary())) throw e;
            }
            Thread.sleep(RETRY_DELAY);
        }
    }

    private static Collection<ListedGroup> askAllNodes(RequestSender kafka) throws IOException, InterruptedException {
        var groups = new TreeMap<String, ListedGroup>();
        var noTopics = new MetadataRequestData().setTopics(List.of());
        for (var node : kafka.send(Call.of(noTopics)).brokers()) {
            var response = kafka.send(node.nodeId(), Call.of(new ListGroupsRequestData()), TIMEOUT);
            ClientException.check(response.errorCode(), null, "the groups of node " + node.nodeId());
            for (var group : response.groups()) groups.put(group.groupId(), group);
        }
        return groups.values();
    }
}
