package io.millrace.coordinator.group.state;

import io.millrace.model.PartitionId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/// Remembers the splits up to which a group had fetched when it left without a commit there. That outlasts the
/// group, which is deleted if it has no offsets. The next coordinator finds it out again.
public final class EarlierRuns {

    /// Beyond that, the oldest entry is forgotten, which costs its group one more run.
    private static final int MAX_ENTRIES = 1_000;

    /// The name of a group can be long.
    private record Key(int groupHash, PartitionId parent) {}

    private final SequencedMap<Key, Long> fetched = new LinkedHashMap<>();

    /// The last member has left, and the group is about to forget its [SplitProgress].
    public void onEmpty(Group group) {
        group.offsets().splitProgress().activity().fetched().forEach((parent, offset) -> {
            var key = new Key(group.id().hashCode(), parent);
            fetched.putLast(key, Math.max(offset, fetched.getOrDefault(key, 0L)));
            if (fetched.size() > MAX_ENTRIES) fetched.pollFirstEntry();
        });
    }

    /// The offsets of these splits, by parent.
    public Map<PartitionId, Long> of(String group) {
        var found = new HashMap<PartitionId, Long>();
        fetched.forEach((key, offset) -> {
            if (key.groupHash() == group.hashCode()) found.put(key.parent(), offset);
        });
        return found;
    }
}
