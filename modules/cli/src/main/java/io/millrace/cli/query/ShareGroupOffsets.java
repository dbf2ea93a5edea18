package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// How far a share group is in each partition.
public record ShareGroupOffsets(Admin admin, String group) implements GroupOffsets {

    /// The answer of the cluster.
    ///
    /// @param offsets without partitions that the group has not begun
    public record Progress(Map<TopicPartition, SharePartitionOffsetInfo> offsets) {

        public SortedMap<TopicPartition, OffsetAndMetadata> committed() {
            var committed = new TreeMap<TopicPartition, OffsetAndMetadata>(OffsetLookup.PARTITION_ORDER);
            offsets.forEach((partition, offset) ->
                    committed.put(partition, new OffsetAndMetadata(offset.startOffset(), offset.leaderEpoch(), "")));
            return committed;
        }

        /// The number of records that the group has not finished, where it is known. Some behind the committed offset
        /// may be finished, so this number is not the distance to the end.
        public Map<TopicPartition, Long> lags() {
            var lags = new HashMap<TopicPartition, Long>();
            offsets.forEach((partition, offset) -> offset.lag().ifPresent(lag -> lags.put(partition, lag)));
            return lags;
        }
    }

    /// Asks the cluster once.
    public Progress progress() throws Exception {
        var listed = AdminCommand.await(admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group));
        var known = new HashMap<>(listed);
        known.values().removeIf(offset -> offset == null);
        return new Progress(known);
    }

    @Override
    public SortedMap<TopicPartition, OffsetAndMetadata> committed() throws Exception {
        return progress().committed();
    }

    /// Refuses to delete only some offsets of a topic, because there is no API for it.
    @Override
    public void change(Map<TopicPartition, OffsetAndMetadata> offsets, Set<TopicPartition> deletions) throws Exception {
        var topics = new TreeSet<String>();
        for (var partition : deletions) topics.add(partition.topic());
        if (!topics.isEmpty()) {
            for (var partition : committed().keySet()) {
                boolean isKept = !deletions.contains(partition) && !offsets.containsKey(partition);
                if (isKept && topics.contains(partition.topic()))
                    throw new CommandException(
                            ExitCode.FAILED,
                            "offsets of a share group can be deleted only in all partitions of a topic",
                            "%s %d has one, too".formatted(partition.topic(), partition.partition()));
            }
            AdminCommand.await(admin.deleteShareGroupOffsets(group, topics).all());
        }
        if (offsets.isEmpty()) return;
        var newOffsets = new HashMap<TopicPartition, Long>();
        offsets.forEach((partition, offset) -> newOffsets.put(partition, offset.offset()));
        AdminCommand.await(admin.alterShareGroupOffsets(group, newOffsets).all());
    }
}
