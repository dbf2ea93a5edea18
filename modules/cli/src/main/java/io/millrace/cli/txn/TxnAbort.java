package io.millrace.cli.txn;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.PartitionOption;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.txn.ActiveProducer;
import io.millrace.client.txn.HangingTransactions;
import io.millrace.client.txn.Transaction;
import io.millrace.client.txn.TransactionList;
import io.millrace.json.Json;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace txn abort TOPIC`: writes abort markers for the hanging transactions of a topic.
@Command(
        name = "abort",
        description = "Abort the hanging transactions in a topic. read_committed consumers skip their records.",
        footer = {
            "",
            "Aborts only transactions that no coordinator knows. For an ongoing one: millrace txn fence ID",
            "Shows the transactions and asks for confirmation; scripts use --yes.",
            "JSON: {\"aborted\":[{\"topic\",\"partition\",\"first\",\"producer\",\"epoch\",\"lastWriteMs\"}]}"
        })
final class TxnAbort extends AdminCommand {

    private static final int MAX_NAMED_IDS = 5;

    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic = "";

    @Mixin
    private final PartitionOption selection = new PartitionOption();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public int execute() throws Exception {
        rejectTransactionalId();
        var selected = ProducerPartitions.select(TopicQueries.describe(kafka(), topic), selection.partitions());
        selected.note().ifPresent(this::note);
        var chosen = selected.withLeader();
        var hanging = TransactionQueries.hanging(kafka(), chosen);
        if (hanging.isEmpty()) throw noneHangingError(chosen);
        if (!json) print(TransactionQueries.toTable(hanging));
        confirmation.require(context(), "Abort %s?".formatted(CountFormat.format(hanging.size(), "transaction")));
        for (var producer : hanging) HangingTransactions.abort(kafka(), producer);
        if (json) print(Json.object("aborted", Json.array(hanging, TransactionQueries::toJson)));
        else out().println("aborted " + CountFormat.format(hanging.size(), "transaction"));
        return ExitCode.OK;
    }

    /// Users who want to abort a producer's transaction may pass its transactional id instead of a topic.
    private void rejectTransactionalId() throws Exception {
        if (!TopicQueries.describeExisting(kafka(), List.of(topic)).isEmpty()) return;
        if (Transaction.find(kafka(), topic).isEmpty()) return;
        throw CommandException.notFound(
                topic + " is a transactional id, not a topic",
                "abort its transaction with: millrace txn fence " + shellWord(topic));
    }

    private CommandException noneHangingError(List<TopicPartition> chosen) throws Exception {
        var open = ActiveProducer.of(kafka(), chosen).stream()
                .filter(ActiveProducer::isInTransaction)
                .toList();
        var ids = TransactionList.ofProducers(kafka(), open).values().stream()
                .map(Transaction::id)
                .sorted()
                .limit(MAX_NAMED_IDS)
                .toList();
        if (ids.isEmpty())
            return CommandException.notFound(
                    "no hanging transactions found", "see: millrace txn producers " + shellWord(topic));
        return CommandException.notFound(
                "no hanging transactions found; ongoing: " + String.join(", ", ids),
                "fence the producer and abort its transaction with: millrace txn fence " + shellWord(ids.getFirst()));
    }
}
