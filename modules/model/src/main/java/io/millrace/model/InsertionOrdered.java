package io.millrace.model;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// Makes unmodifiable copies of maps and sets that keep the iteration order of the original.
///
/// The iteration order of `Map.copyOf` and `Set.copyOf` differs from one start of the JVM to the next. Behaviour
/// that depends on the order, such as which node gets a request first, would then differ too, and a cluster
/// simulation could not be repeated from its seed.
public final class InsertionOrdered {

    private InsertionOrdered() {}

    /// The entries of `map`, in its order.
    public static <K, V> Map<K, V> copyOf(Map<? extends K, ? extends V> map) {
        return Collections.unmodifiableMap(new LinkedHashMap<>(map));
    }

    /// The distinct elements of `elements`, in their order.
    public static <T> Set<T> copyOf(Collection<? extends T> elements) {
        return Collections.unmodifiableSet(new LinkedHashSet<>(elements));
    }
}
