package io.millrace.client.activity;

import io.millrace.client.FieldNames;
import io.millrace.client.operation.ActivityOperation;
import io.millrace.model.activity.ClientError;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.Throttling;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The clients of a cluster that a user may see.
///
/// @param clients the busiest first
/// @param gaps    why clients or some of their requests may be missing, in sentences
public record ClientList(List<ClientReport> clients, List<String> gaps) {

    /// The clients that match a query, also those that have disconnected in the last ten minutes.
    public static ClientList of(NodeSurvey nodes, ClientQuery query) throws IOException, InterruptedException {
        var answers = nodes.askAll(ActivityOperation.CLIENTS, query);
        var gaps = new ArrayList<>(nodes.gaps());
        if (!answers.stream().allMatch(ClientQuery.Answer::isComplete))
            gaps.add("A node has more clients than it can record or report, so some are missing.");
        if (!answers.stream().allMatch(ClientQuery.Answer::hasAllUsers))
            gaps.add("Clients of other users are left out: seeing them takes permission to describe the cluster.");
        var all = ClientReport.merge(
                answers.stream().flatMap(answer -> answer.clients().stream()).toList());
        return new ClientList(all.stream().filter(query::matches).toList(), gaps);
    }

    /// Only the clients that have a connection now.
    public ClientList connected() {
        return new ClientList(
                clients.stream()
                        .filter(client -> client.presence().connections() > 0)
                        .toList(),
                gaps);
    }

    /// The JSON document, as a tree of maps and lists.
    public Object document(FieldNames names) {
        var documents = clients.stream().map(client -> document(client, names)).toList();
        return names.object().put("clients", documents).put("gaps", gaps).values();
    }

    private static Object document(ClientReport client, FieldNames names) {
        var identity = client.identity();
        var throttling = client.throttling();
        return names.object()
                .put("client_id", identity.clientId())
                .put("user", identity.user())
                .put("address", identity.address())
                .text("software", identity.software())
                .text("version", identity.version())
                .put("nodes", client.presence().nodes())
                .put("connections", client.presence().connections())
                .put("idle_ms", client.presence().idleMs())
                .put("requests_per_second", Math.rint(client.rates().requests() * 10) / 10)
                .put("produced_bytes_per_second", Math.round(client.rates().producedBytes()))
                .put("fetched_bytes_per_second", Math.round(client.rates().fetchedBytes()))
                .put("writes", client.names().writes())
                .put("reads", client.names().reads())
                .put("groups", client.names().groups())
                .put(
                        "errors",
                        client.errors().stream()
                                .map(error -> document(error, names))
                                .toList())
                .put("throttling", throttling == null ? null : document(throttling, names))
                .values();
    }

    private static Object document(ClientError error, FieldNames names) {
        return names.object()
                .put("api", error.kind().api())
                .put("error", error.kind().code().name())
                .text("topic", error.kind().topic())
                .text("group", error.kind().group())
                .text("message", error.message())
                .put("count", error.count())
                .put("age_ms", error.ageMs())
                .values();
    }

    private static Object document(Throttling throttling, FieldNames names) {
        return names.object()
                .put("quota", throttling.quota())
                .put("limit", throttling.limit())
                .put("paused_ms", throttling.pausedMs())
                .put("age_ms", throttling.ageMs())
                .values();
    }
}
