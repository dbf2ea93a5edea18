package io.millrace.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The splits of a topic.
///
/// @param all by growth, the oldest first, and then by parent
public record Splits(List<Split> all) {

    private static final Comparator<Split> ORDER =
            Comparator.comparingInt(Split::from).thenComparingInt(Split::parent);

    public static final Splits NONE = new Splits(List.of());

    public Splits {
        all = all.stream().sorted(ORDER).toList();
    }

    /// The splits that a reader has to pass before it begins a partition, from its parent to its oldest ancestor.
    public List<Split> before(int partition) {
        var passed = new ArrayList<Split>();
        int child = partition;
        for (var growth : growths().reversed()) {
            if (child < growth.from() || child >= growth.to()) continue;
            child %= growth.from();
            find(child, growth.from()).ifPresent(passed::add);
        }
        return passed;
    }

    /// The splits of which a partition is the parent, the oldest first.
    public List<Split> of(int parent) {
        return growths().stream()
                .flatMap(growth -> find(parent, growth.from()).stream())
                .toList();
    }

    /// The split of `parent` when the topic grew from this number of partitions.
    public Optional<Split> find(int parent, int from) {
        int index = indexOf(parent, from);
        return index < all.size()
                        && all.get(index).parent() == parent
                        && all.get(index).from() == from
                ? Optional.of(all.get(index))
                : Optional.empty();
    }

    /// The first split of each growth, the oldest first.
    public List<Split> growths() {
        var firsts = new ArrayList<Split>();
        for (int i = 0; i < all.size(); i = indexOf(0, all.get(i).from() + 1)) firsts.add(all.get(i));
        return firsts;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /// Whether producers may not have noticed a growth yet.
    public boolean isGrowing() {
        for (var split : all) if (!split.isFinal()) return true;
        return false;
    }

    /// With these splits added, or in place of their earlier versions.
    public Splits with(Collection<Split> changed) {
        if (changed.isEmpty()) return this;
        var merged = new TreeMap<Split, Split>(ORDER);
        for (var split : all) merged.put(split, split);
        for (var split : changed) merged.put(split, split);
        return new Splits(List.copyOf(merged.values()));
    }

    /// Where this split is, or would be.
    private int indexOf(int parent, int from) {
        int low = 0;
        for (int high = all.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            var split = all.get(middle);
            if (split.from() < from || (split.from() == from && split.parent() < parent)) low = middle + 1;
            else high = middle;
        }
        return low;
    }
}
