package io.millrace.client.cost;

import static io.millrace.client.LimitedSender.ifAnswered;

import io.millrace.client.KafkaSession;
import io.millrace.client.RequestSender;
import io.millrace.client.activity.ClientList;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Cost.Kind;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Finds the connected clients that use topics and groups.
final class ActiveClients {

    /// Further clients of an object are only counted.
    private static final int MAX_NAMED = 5;

    private ActiveClients() {}

    /// @param deleted those of the topics that are deleted
    /// @param hasLoss whether the plan is known to lose something
    static List<Cost> of(
            RequestSender kafka, Set<String> topics, Set<String> groups, Set<String> deleted, boolean hasLoss)
            throws InterruptedException {
        if (topics.isEmpty() && groups.isEmpty()) return List.of();
        boolean isNarrow = groups.isEmpty() && topics.size() <= ClientQuery.MAX_TOPICS;
        var query = new ClientQuery("", isNarrow ? List.copyOf(topics) : List.of(), "");
        var list = ifAnswered(() -> ClientList.of(new NodeSurvey(kafka), query).connected());
        var clients = list.map(ClientList::clients).orElse(List.of());
        var costs = new ArrayList<Cost>();
        byObject(clients, ClientReport.Names::writes, topics)
                .forEach((topic, users) -> costs.add(cost("topic " + topic, "written by ", users)));
        byObject(clients, ClientReport.Names::reads, topics)
                .forEach((topic, users) -> costs.add(cost("topic " + topic, "read by ", users)));
        byObject(clients, ClientReport.Names::groups, groups)
                .forEach((group, users) -> costs.add(cost("group " + group, "used by ", users)));
        if (!hasLoss)
            byObject(clients, ClientReport.Names::writes, deleted).forEach((topic, users) -> {
                var text = "it is empty, but an unknown number of records may arrive before the deletion";
                if (users.stream().anyMatch(user -> !KafkaSession.isOwnClient(user)))
                    costs.add(new Cost(Kind.RECORDS, "topic " + topic, text, null));
            });
        if (hasLoss && list.filter(found -> found.gaps().isEmpty()).isEmpty())
            costs.add(new Cost(Kind.CLIENT, "clients that are hidden from you or not reported", "unknown", null));
        return costs;
    }

    private static Map<String, List<ClientIdentity>> byObject(
            List<ClientReport> clients, Function<ClientReport.Names, List<String>> used, Set<String> wanted) {
        var byObject = new TreeMap<String, List<ClientIdentity>>();
        for (var client : clients)
            for (var name : used.apply(client.names()))
                if (wanted.contains(name))
                    byObject.computeIfAbsent(name, _ -> new ArrayList<>()).add(client.identity());
        return byObject;
    }

    private static Cost cost(String subject, String use, List<ClientIdentity> clients) {
        return new Cost(
                Kind.CLIENT,
                subject,
                use + listed(clients.stream().map(ActiveClients::name).toList()),
                (long) clients.size());
    }

    static String name(ClientIdentity client) {
        return "%s (%s at %s)".formatted(ClientIdentity.shortened(client.clientId()), client.user(), client.address());
    }

    static String listed(List<String> clients) {
        var rest = clients.size() > MAX_NAMED ? " and %d more".formatted(clients.size() - MAX_NAMED) : "";
        return clients.stream().limit(MAX_NAMED).collect(Collectors.joining(", ", "", rest));
    }
}
