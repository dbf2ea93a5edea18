package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.query.TransactionQueries;
import io.millrace.json.Json;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.TransactionDescription;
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
        var known = TransactionQueries.describe(admin(), ids);
        for (var id : ids) {
            // The coordinator would create an unknown id, and report it as fenced.
            if (!known.containsKey(id)) throw TransactionQueries.notFound(id);
        }
        if (!json) print(transactionTable(known));
        confirmation.require(context(), "Fence %s?".formatted(String.join(", ", ids)));
        await(admin().fenceProducers(ids).all());
        if (json) print(Json.object("fenced", List.copyOf(ids)));
        else ids.forEach(id -> out().println("fenced " + id));
        return ExitCode.OK;
    }

    /// The transactions that will be aborted.
    private Table transactionTable(Map<String, TransactionDescription> known) {
        var table = new Table("ID", "STATE", "AGE", "PARTITIONS");
        long nowMs = System.currentTimeMillis();
        for (var id : ids) {
            var transaction = known.get(id);
            if (transaction == null) continue;
            var ageMs = TransactionQueries.ageMs(transaction, nowMs);
            table.addRow(
                    id,
                    StateNames.format(transaction.state()),
                    ageMs == null ? null : DurationFormat.formatShort(ageMs),
                    TopicQueries.formatPartitions(transaction.topicPartitions()));
        }
        return table;
    }
}
