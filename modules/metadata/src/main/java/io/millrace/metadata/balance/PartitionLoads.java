package io.millrace.metadata.balance;

import io.millrace.model.PartitionId;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// An immutable map of the loads of a node's replicas, in two arrays. The controller holds the reports of all nodes
/// at once, and millions of objects would keep the garbage collector busy.
final class PartitionLoads extends AbstractMap<PartitionId, PartitionLoad> {

    // the columns of a row
    private static final int TOPIC_HIGH = 0;
    private static final int TOPIC_LOW = 1;
    private static final int INDEX_AND_FLAGS = 2;
    private static final int SIZE = 3;
    private static final int BYTES = 4;
    private static final int REQUESTS = 5;
    private static final int COLUMNS = 6;

    private static final int FREE = -1;
    private static final List<StoreHealth> STORE_HEALTHS = List.of(StoreHealth.values());

    private final long[] rows;

    /// Where each row begins: a hash table with linear probing, less than half full.
    private final int[] slots;

    /// A copy in the same order.
    PartitionLoads(Map<PartitionId, PartitionLoad> loads) {
        rows = new long[COLUMNS * loads.size()];
        slots = new int[2 * loads.size() + 1];
        Arrays.fill(slots, FREE);
        int row = 0;
        for (var entry : loads.entrySet()) {
            write(row, entry.getKey(), entry.getValue());
            row += COLUMNS;
        }
    }

    private void write(int row, PartitionId id, PartitionLoad load) {
        slots[slotOf(id)] = row;
        int flags = (STORE_HEALTHS.indexOf(load.store()) << 1) | (load.isDiskFull() ? 1 : 0);
        rows[row + TOPIC_HIGH] = id.topicId().getMostSignificantBits();
        rows[row + TOPIC_LOW] = id.topicId().getLeastSignificantBits();
        rows[row + INDEX_AND_FLAGS] = ((long) flags << Integer.SIZE) | id.index();
        rows[row + SIZE] = load.sizeBytes();
        rows[row + BYTES] = load.traffic().bytesPerSecond();
        rows[row + REQUESTS] = load.traffic().requestsPerSecond();
    }

    private int slotOf(PartitionId id) {
        int slot = Math.floorMod(id.hashCode() * 0x9e3779b9, slots.length);
        while (slots[slot] != FREE && !idAt(slots[slot]).equals(id)) slot = (slot + 1) % slots.length;
        return slot;
    }

    private PartitionId idAt(int row) {
        return new PartitionId(
                new Uuid(rows[row + TOPIC_HIGH], rows[row + TOPIC_LOW]), (int) rows[row + INDEX_AND_FLAGS]);
    }

    private PartitionLoad loadAt(int row) {
        int flags = (int) (rows[row + INDEX_AND_FLAGS] >>> Integer.SIZE);
        var traffic = new Traffic(rows[row + BYTES], rows[row + REQUESTS]);
        return new PartitionLoad(rows[row + SIZE], traffic, (flags & 1) != 0, STORE_HEALTHS.get(flags >> 1));
    }

    @Override
    public @Nullable PartitionLoad get(@Nullable Object key) {
        int row = key instanceof PartitionId id ? slots[slotOf(id)] : FREE;
        return row == FREE ? null : loadAt(row);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Entry<PartitionId, PartitionLoad>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<PartitionId, PartitionLoad>> iterator() {
                return IntStream.range(0, size())
                        .mapToObj(i -> Map.entry(idAt(i * COLUMNS), loadAt(i * COLUMNS)))
                        .iterator();
            }

            @Override
            public int size() {
                return rows.length / COLUMNS;
            }
        };
    }
}
