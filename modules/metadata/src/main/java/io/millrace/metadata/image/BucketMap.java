package io.millrace.metadata.image;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An immutable map that shares most of its entries with the map that it was made from.
///
/// The keys are spread over buckets by their hash codes, which must be the same in every process. A change copies
/// only its buckets, and a comparison skips the buckets that two maps share.
@SuppressWarnings("ReferenceEquality") // finds what is shared
final class BucketMap<K, V> extends AbstractMap<K, V> {

    /// A map has one bucket until it has more entries than this.
    private static final int MAX_UNSPLIT_SIZE = 64;

    private static final int BUCKET_BITS = 10;
    private static final int BUCKETS = 1 << BUCKET_BITS;

    private final List<Map<K, V>> buckets;
    private final int size;

    private BucketMap(List<Map<K, V>> buckets, int size) {
        this.buckets = buckets;
        this.size = size;
    }

    static <K, V> BucketMap<K, V> empty() {
        return new BucketMap<>(List.of(Map.of()), 0);
    }

    /// A copy from which the keys `removed` are taken first, and into which `changed` is put then.
    BucketMap<K, V> with(Collection<K> removed, Map<K, V> changed) {
        if (removed.isEmpty() && changed.isEmpty()) return this;
        var next = new ArrayList<>(buckets);
        int nextSize = size;
        for (var key : removed) if (copiedBucket(key, next).remove(key) != null) nextSize--;
        for (var entry : changed.entrySet())
            if (copiedBucket(entry.getKey(), next).put(entry.getKey(), entry.getValue()) == null) nextSize++;
        if (next.size() == BUCKETS || nextSize <= MAX_UNSPLIT_SIZE) return new BucketMap<>(next, nextSize);
        return new BucketMap<K, V>(Collections.nCopies(BUCKETS, Map.of()), 0).with(List.of(), next.getFirst());
    }

    /// A copy with `changed` put into it, apart from the values that stand for the removal of their keys.
    BucketMap<K, V> with(Map<K, V> changed, Predicate<V> isRemoval) {
        var removed = new ArrayList<K>();
        var kept = new LinkedHashMap<K, V>();
        changed.forEach((key, value) -> {
            if (isRemoval.test(value)) removed.add(key);
            else kept.put(key, value);
        });
        return with(removed, kept);
    }

    private Map<K, V> copiedBucket(K key, List<Map<K, V>> next) {
        int index = indexOf(key);
        if (next.get(index) == buckets.get(index)) next.set(index, new LinkedHashMap<>(buckets.get(index)));
        return next.get(index);
    }

    /// Takes the high bits of a product, since the buckets use the low bits of the hash code themselves.
    private int indexOf(Object key) {
        return ((key.hashCode() * 0x9e3779b9) >>> (Integer.SIZE - BUCKET_BITS)) & (buckets.size() - 1);
    }

    /// Visits the entries for which `other` does not have the same object. It may have an equal value.
    void forEachNotIn(BucketMap<K, V> other, BiConsumer<K, V> action) {
        if (this == other) return;
        for (int i = 0; i < buckets.size(); i++) {
            if (buckets.size() == other.buckets.size() && buckets.get(i) == other.buckets.get(i)) continue;
            buckets.get(i).forEach((key, value) -> {
                if (other.get(key) != value) action.accept(key, value);
            });
        }
    }

    /// An equal map that uses the buckets of `other` where it can.
    BucketMap<K, V> sharing(BucketMap<K, V> other) {
        if (this == other || buckets.size() != other.buckets.size()) return this;
        var shared = new ArrayList<>(buckets);
        for (int i = 0; i < shared.size(); i++)
            if (Objects.equals(shared.get(i), other.buckets.get(i))) shared.set(i, other.buckets.get(i));
        return new BucketMap<>(shared, size);
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        return key == null ? null : buckets.get(indexOf(key)).get(key);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        if (buckets.size() == 1)
            return Collections.unmodifiableMap(buckets.getFirst()).entrySet();
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return buckets.stream()
                        .flatMap(bucket -> Collections.unmodifiableMap(bucket).entrySet().stream())
                        .iterator();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}
