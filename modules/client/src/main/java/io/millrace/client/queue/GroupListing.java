package io.millrace.client.queue;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;

/// The groups of all nodes that the client may see.
///
/// @param types       such as `share` or `classic`, by group
/// @param silentNodes the nodes whose groups are missing, since they do not respond or still load them
public record GroupListing(SortedMap<String, String> types, List<Integer> silentNodes) {

    private static final String SHARE = "share";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Asks every node that is up.
    public static GroupListing read(RequestSender kafka) throws IOException, InterruptedException {
        var noTopics = new MetadataRequestData().setTopics(List.of());
        var nodes = kafka.send(Call.of(noTopics), TIMEOUT).brokers();
        var types = new TreeMap<String, String>();
        var silent = new ArrayList<Integer>();
        for (var node : nodes) {
            try {
                var response = kafka.send(node.nodeId(), Call.of(new ListGroupsRequestData()), TIMEOUT);
                if (response.errorCode() != Errors.NONE.code()) silent.add(node.nodeId());
                for (var group : response.groups())
                    types.put(group.groupId(), group.groupType().toLowerCase(Locale.ROOT));
            } catch (UnansweredException _) {
                silent.add(node.nodeId());
            }
        }
        return new GroupListing(types, silent);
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
