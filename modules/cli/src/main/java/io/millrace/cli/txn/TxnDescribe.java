package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.query.TransactionQueries;
import io.millrace.json.Json;
import java.util.List;
import org.apache.kafka.clients.admin.TransactionDescription;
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
        var transaction = TransactionQueries.describe(admin(), List.of(id)).get(id);
        if (transaction == null) throw TransactionQueries.notFound(id);
        if (json) printJson(transaction);
        else printText(transaction);
        return ExitCode.OK;
    }

    private void printText(TransactionDescription transaction) {
        var ageMs = TransactionQueries.ageMs(transaction, System.currentTimeMillis());
        var startMs = transaction.transactionStartTimeMs();
        out().println("id           " + id);
        out().println("state        " + StateNames.format(transaction.state()));
        out().println("age          " + (ageMs == null ? "-" : DurationFormat.formatShort(ageMs)));
        out().println("started      " + (startMs.isEmpty() ? "-" : TimestampFormat.formatUtc(startMs.getAsLong())));
        out().println("timeout      " + DurationFormat.formatShort(transaction.transactionTimeoutMs()));
        out().println("producer     %d, epoch %d".formatted(transaction.producerId(), transaction.producerEpoch()));
        out().println("coordinator  " + transaction.coordinatorId());
        out().println("partitions   " + TopicQueries.formatPartitions(transaction.topicPartitions()));
    }

    private void printJson(TransactionDescription transaction) {
        var startMs = transaction.transactionStartTimeMs();
        print(Json.object(
                "id", id,
                "state", StateNames.format(transaction.state()),
                "ageMs", TransactionQueries.ageMs(transaction, System.currentTimeMillis()),
                "startedMs", startMs.isEmpty() ? null : startMs.getAsLong(),
                "timeoutMs", transaction.transactionTimeoutMs(),
                "producer", transaction.producerId(),
                "epoch", transaction.producerEpoch(),
                "coordinator", transaction.coordinatorId(),
                "partitions", TopicQueries.toJson(transaction.topicPartitions())));
    }
}
