package io.millrace.client.queue;

import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupCatalog;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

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

    /// The names of the queues, sorted.
    public List<String> shareGroups() {
        return types.keySet().stream()
                .filter(group -> SHARE.equals(types.get(group)))
                .toList();
    }

    boolean isOfOtherType(String group) {
        return !types.getOrDefault(group, SHARE).equals(SHARE);
    }
}
