package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.client.group.GroupCatalog;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// The groups of all nodes that the client may see.
///
/// @param types       such as `share` or `classic`, by group
/// @param silentNodes the nodes whose groups are missing, since they do not respond or still load them
public record GroupListing(SortedMap<String, String> types, List<Integer> silentNodes) {

    private static final String SHARE = "share";

    /// Asks every node that is up.
    public static GroupListing read(RequestSender kafka) throws IOException, InterruptedException {
        var catalog = GroupCatalog.readAvailable(kafka);
        var types = new TreeMap<String, String>();
        for (var group : catalog.groups())
            types.put(group.groupId(), group.groupType().toLowerCase(Locale.ROOT));
        return new GroupListing(types, catalog.silentNodes());
    }

    /// A group other than `queue` that has offsets in a topic.
    ///
    /// @throws ClientException if a node does not list its groups
    Optional<String> otherReader(RequestSender kafka, String topic, String queue)
            throws IOException, InterruptedException {
        if (!silentNodes.isEmpty())
            throw ClientException.refused(
                    Errors.COORDINATOR_NOT_AVAILABLE, Optional.empty(), "the groups of topic " + topic);
        for (var group : types.keySet()) {
            if (group.equals(queue) || group.equals(RedriveProgress.groupOf(topic))) continue;
            Map<String, ?> read = isOfOtherType(group)
                    ? new CoordinatorRequests(group).committed(kafka, Map.of(), false)
                    : QueueParts.begun(kafka, group);
            if (read.containsKey(topic)) return Optional.of(group);
        }
        return Optional.empty();
    }

    GroupListing onlyShareGroups() {
        var shared = new TreeMap<>(types);
        shared.values().removeIf(type -> !type.equals(SHARE));
        return new GroupListing(shared, silentNodes);
    }

    List<String> shareGroups() {
        return types.keySet().stream()
                .filter(group -> SHARE.equals(types.get(group)))
                .toList();
    }

    boolean isOfOtherType(String group) {
        return !types.getOrDefault(group, SHARE).equals(SHARE);
    }
}
