package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TransactionQueries;
import io.millrace.client.cluster.TransactionList;
import io.millrace.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace txn list`: lists the transactional ids of all coordinators.
@Command(
        name = "list",
        description = "List the transactional producers with the state of their latest transaction.",
        footer = {
            "",
            "AGE: how long a transaction has been open; a dash if there is none.",
            "Examples: millrace txn list --state ongoing",
            "          millrace txn list --longer-than 1m --id 'billing-.*'",
            "JSON: {\"transactions\":[{\"id\",\"state\",\"ageMs\",\"producer\",\"coordinator\"}]}"
        })
final class TxnList extends AdminCommand {

    @Option(
            names = "--state",
            split = ",",
            paramLabel = "STATE",
            converter = StateNames.TransactionStateConverter.class,
            description = "Only transactions in these states: ongoing, prepare_commit, ... (comma-separated).")
    private Set<TransactionState> states = new LinkedHashSet<>();

    @Option(
            names = "--longer-than",
            paramLabel = "DURATION",
            converter = DurationFormat.Converter.class,
            description = "Only transactions open for longer than this: 30s, 5m.")
    private @Nullable Duration longerThan;

    @Option(names = "--id", paramLabel = "REGEX", description = "Only ids that match this regular expression.")
    private @Nullable String pattern;

    @Option(names = "--producer", paramLabel = "N", description = "Only this producer id. May be repeated.")
    private Set<Long> producers = new LinkedHashSet<>();

    /// @param coordinator id of the coordinator's node
    /// @param ageMs       null if no transaction is open
    private record Row(
            TransactionListing listing,
            int coordinator,
            @Nullable Long ageMs) {}

    @Override
    public int execute() throws Exception {
        var rows = rows();
        if (json) {
            var listed = rows.stream()
                    .map(row -> Json.object(
                            "id", row.listing().transactionalId(),
                            "state", StateNames.format(row.listing().state()),
                            "ageMs", row.ageMs(),
                            "producer", row.listing().producerId(),
                            "coordinator", row.coordinator()))
                    .toList();
            print(Json.object("transactions", listed));
            return ExitCode.OK;
        }
        if (rows.isEmpty()) {
            note("no matching transactions");
            return ExitCode.OK;
        }
        var table = new Table("ID", "STATE", "AGE", "PRODUCER", "COORDINATOR");
        for (var row : rows) {
            var age = row.ageMs() == null ? null : DurationFormat.formatShort(row.ageMs());
            var listing = row.listing();
            var state = StateNames.format(listing.state());
            table.addRow(listing.transactionalId(), state, age, listing.producerId(), row.coordinator());
        }
        print(table);
        return ExitCode.OK;
    }

    /// With `--longer-than`, completed transactions are left out, although the cluster would list them.
    private List<Row> rows() throws Exception {
        var options = new ListTransactionsOptions()
                .filterStates(states.isEmpty() && longerThan != null ? TransactionList.OPEN_STATES : states)
                .filterProducerIds(producers);
        if (longerThan != null) options.filterOnDuration(longerThan.toMillis());
        if (pattern != null) options.filterOnTransactionalIdPattern(pattern);
        var byNode = await(admin().listTransactions(options).allByBrokerId());

        var open = byNode.values().stream()
                .flatMap(Collection::stream)
                .filter(listing -> TransactionList.OPEN_STATES.contains(listing.state()))
                .map(TransactionListing::transactionalId)
                .toList();
        var described = TransactionQueries.describe(admin(), open);
        long nowMs = System.currentTimeMillis();
        var rows = new ArrayList<Row>();
        byNode.forEach((node, listings) -> {
            for (var listing : listings) {
                var transaction = described.get(listing.transactionalId());
                var ageMs = transaction == null ? null : TransactionQueries.ageMs(transaction, nowMs);
                if (longerThan == null || ageMs != null) rows.add(new Row(listing, node, ageMs));
            }
        });
        rows.sort(Comparator.comparing(row -> row.listing().transactionalId()));
        return rows;
    }
}
