package io.millrace.request;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.OffsetCommitRequestData;

/// The offsets that one connection has committed for groups of which it is no member. It tells the progress of a
/// consumer that assigns its partitions itself from a reset of offsets, which is the same request in Kafka's protocol.
///
/// A commit is progress only if the connection has committed for the group before, no offset goes back, and the
/// connection has described no group, which tools do and consumers do not. Belongs to the connection's event loop.
public final class OutsideCommits {

    /// With one more group, all are forgotten, so that the next commit for each is no progress.
    private static final int MAX_GROUPS = 16;

    /// A group with a longer name is not remembered.
    private static final int MAX_GROUP_CHARS = 1_000;

    /// The offsets of further partitions are not compared.
    private static final int MAX_PARTITIONS = 256;

    private final Set<String> groups = new HashSet<>();

    /// A key has a hash of group and topic in its upper half, and the partition in its lower half.
    private final Map<Long, Long> offsets = new HashMap<>();

    private boolean isTool;

    /// Remembers the commit, and returns whether it only continues the earlier commits.
    public boolean isProgress(OffsetCommitRequestData commit) {
        if (isTool || commit.groupId().length() > MAX_GROUP_CHARS) return false;
        if (groups.size() == MAX_GROUPS && !groups.contains(commit.groupId())) forget();
        boolean isProgress = !groups.add(commit.groupId());
        for (var topic : commit.topics()) {
            long hash = Objects.hash(commit.groupId(), topic.name(), topic.topicId());
            for (var partition : topic.partitions()) {
                long key = hash << Integer.SIZE | Integer.toUnsignedLong(partition.partitionIndex());
                var before = offsets.get(key);
                if (before != null && partition.committedOffset() < before) isProgress = false;
                if (before != null || offsets.size() < MAX_PARTITIONS) offsets.put(key, partition.committedOffset());
            }
        }
        return isProgress;
    }

    /// The connection has asked for the members of a group.
    public void onGroupDescribed() {
        isTool = true;
    }

    /// Forgets the earlier commits.
    public void forget() {
        groups.clear();
        offsets.clear();
    }
}
