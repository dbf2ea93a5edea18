package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.txn.Transaction;
import io.millrace.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace txn describe ID`: shows the state of one transactional id.
@Command(
        name = "describe",
        description = "Show the state of a producer's latest transaction, and its partitions.",
        footer = {
            "",
            "The coordinator aborts a transaction that stays open longer than its timeout.",
            "JSON: {\"id\",\"state\",\"ageMs\",\"startedMs\",\"timeoutMs\",\"producer\",\"epoch\",\"coordinator\",",
            "  \"partitions\":[{\"topic\",\"partition\"}]}"
        })
final class TxnDescribe extends AdminCommand {

    @Parameters(paramLabel = "ID", description = "The producer's transactional.id.")
    private String id = "";

    @Override
    public int execute() throws Exception {
        var transaction = TransactionQueries.require(kafka(), id);
        if (json) printJson(transaction);
        else printText(transaction);
        return ExitCode.OK;
    }

    private void printText(Transaction transaction) {

        long startMs = transaction.startMs();
        out().println("id           " + id);
        out().println("state        " + StateNames.format(transaction.state()));
        out().println("age          " + TransactionQueries.formatAge(transaction, System.currentTimeMillis()));
        out().println("started      " + (startMs < 0 ? "-" : TimestampFormat.formatUtc(startMs)));
        out().println("timeout      " + DurationFormat.formatShort(transaction.timeoutMs()));
        out().println("producer     %d, epoch %d".formatted(transaction.producerId(), transaction.producerEpoch()));
        out().println("coordinator  " + transaction.coordinator());
        out().println("partitions   " + TopicQueries.formatPartitions(transaction.partitions()));
    }

    private void printJson(Transaction transaction) {
        long startMs = transaction.startMs();
        print(Json.object(
                "id", id,
                "state", StateNames.format(transaction.state()),
                "ageMs", transaction.ageMs(System.currentTimeMillis()).orElse(null),
                "startedMs", startMs < 0 ? null : startMs,
                "timeoutMs", transaction.timeoutMs(),
                "producer", transaction.producerId(),
                "epoch", transaction.producerEpoch(),
                "coordinator", transaction.coordinator(),
                "partitions", TopicQueries.toJson(transaction.partitions())));
    }
}
