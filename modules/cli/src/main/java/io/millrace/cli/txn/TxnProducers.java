package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.cli.query.PartitionOption;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.query.TopicViews;
import io.millrace.cli.query.TransactionQueries;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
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

    /// @param openFrom the first offset of its open transaction; null if there is none
    private record Row(
            TopicPartition partition,
            ProducerState producer,
            @Nullable Long openFrom) {

        boolean isOpen() {
            return openFrom != null;
        }
    }

    @Override
    public int execute() throws Exception {
        var rows = rows();
        var ids = TransactionQueries.transactionalIds(
                admin(), rows.stream().map(Row::producer).toList());
        if (json) {
            var listed = rows.stream()
                    .map(row -> toJson(row, ids.get(row.producer().producerId())))
                    .toList();
            print(Json.object("topic", topic, "producers", listed));
            return ExitCode.OK;
        }
        if (rows.isEmpty()) {
            note("no producers: only idempotent and transactional ones are tracked");
            return ExitCode.OK;
        }
        var table = new Table("PARTITION", "OPEN FROM", "ID", "PRODUCER", "EPOCH", "SEQUENCE", "LAST WRITE");
        for (var row : rows) {
            var producer = row.producer();
            table.addRow(
                    row.partition().partition(),
                    row.openFrom(),
                    ids.get(producer.producerId()),
                    producer.producerId(),
                    producer.producerEpoch(),
                    producer.lastSequence(),
                    TimestampFormat.formatUtc(producer.lastTimestamp()));
        }
        print(table);
        return ExitCode.OK;
    }

    /// Sorted by partition; within it, producers with an open transaction come first.
    private List<Row> rows() throws Exception {
        var selected = ProducerPartitions.select(TopicQueries.describe(admin(), topic), selection.partitions());
        selected.note().ifPresent(this::note);
        var rows = new ArrayList<Row>();
        describe(selected.withLeader()).forEach((partition, state) -> {
            for (var producer : state.activeProducers()) {
                var first = producer.currentTransactionStartOffset();
                rows.add(new Row(partition, producer, first.isPresent() ? first.getAsLong() : null));
            }
        });
        rows.sort(Comparator.comparing(Row::partition, PartitionOffsets.ORDER)
                .thenComparing(row -> !row.isOpen())
                .thenComparingLong(row -> row.producer().producerId()));
        return rows;
    }

    private Map<TopicPartition, PartitionProducerState> describe(Collection<TopicPartition> selected) throws Exception {
        try {
            return await(admin().describeProducers(selected).all());
        } catch (InvalidTopicException e) {
            throw TopicViews.refusal(admin(), topic, "see its producers with: millrace txn producers %s", e);
        }
    }

    private static Map<String, @Nullable Object> toJson(Row row, @Nullable String id) {
        var producer = row.producer();
        return Json.object(
                "partition", row.partition().partition(),
                "producer", producer.producerId(),
                "epoch", producer.producerEpoch(),
                "sequence", producer.lastSequence(),
                "lastWriteMs", producer.lastTimestamp(),
                "first", row.openFrom(),
                "id", id);
    }
}
