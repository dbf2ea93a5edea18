package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.txn.Transaction;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace txn fence ID...`: fences producers by a new epoch, which aborts their transactions.
@Command(
        name = "fence",
        description = "Fence producers and abort their transactions. A new producer can then use the same ID.",
        footer = {
            "",
            "A fenced producer can no longer write; its application must create a new one.",
            "Shows the transactions and asks for confirmation; scripts use --yes.",
            "JSON: {\"fenced\":[]}"
        })
final class TxnFence extends AdminCommand {

    @Parameters(paramLabel = "ID", arity = "1..*", description = "The producers' transactional.id.")
    private Set<String> ids = new LinkedHashSet<>();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public int execute() throws Exception {
        // The coordinator would create an unknown id, and report it as fenced.
        var known = new ArrayList<Transaction>();
        for (var id : ids) known.add(TransactionQueries.require(kafka(), id));
        if (!json) print(transactionTable(known));
        confirmation.require(context(), "Fence %s?".formatted(String.join(", ", ids)));
        Transaction.fenceAll(kafka(), known);
        if (json) print(Json.object("fenced", List.copyOf(ids)));
        else ids.forEach(id -> out().println("fenced " + id));
        return ExitCode.OK;
    }

    /// The transactions that will be aborted.
    private static Table transactionTable(List<Transaction> known) {
        var table = new Table("ID", "STATE", "AGE", "PARTITIONS");
        long nowMs = System.currentTimeMillis();
        for (var transaction : known) {
            table.addRow(
                    transaction.id(),
                    StateNames.format(transaction.state()),
                    TransactionQueries.formatAge(transaction, nowMs),
                    TopicQueries.formatPartitions(transaction.partitions()));
        }
        return table;
    }
}
