package io.millrace.replica;

import java.util.List;
import java.util.function.Function;

/// A value for each shard of this node, such as its clients or queues. Immutable; each value belongs to the loop of
/// its shard.
public final class PerShard<T> {

    /// Indexed by event loop.
    private final List<T> values;

    /// @param factory called now, for each shard in the order of the loops
    public PerShard(Shards shards, Function<Shard, T> factory) {
        this.values = shards.all().stream().map(factory).toList();
    }

    public T of(Shard shard) {
        return values.get(shard.loop().index());
    }

    public List<T> all() {
        return values;
    }
}
