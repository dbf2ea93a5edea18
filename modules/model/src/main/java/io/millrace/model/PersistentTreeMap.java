package io.millrace.model;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map whose versions share their memory. A change, a look-up and the comparison with the
/// previous version take logarithmic time.
///
/// It is a weight-balanced tree, with the parameters of Hirai and Yamamoto. A change copies the path to its key.
///
/// A *range* of keys is given as a function: 0 for the keys in the range, negative for the keys before it, and
/// positive for the keys after it.
@SuppressWarnings("ReferenceEquality") // finds what is shared
public final class PersistentTreeMap<K, V> extends AbstractMap<K, V> {

    /// A subtree weighs at most this many times as much as its sibling.
    private static final int MAX_WEIGHT_RATIO = 3;

    /// From this ratio of the inner to the outer subtree, a rotation has to be double.
    private static final int DOUBLE_ROTATION_RATIO = 2;

    private static final class Node<K, V> {
        final K key;
        final V value;
        final @Nullable Node<K, V> left;
        final @Nullable Node<K, V> right;
        final int size;

        Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
            this.key = key;
            this.value = value;
            this.left = left;
            this.right = right;
            this.size = sizeOf(left) + 1 + sizeOf(right);
        }

        Node<K, V> above(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
            return newLeft == left && newRight == right ? this : new Node<>(key, value, newLeft, newRight);
        }
    }

    private final Comparator<? super K> order;
    private final @Nullable Node<K, V> root;

    private PersistentTreeMap(Comparator<? super K> order, @Nullable Node<K, V> root) {
        this.order = order;
        this.root = root;
    }

    /// An empty map in the natural order of its keys.
    public static <K extends Comparable<? super K>, V> PersistentTreeMap<K, V> empty() {
        return new PersistentTreeMap<K, V>(Comparator.naturalOrder(), null);
    }

    /// @param order consistent with `equals`
    public static <K, V> PersistentTreeMap<K, V> empty(Comparator<? super K> order) {
        return new PersistentTreeMap<>(order, null);
    }

    /// A version in which `key` has this value.
    public PersistentTreeMap<K, V> with(K key, V value) {
        return withRoot(insert(root, key, value));
    }

    /// A version with all these entries; of several for one key, the last counts. Much faster than [#with] for each
    /// entry, since it copies no node twice.
    public PersistentTreeMap<K, V> withAll(Collection<Entry<K, V>> entries) {
        if (entries.isEmpty()) return this;
        var sorted = new ArrayList<>(entries);
        sorted.sort(Entry.comparingByKey(order));
        var distinct = new ArrayList<Entry<K, V>>(sorted.size());
        for (var entry : sorted) {
            if (!distinct.isEmpty() && order.compare(distinct.getLast().getKey(), entry.getKey()) == 0)
                distinct.removeLast();
            distinct.add(entry);
        }
        return withRoot(insertAll(root, distinct, 0, distinct.size()));
    }

    /// A version without `key`; this map if it lacks the key.
    public PersistentTreeMap<K, V> without(K key) {
        return withRoot(delete(root, key));
    }

    private PersistentTreeMap<K, V> withRoot(@Nullable Node<K, V> newRoot) {
        return newRoot == root ? this : new PersistentTreeMap<>(order, newRoot);
    }

    private Node<K, V> insert(@Nullable Node<K, V> node, K key, V value) {
        if (node == null) return new Node<>(key, value, null, null);
        int side = order.compare(key, node.key);
        if (side < 0) return balanced(node, insert(node.left, key, value), node.right);
        if (side > 0) return balanced(node, node.left, insert(node.right, key, value));
        return value == node.value ? node : new Node<>(node.key, value, node.left, node.right);
    }

    private @Nullable Node<K, V> insertAll(@Nullable Node<K, V> node, List<Entry<K, V>> sorted, int first, int end) {
        if (first == end) return node;
        if (node == null) {
            int middle = (first + end) >>> 1;
            var entry = sorted.get(middle);
            return new Node<>(
                    entry.getKey(),
                    entry.getValue(),
                    insertAll(null, sorted, first, middle),
                    insertAll(null, sorted, middle + 1, end));
        }
        int found = Collections.binarySearch(
                sorted.subList(first, end), Map.entry(node.key, node.value), Entry.comparingByKey(order));
        int leftEnd = first + (found < 0 ? -found - 1 : found);
        var top =
                found < 0 ? node : new Node<K, V>(node.key, sorted.get(leftEnd).getValue(), null, null);
        return joined(
                top,
                insertAll(node.left, sorted, first, leftEnd),
                insertAll(node.right, sorted, found < 0 ? leftEnd : leftEnd + 1, end));
    }

    /// The entry of `top` between two subtrees of any sizes.
    private static <K, V> Node<K, V> joined(Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (right != null && weight(right) > MAX_WEIGHT_RATIO * weight(left))
            return balanced(right, joined(top, left, right.left), right.right);
        if (left != null && weight(left) > MAX_WEIGHT_RATIO * weight(right))
            return balanced(left, left.left, joined(top, left.right, right));
        return top.above(left, right);
    }

    private @Nullable Node<K, V> delete(@Nullable Node<K, V> node, K key) {
        if (node == null) return null;
        int side = order.compare(key, node.key);
        if (side < 0) return balanced(node, delete(node.left, key), node.right);
        if (side > 0) return balanced(node, node.left, delete(node.right, key));
        if (node.right == null) return node.left;
        var next = node.right;
        while (next.left != null) next = next.left;
        return balanced(next, node.left, delete(node.right, next.key));
    }

    /// The entry of `top` between two subtrees that are nearly in balance.
    private static <K, V> Node<K, V> balanced(Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (right != null && weight(right) > MAX_WEIGHT_RATIO * weight(left)) {
            var inner = right.left;
            return inner == null || weight(inner) < DOUBLE_ROTATION_RATIO * weight(right.right)
                    ? right.above(top.above(left, inner), right.right)
                    : inner.above(top.above(left, inner.left), right.above(inner.right, right.right));
        }
        if (left != null && weight(left) > MAX_WEIGHT_RATIO * weight(right)) {
            var inner = left.right;
            return inner == null || weight(inner) < DOUBLE_ROTATION_RATIO * weight(left.left)
                    ? left.above(left.left, top.above(inner, right))
                    : inner.above(left.above(left.left, inner.left), top.above(inner.right, right));
        }
        return top.above(left, right);
    }

    private static int weight(@Nullable Node<?, ?> node) {
        return sizeOf(node) + 1;
    }

    private static int sizeOf(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.size;
    }

    /// The entries of a range, in their order. The stream reads only the entries that it is asked for.
    public Stream<Entry<K, V>> entries(ToIntFunction<? super K> range) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(new RangeIterator<>(root, range), Spliterator.ORDERED), false);
    }

    /// The values of a range, in the order of their keys.
    public List<V> values(ToIntFunction<? super K> range) {
        var values = new ArrayList<V>();
        collect(root, range, values);
        return values;
    }

    private void collect(@Nullable Node<K, V> node, ToIntFunction<? super K> range, List<V> values) {
        if (node == null) return;
        int side = range.applyAsInt(node.key);
        if (side >= 0) collect(node.left, range, values);
        if (side == 0) values.add(node.value);
        if (side <= 0) collect(node.right, range, values);
    }

    /// The number of keys in a range. Takes logarithmic time.
    public int count(ToIntFunction<? super K> range) {
        return countBelow(range, 1) - countBelow(range, 0);
    }

    private int countBelow(ToIntFunction<? super K> range, int limit) {
        int count = 0;
        var node = root;
        while (node != null) {
            boolean isBelow = range.applyAsInt(node.key) < limit;
            if (isBelow) count += weight(node.left);
            node = isBelow ? node.right : node.left;
        }
        return count;
    }

    /// The keys that only one of the maps has, or whose values differ, in their order. Skips what the maps share.
    ///
    /// @param other has the same order
    public List<K> changedKeys(PersistentTreeMap<K, V> other) {
        if (root == other.root) return List.of();
        var changed = new ArrayList<K>();
        var ours = new ArrayDeque<Node<K, V>>();
        var theirs = new ArrayDeque<Node<K, V>>();
        if (root != null) ours.push(root);
        if (other.root != null) theirs.push(other.root);
        // Invariant: each stack has the subtrees that are still to be compared, with the lowest keys on top.
        while (!ours.isEmpty() || !theirs.isEmpty()) {
            var our = ours.peek();
            var their = theirs.peek();
            if (our == their) {
                ours.pop();
                theirs.pop();
            } else if (sizeOf(our) > 1 || sizeOf(their) > 1) {
                splitTop(sizeOf(our) >= sizeOf(their) ? ours : theirs);
            } else {
                int side = our == null ? 1 : their == null ? -1 : order.compare(our.key, their.key);
                if (side != 0) changed.add((side < 0 ? ours : theirs).pop().key);
                else if (!Objects.equals(ours.element().value, theirs.pop().value)) changed.add(ours.pop().key);
                else ours.pop();
            }
        }
        return changed;
    }

    private static <K, V> void splitTop(ArrayDeque<Node<K, V>> subtrees) {
        var top = subtrees.pop();
        if (top.right != null) subtrees.push(top.right);
        subtrees.push(top.above(null, null));
        if (top.left != null) subtrees.push(top.left);
    }

    @Override
    @SuppressWarnings("unchecked") // as in TreeMap, a key of another type fails in the comparator
    public @Nullable V get(@Nullable Object key) {
        var node = key == null ? null : root;
        while (node != null) {
            int side = order.compare((K) key, node.key);
            if (side == 0) return node.value;
            node = side < 0 ? node.left : node.right;
        }
        return null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return sizeOf(root);
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return new RangeIterator<>(root, _ -> 0);
            }

            @Override
            public int size() {
                return sizeOf(root);
            }
        };
    }

    private static final class RangeIterator<K, V> implements Iterator<Entry<K, V>> {

        private final ToIntFunction<? super K> range;

        /// The nodes of the range whose entries and right subtrees are still to come, the next on top.
        private final ArrayDeque<Node<K, V>> path = new ArrayDeque<>();

        RangeIterator(@Nullable Node<K, V> root, ToIntFunction<? super K> range) {
            this.range = range;
            descend(root);
        }

        private void descend(@Nullable Node<K, V> subtree) {
            var node = subtree;
            while (node != null) {
                int side = range.applyAsInt(node.key);
                if (side == 0) path.push(node);
                node = side < 0 ? node.right : node.left;
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public Entry<K, V> next() {
            if (path.isEmpty()) throw new NoSuchElementException();
            var node = path.pop();
            descend(node.right);
            return Map.entry(node.key, node.value);
        }
    }
}
