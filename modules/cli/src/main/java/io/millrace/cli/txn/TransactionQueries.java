package io.millrace.cli.txn;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.txn.ActiveProducer;
import io.millrace.client.txn.HangingTransactions;
import io.millrace.client.txn.Transaction;
import io.millrace.json.Json;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The queries of the `txn` commands, with their errors and their output.
final class TransactionQueries {

    private static final String STATE_TOPIC = "__transaction_state";

    private TransactionQueries() {}

    /// @throws CommandException if no producer has the id
    static Transaction require(RequestSender kafka, String id) throws Exception {
        return Transaction.find(kafka, id)
                .orElseThrow(() -> CommandException.notFound(
                        "no producer has the transactional id " + id, "see: millrace txn list"));
    }

    /// The hanging transactions. Fails while a coordinator is unavailable, whose transactions would all seem to
    /// hang.
    static List<ActiveProducer> hanging(RequestSender kafka, List<TopicPartition> partitions) throws Exception {
        for (var topic : TopicQueries.describeExisting(kafka, List.of(STATE_TOPIC))) {
            for (var partition : topic.partitions()) {
                if (TopicMetadata.hasLeader(partition)) continue;
                throw CommandException.failed(
                        "partition %d of %s has no leader, so its transactions cannot be checked"
                                .formatted(partition.partitionIndex(), STATE_TOPIC),
                        "start the nodes with its replicas first; see: millrace topic describe " + STATE_TOPIC);
            }
        }
        return HangingTransactions.find(kafka, partitions);
    }

    /// How long a transaction has been open; `-` if it is not open.
    static String formatAge(Transaction transaction, long nowMs) {
        return transaction.ageMs(nowMs).map(DurationFormat::formatShort).orElse("-");
    }

    static Map<String, @Nullable Object> toJson(ActiveProducer hanging) {
        return Json.object(
                "topic", hanging.partition().topic(),
                "partition", hanging.partition().partition(),
                "first", hanging.openFrom(),
                "producer", hanging.id(),
                "epoch", hanging.epoch(),
                "lastWriteMs", hanging.lastWriteMs());
    }

    static Table toTable(List<ActiveProducer> hanging) {
        var table = new Table("TOPIC", "PARTITION", "FIRST", "PRODUCER", "EPOCH", "LAST WRITE");
        for (var producer : hanging) {
            table.addRow(
                    producer.partition().topic(),
                    producer.partition().partition(),
                    producer.openFrom(),
                    producer.id(),
                    producer.epoch(),
                    TimestampFormat.formatUtc(producer.lastWriteMs()));
        }
        return table;
    }
}
