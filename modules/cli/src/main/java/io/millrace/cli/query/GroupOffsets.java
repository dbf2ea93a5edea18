package io.millrace.cli.query;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/// The offsets of one group in the cluster. Those of share groups have an API of their own.
public sealed interface GroupOffsets permits ConsumerGroupOffsets, ShareGroupOffsets {

    static GroupOffsets of(Admin admin, String group, GroupType type) {
        return type == GroupType.SHARE ? new ShareGroupOffsets(admin, group) : new ConsumerGroupOffsets(admin, group);
    }

    /// The committed offsets, ordered by topic and partition. A share group has finished all records before them.
    SortedMap<TopicPartition, OffsetAndMetadata> committed() throws Exception;

    /// Sets offsets, and deletes those of `deletions`.
    void change(Map<TopicPartition, OffsetAndMetadata> offsets, Set<TopicPartition> deletions) throws Exception;
}
