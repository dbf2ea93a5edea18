package io.millrace.client.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.Call;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.client.UnansweredException;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/// The groups of a cluster that the user may see.
///
/// @param groups      by name
/// @param silentNodes the nodes whose groups are missing, since they do not respond or still load them
/// @param coordinators the node of each group
public record GroupCatalog(
        Collection<ListedGroup> groups, List<Integer> silentNodes, Map<String, Integer> coordinators) {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(15);

    /// The groups that the user may see, by name. If a node fails, this waits for other nodes to take its groups.
    public static Collection<ListedGroup> read(RequestSender kafka) throws IOException, InterruptedException {
        return readComplete(kafka).groups;
    }

    /// The same with their coordinators.
    public static GroupCatalog readComplete(RequestSender kafka) throws IOException, InterruptedException {
        return readComplete(kafka, new ListGroupsRequestData());
    }

    /// The groups that may read a topic, or have offsets in it. An older node names all its groups.
    public static Collection<ListedGroup> possibleReaders(RequestSender kafka, String topic)
            throws IOException, InterruptedException {
        return readComplete(kafka, PrivateTag.READERS_OF.add(topic.getBytes(UTF_8), new ListGroupsRequestData()))
                .groups;
    }

    private static GroupCatalog readComplete(RequestSender kafka, ListGroupsRequestData request)
            throws IOException, InterruptedException {
        return Retries.within(kafka, FAILOVER_TIMEOUT, () -> {
            var catalog = ask(kafka, request);
            if (catalog.silentNodes.isEmpty()) return catalog;
            throw new UnansweredException("node %d does not list its groups".formatted(catalog.silentNodes.getFirst()));
        });
    }

    /// Asks every node that is up, once.
    public static GroupCatalog readAvailable(RequestSender kafka) throws IOException, InterruptedException {
        return ask(kafka, new ListGroupsRequestData());
    }

    /// The names of the groups that the user may describe, sorted. A user who may describe the cluster can list all
    /// groups, but can find the coordinator only of a group that they may describe.
    public Set<String> describable(RequestSender kafka) throws IOException, InterruptedException {
        var allowed = new TreeSet<String>();
        if (groups.isEmpty()) return allowed;
        var request = new FindCoordinatorRequestData()
                .setCoordinatorKeys(groups.stream().map(ListedGroup::groupId).toList());
        for (var found : kafka.send(Call.of(request)).coordinators())
            if (found.errorCode() != Errors.GROUP_AUTHORIZATION_FAILED.code()) allowed.add(found.key());
        return allowed;
    }

    private static GroupCatalog ask(RequestSender kafka, ListGroupsRequestData request)
            throws IOException, InterruptedException {
        var silent = new TreeSet<>(NodeRequests.unfencedNodes(kafka));
        var responses = NodeRequests.sendToAll(silent, node -> kafka.send(node, Call.of(request), TIMEOUT));
        var groups = new TreeMap<String, ListedGroup>();
        var coordinators = new HashMap<String, Integer>();
        responses.forEach((node, response) -> {
            if (response.errorCode() == Errors.NONE.code()) silent.remove(node);
            for (var group : response.groups()) {
                groups.put(group.groupId(), group);
                coordinators.put(group.groupId(), node);
            }
        });
        return new GroupCatalog(groups.values(), List.copyOf(silent), coordinators);
    }
}
