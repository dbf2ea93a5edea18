package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// The committed offsets of a consumer group.
record ConsumerGroupOffsets(Admin admin, String group) implements GroupOffsets {

    @Override
    public SortedMap<TopicPartition, OffsetAndMetadata> committed() throws Exception {
        var committed = new TreeMap<TopicPartition, OffsetAndMetadata>(OffsetLookup.PARTITION_ORDER);
        AdminCommand.await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                .forEach((partition, offset) -> {
                    if (offset != null) committed.put(partition, offset);
                });
        return committed;
    }

    @Override
    public void change(Map<TopicPartition, OffsetAndMetadata> offsets, Set<TopicPartition> deletions) throws Exception {
        if (!offsets.isEmpty())
            AdminCommand.await(admin.alterConsumerGroupOffsets(group, offsets).all());
        if (!deletions.isEmpty())
            AdminCommand.await(
                    admin.deleteConsumerGroupOffsets(group, deletions).all());
    }
}
