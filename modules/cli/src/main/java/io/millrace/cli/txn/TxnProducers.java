package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.cli.query.PartitionOption;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.query.TopicViews;
import io.millrace.client.ClientException;
import io.millrace.client.txn.ActiveProducer;
import io.millrace.client.txn.TransactionList;
import io.millrace.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace txn producers TOPIC`: shows the producer state of a topic's partitions.
@Command(
        name = "producers",
        description = "Show the producers known to the partitions of a topic, and their open transactions.",
        footer = {
            "",
            "OPEN FROM: the first offset of an open transaction; read_committed consumers wait there until it ends.",
            "ID: the transactional.id; a dash if the producer has none or it is unknown.",
            "JSON: {\"topic\",\"producers\":[{\"partition\",\"producer\",\"epoch\",\"sequence\",\"lastWriteMs\",\"first\",\"id\"}]}"
        })
final class TxnProducers extends AdminCommand {

    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic = "";

    @Mixin
    private final PartitionOption selection = new PartitionOption();

    @Override
    public int execute() throws Exception {
        var producers = producers();
        var ids = new HashMap<Long, String>();
        TransactionList.ofProducers(kafka(), producers)
                .forEach((producer, transaction) -> ids.put(producer, transaction.id()));
        if (json) {
            var listed = Json.array(producers, producer -> toJson(producer, ids.get(producer.id())));
            print(Json.object("topic", topic, "producers", listed));
            return ExitCode.OK;
        }
        if (producers.isEmpty()) {
            note("no producers: only idempotent and transactional ones are tracked");
            return ExitCode.OK;
        }
        var table = new Table("PARTITION", "OPEN FROM", "ID", "PRODUCER", "EPOCH", "SEQUENCE", "LAST WRITE");
        for (var producer : producers) {
            table.addRow(
                    producer.partition().partition(),
                    producer.openFrom(),
                    ids.get(producer.id()),
                    producer.id(),
                    producer.epoch(),
                    producer.lastSequence(),
                    TimestampFormat.formatUtc(producer.lastWriteMs()));
        }
        print(table);
        return ExitCode.OK;
    }

    private List<ActiveProducer> producers() throws Exception {
        var selected = ProducerPartitions.select(TopicQueries.describe(kafka(), topic), selection.partitions());
        selected.note().ifPresent(this::note);
        try {
            return ActiveProducer.of(kafka(), selected.withLeader());
        } catch (ClientException e) {
            if (!e.is(Errors.INVALID_TOPIC_EXCEPTION)) throw e;
            throw TopicViews.refusal(kafka(), topic, "see its producers with: millrace txn producers %s", e);
        }
    }

    private static Map<String, @Nullable Object> toJson(ActiveProducer producer, @Nullable String id) {

        return Json.object(
                "partition", producer.partition().partition(),
                "producer", producer.id(),
                "epoch", producer.epoch(),
                "sequence", producer.lastSequence(),
                "lastWriteMs", producer.lastWriteMs(),
                "first", producer.openFrom(),
                "id", id);
    }
}
