package io.millrace.cli.activity;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.FieldNames;
import io.millrace.client.activity.ClientList;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace client list`: shows who is connected, and what each client does.
@Command(
        name = "list",
        description = "List the clients with their software, topics, rates, errors and throttling.",
        footer = {
            "",
            "Rates are those of the last 10 to 20 seconds; errors and pauses are kept for 10 minutes.",
            "JSON: {\"clients\":[{\"clientId\",\"user\",\"address\",\"software\",\"version\",\"nodes\",",
            "  \"connections\",\"idleMs\",\"requestsPerSecond\",\"producedBytesPerSecond\",",
            "  \"fetchedBytesPerSecond\",\"writes\",\"reads\",\"groups\",",
            "  \"errors\":[{\"api\",\"error\",\"topic\",\"group\",\"message\",\"count\",\"ageMs\"}],",
            "  \"throttling\":{\"quota\",\"limit\",\"pausedMs\",\"ageMs\"}}],\"gaps\"}"
        })
final class ClientListCommand extends AdminCommand {

    private static final int MAX_SHOWN_TOPICS = 3;

    @Option(names = "--user", paramLabel = "NAME", description = "Only the clients of this user.")
    private String user = "";

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only clients that use this topic, or try to.")
    private String topic = "";

    @Option(names = "--all", description = "Also clients that have disconnected in the last 10 minutes.")
    private boolean all;

    @Override
    public int execute() throws Exception {
        var list = ClientList.of(new NodeSurvey(kafka()), ClientQuery.of(user, topic));
        if (!all) list = list.connected();
        if (json) print(list.document(FieldNames.CAMEL_CASE));
        else if (list.clients().isEmpty()) note("no such client is connected");
        else print(table(list.clients()));
        list.gaps().forEach(this::note);
        return ExitCode.OK;
    }

    private static Table table(List<ClientReport> clients) {
        var table = new Table(
                "CLIENT",
                "USER",
                "ADDRESS",
                "SOFTWARE",
                "CONNS",
                "TOPICS",
                "REQ/S",
                "IN/S",
                "OUT/S",
                "THROTTLED",
                "LAST ERROR");
        for (var client : clients) {
            var identity = client.identity();
            var throttling = client.throttling();
            table.addRow(
                    identity.clientId().isEmpty() ? "-" : identity.clientId(),
                    identity.user(),
                    identity.address(),
                    identity.software().isEmpty() ? "-" : identity.software() + " " + identity.version(),
                    client.presence().connections(),
                    topics(client.names()),
                    Math.round(client.rates().requests()),
                    ByteSizeFormat.format(Math.round(client.rates().producedBytes())),
                    ByteSizeFormat.format(Math.round(client.rates().fetchedBytes())),
                    throttling == null ? "-" : throttling.quota() + when(throttling.ageMs()),
                    client.errors().stream()
                            .findFirst()
                            .map(error -> error.kind().code() + when(error.ageMs()))
                            .orElse("-"));
        }
        return table;
    }

    private static String topics(ClientReport.Names names) {
        var topics = Stream.concat(names.writes().stream(), names.reads().stream())
                .distinct()
                .toList();
        if (topics.isEmpty()) return "-";
        if (topics.size() <= MAX_SHOWN_TOPICS) return String.join(",", topics);
        return String.join(",", topics.subList(0, MAX_SHOWN_TOPICS)) + ",+" + (topics.size() - MAX_SHOWN_TOPICS);
    }

    private static String when(long ageMs) {
        return ageMs < 1_000 ? ", now" : ", " + DurationFormat.formatShort(ageMs) + " ago";
    }
}
