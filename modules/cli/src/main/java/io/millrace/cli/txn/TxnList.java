package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.Table;
import io.millrace.client.txn.TransactionList;
import io.millrace.json.Json;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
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
    private String pattern = "";

    @Option(names = "--producer", paramLabel = "N", description = "Only this producer id. May be repeated.")
    private Set<Long> producers = new LinkedHashSet<>();

    @Override
    public int execute() throws Exception {
        var transactions =
                TransactionList.all(kafka(), new TransactionList.Filter(states, producers, longerThan, pattern));
        long nowMs = System.currentTimeMillis();
        if (json) {
            var listed = Json.array(
                    transactions,
                    transaction -> Json.object(
                            "id", transaction.id(),
                            "state", StateNames.format(transaction.state()),
                            "ageMs", transaction.ageMs(nowMs).orElse(null),
                            "producer", transaction.producerId(),
                            "coordinator", transaction.coordinator()));
            print(Json.object("transactions", listed));
            return ExitCode.OK;
        }
        if (transactions.isEmpty()) {
            note("no matching transactions");
            return ExitCode.OK;
        }
        var table = new Table("ID", "STATE", "AGE", "PRODUCER", "COORDINATOR");
        for (var transaction : transactions) {
            table.addRow(
                    transaction.id(),
                    StateNames.format(transaction.state()),
                    TransactionQueries.formatAge(transaction, nowMs),
                    transaction.producerId(),
                    transaction.coordinator());
        }
        print(table);
        return ExitCode.OK;
    }
}
