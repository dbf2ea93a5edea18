package io.millrace.cli.dlq;

import io.millrace.cli.command.AdminCommand;
import io.millrace.client.deadletter.RedriveProgress;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/// Reads the progress of redrives from the committed offsets that store it.
final class RedriveOffsets {

    private RedriveOffsets() {}

    /// What was sent back until now, by partition. A redrive that has begun does not count, also if it was
    /// interrupted and its transaction is still open.
    static Map<Integer, RedriveProgress> read(Admin admin, String topic) throws Exception {
        try {
            var offsets = admin.listConsumerGroupOffsets(RedriveProgress.groupOf(topic));
            return progress(AdminCommand.await(offsets.partitionsToOffsetAndMetadata()));
        } catch (GroupIdNotFoundException _) {
            return Map.of();
        }
    }

    /// @param committed of the partitions of one topic; null for those without an offset
    private static Map<Integer, RedriveProgress> progress(Map<TopicPartition, OffsetAndMetadata> committed) {
        var progress = new TreeMap<Integer, RedriveProgress>();
        committed.forEach((partition, offset) -> {
            if (offset != null)
                progress.put(partition.partition(), RedriveProgress.of(offset.offset(), offset.metadata()));
        });
        return progress;
    }
}
