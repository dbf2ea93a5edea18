package io.millrace.registry.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map. A changed copy shares all but a few entries with the original, so it takes little time and
/// memory.
///
/// It is a balanced tree: the heights of the two sides of a node differ by at most 1 (an AVL tree).
public final class PersistentMap<K extends Comparable<K>, V> {

    private record Node<K, V>(
            K key,
            V value,
            @Nullable Node<K, V> left,
            @Nullable Node<K, V> right,
            int height,
            int size) {

        static <K, V> Node<K, V> of(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
            int height = 1 + Math.max(heightOf(left), heightOf(right));
            return new Node<>(key, value, left, right, height, 1 + sizeOf(left) + sizeOf(right));
        }
    }

    private final @Nullable Node<K, V> root;

    private PersistentMap(@Nullable Node<K, V> root) {
        this.root = root;
    }

    static <K extends Comparable<K>, V> PersistentMap<K, V> empty() {
        return new PersistentMap<>(null);
    }

    private static <K, V> int heightOf(@Nullable Node<K, V> node) {
        return node == null ? 0 : node.height;
    }

    private static <K, V> int sizeOf(@Nullable Node<K, V> node) {
        return node == null ? 0 : node.size;
    }

    public int size() {
        return sizeOf(root);
    }

    public boolean isEmpty() {
        return root == null;
    }

    /// Null if there is none.
    public @Nullable V get(K key) {
        var node = root;
        while (node != null) {
            int order = key.compareTo(node.key);
            if (order == 0) return node.value;
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /// The value with the highest key; null if the map is empty.
    public @Nullable V last() {
        return findLast(_ -> true);
    }

    /// The value with the highest key for which `condition` is true; null if there is none.
    @Nullable
    V findLast(Predicate<V> condition) {
        return findLast(root, condition);
    }

    private static <K, V> @Nullable V findLast(@Nullable Node<K, V> node, Predicate<V> condition) {
        if (node == null) return null;
        var higher = findLast(node.right, condition);
        if (higher != null) return higher;
        return condition.test(node.value) ? node.value : findLast(node.left, condition);
    }

    /// The values in the order of their keys.
    public List<V> values() {
        var values = new ArrayList<V>(size());
        addValues(root, values);
        return values;
    }

    private static <K, V> void addValues(@Nullable Node<K, V> node, List<V> values) {
        if (node == null) return;
        addValues(node.left, values);
        values.add(node.value);
        addValues(node.right, values);
    }

    /// The keys in their order.
    List<K> keys() {
        var keys = new ArrayList<K>(size());
        addKeys(root, keys);
        return keys;
    }

    private static <K, V> void addKeys(@Nullable Node<K, V> node, List<K> keys) {
        if (node == null) return;
        addKeys(node.left, keys);
        keys.add(node.key);
        addKeys(node.right, keys);
    }

    /// A copy that has this value for the key.
    PersistentMap<K, V> with(K key, V value) {
        return new PersistentMap<>(with(root, key, value));
    }

    private static <K extends Comparable<K>, V> Node<K, V> with(@Nullable Node<K, V> node, K key, V value) {
        if (node == null) return Node.of(key, value, null, null);
        int order = key.compareTo(node.key);
        if (order == 0) return Node.of(key, value, node.left, node.right);
        return order < 0
                ? balanced(node.key, node.value, with(node.left, key, value), node.right)
                : balanced(node.key, node.value, node.left, with(node.right, key, value));
    }

    /// A copy without the key.
    PersistentMap<K, V> without(K key) {
        return get(key) == null ? this : new PersistentMap<>(without(root, key));
    }

    private static <K extends Comparable<K>, V> @Nullable Node<K, V> without(@Nullable Node<K, V> node, K key) {
        if (node == null) return null;
        int order = key.compareTo(node.key);
        if (order < 0) return balanced(node.key, node.value, without(node.left, key), node.right);
        if (order > 0) return balanced(node.key, node.value, node.left, without(node.right, key));
        if (node.right == null) return node.left;
        var next = node.right;
        while (next.left != null) next = next.left;
        return balanced(next.key, next.value, node.left, without(node.right, next.key));
    }

    /// A node whose sides differ in height by at most 2.
    private static <K, V> Node<K, V> balanced(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        int difference = heightOf(left) - heightOf(right);
        if (difference > 1 && left != null) {
            var inner = left.right;
            if (inner == null || heightOf(left.left) >= inner.height)
                return Node.of(left.key, left.value, left.left, Node.of(key, value, inner, right));
            var newLeft = Node.of(left.key, left.value, left.left, inner.left);
            return Node.of(inner.key, inner.value, newLeft, Node.of(key, value, inner.right, right));
        }
        if (difference < -1 && right != null) {
            var inner = right.left;
            if (inner == null || heightOf(right.right) >= inner.height)
                return Node.of(right.key, right.value, Node.of(key, value, left, inner), right.right);
            var newRight = Node.of(right.key, right.value, inner.right, right.right);
            return Node.of(inner.key, inner.value, Node.of(key, value, left, inner.left), newRight);
        }
        return Node.of(key, value, left, right);
    }
}
