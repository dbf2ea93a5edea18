package io.millrace.cli.apply;

import io.millrace.client.RequestSender;
import io.millrace.client.activity.ClientList;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.group.GroupCatalog;
import io.millrace.model.activity.ClientQuery;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/// Recognises the topics in which Kafka Connect keeps its connectors, offsets and statuses. Their names are
/// settings of the workers, but they are compacted, and every worker reads them all the time.
final class ConnectTopics {

    private static final Pattern USUAL_NAME = Pattern.compile("(?i).*(connect|mm2).*(config|offset|status).*");
    private static final Pattern CLIENT_ID = Pattern.compile(".*-(configs|offsets|statuses)");

    private ConnectTopics() {}

    /// The compacted topics that belong to Connect, or of which that cannot be ruled out.
    static List<String> among(RequestSender kafka, List<String> compacted) throws IOException, InterruptedException {
        if (compacted.isEmpty()) return List.of();
        var groups = GroupCatalog.read(kafka).stream()
                .filter(group -> group.protocolType().equals("connect")
                        && !group.groupState().equals("Empty"))
                .map(ListedGroup::groupId)
                .toList();
        return among(compacted, groups, ClientList.of(new NodeSurvey(kafka), ClientQuery.of("", "")));
    }

    /// @param groups of running workers. Older workers have no client ids, so their consumers are named after the
    ///               group
    static List<String> among(List<String> compacted, List<String> groups, ClientList clients) {
        var read = new HashSet<String>();
        var unseen = new HashSet<>(groups);
        for (var client : clients.clients()) {
            var id = client.identity().clientId();
            boolean hasWorkerId = CLIENT_ID.matcher(id).matches();
            var own = groups.stream()
                    .filter(group -> hasWorkerId ? id.startsWith(group) : id.startsWith("consumer-" + group + "-"))
                    .toList();
            if (client.names().reads().isEmpty() || (!hasWorkerId && own.isEmpty())) continue;
            read.addAll(client.names().reads());
            own.forEach(unseen::remove);
        }
        boolean isUnknown =
                !unseen.isEmpty() || (!groups.isEmpty() && !clients.gaps().isEmpty());
        return compacted.stream()
                .filter(topic -> isUnknown
                        || read.contains(topic)
                        || USUAL_NAME.matcher(topic).matches())
                .toList();
    }
}
