package io.millrace.cli.txn;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// An open transaction of one partition. `read_committed` consumers cannot read past its first record.
///
/// @param producer    the partition's state of its producer
/// @param firstOffset the offset of its first record in the partition
record OpenTransaction(TopicPartition partition, ProducerState producer, long firstOffset) {

    static final Comparator<OpenTransaction> ORDER = Comparator.comparing(
                    OpenTransaction::partition, PartitionOffsets.ORDER)
            .thenComparingLong(OpenTransaction::firstOffset);

    /// Partitions per DescribeProducers call.
    private static final int MAX_PARTITIONS_PER_REQUEST = 500;

    /// The open transactions in `partitions`, sorted.
    static List<OpenTransaction> find(Admin admin, List<TopicPartition> partitions) throws Exception {
        var open = new ArrayList<OpenTransaction>();
        for (int from = 0; from < partitions.size(); from += MAX_PARTITIONS_PER_REQUEST) {
            var batch = partitions.subList(from, Math.min(partitions.size(), from + MAX_PARTITIONS_PER_REQUEST));
            for (var result :
                    AdminCommand.await(admin.describeProducers(batch).all()).entrySet()) {
                for (var producer : result.getValue().activeProducers()) {
                    var first = producer.currentTransactionStartOffset();
                    if (first.isPresent()) open.add(new OpenTransaction(result.getKey(), producer, first.getAsLong()));
                }
            }
        }
        open.sort(ORDER);
        return open;
    }

    boolean isSameAs(OpenTransaction other) {
        return partition.equals(other.partition)
                && producer.producerId() == other.producer.producerId()
                && firstOffset == other.firstOffset;
    }

    Map<String, @Nullable Object> toJson() {
        return Json.object(
                "topic", partition.topic(),
                "partition", partition.partition(),
                "first", firstOffset,
                "producer", producer.producerId(),
                "epoch", producer.producerEpoch(),
                "lastWriteMs", producer.lastTimestamp());
    }

    static Table toTable(List<OpenTransaction> transactions) {
        var table = new Table("TOPIC", "PARTITION", "FIRST", "PRODUCER", "EPOCH", "LAST WRITE");
        for (var transaction : transactions) {
            table.addRow(
                    transaction.partition.topic(),
                    transaction.partition.partition(),
                    transaction.firstOffset,
                    transaction.producer.producerId(),
                    transaction.producer.producerEpoch(),
                    TimestampFormat.formatUtc(transaction.producer.lastTimestamp()));
        }
        return table;
    }
}
