package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.state.SplitProgress.Fetched;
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

    /// The name of a group can be long, so only so much of it is kept, with the hash of all of it.
    private static final int MAX_NAME_CHARS = 250;

    private record Key(String group, PartitionId parent) {}

    private final SequencedMap<Key, Fetched> fetched = new LinkedHashMap<>();

    /// The last member has left, and the group is about to forget its [SplitProgress].
    public void onEmpty(Group group) {
        group.offsets().splitProgress().activity().fetched().forEach((parent, run) -> {
            var key = new Key(shortened(group.id()), parent);
            var earlier = fetched.get(key);
            long splitOffset = earlier == null ? run.splitOffset() : Math.max(earlier.splitOffset(), run.splitOffset());
            fetched.putLast(key, new Fetched(splitOffset, run.committed()));
            if (fetched.size() > MAX_ENTRIES) fetched.pollFirstEntry();
        });
    }

    /// How far the earlier runs of a group have got, by parent.
    public Map<PartitionId, Fetched> of(String group) {
        var name = shortened(group);
        var found = new HashMap<PartitionId, Fetched>();
        fetched.forEach((key, run) -> {
            if (key.group().equals(name)) found.put(key.parent(), run);
        });
        return found;
    }

    private static String shortened(String group) {
        return group.length() <= MAX_NAME_CHARS ? group : group.substring(0, MAX_NAME_CHARS) + group.hashCode();
    }
}
