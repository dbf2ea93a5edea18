package io.millrace.registry.state;

import io.millrace.registry.state.RegistryRecord.Ignored;
import java.util.ArrayList;
import java.util.List;

/// The keys that other versions of the registry have written in another way than this one, for example with an older
/// magic number. Compaction does not know that they mean the same. So their records have to be deleted with the next
/// change: otherwise they would count again when that is deleted itself. Immutable.
public final class OtherKeys {

    public static final OtherKeys NONE = new OtherKeys(PersistentMap.empty());

    /// By the key that this registry writes.
    private final PersistentMap<String, List<String>> others;

    private OtherKeys(PersistentMap<String, List<String>> others) {
        this.others = others;
    }

    /// Adds the next record of the topic.
    ///
    /// @param change what it means
    public OtherKeys with(TopicRecord topicRecord, RegistryRecord change) {
        if (change instanceof Ignored) return this;
        String own = RecordCodec.encodeKey(change);
        if (own.equals(topicRecord.key())) return this;
        var keys = new ArrayList<>(of(own));
        keys.remove(topicRecord.key());
        if (topicRecord.value() != null) keys.add(topicRecord.key());
        return new OtherKeys(keys.isEmpty() ? others.without(own) : others.with(own, List.copyOf(keys)));
    }

    private List<String> of(String own) {
        var keys = others.get(own);
        return keys == null ? List.of() : keys;
    }

    /// Records to append, with the deletions of those that they replace. These come first, because a reader takes each
    /// for a change.
    public List<TopicRecord> addDeletions(List<TopicRecord> records) {
        if (others.isEmpty()) return records;
        var all = new ArrayList<TopicRecord>();
        for (var each : records) {
            for (var key : of(each.key())) all.add(new TopicRecord(key, null));
            all.add(each);
        }
        return List.copyOf(all);
    }
}
