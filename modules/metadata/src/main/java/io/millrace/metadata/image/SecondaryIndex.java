package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Finds the ids of objects by a field that several objects may have in common. Immutable; shares its memory with
/// the index that it was made from.
final class SecondaryIndex<F extends Comparable<? super F>> {

    private record Key<F>(F field, Uuid id) {}

    private final PersistentTreeMap<Key<F>, Uuid> ids;

    private SecondaryIndex(PersistentTreeMap<Key<F>, Uuid> ids) {
        this.ids = ids;
    }

    static <F extends Comparable<? super F>> SecondaryIndex<F> empty() {
        Comparator<Key<F>> byField = Comparator.comparing(Key::field);
        return new SecondaryIndex<>(PersistentTreeMap.empty(byField.thenComparing(Key::id)));
    }

    SecondaryIndex<F> with(F field, Uuid id) {
        return new SecondaryIndex<>(ids.with(new Key<>(field, id), id));
    }

    SecondaryIndex<F> without(F field, Uuid id) {
        return new SecondaryIndex<>(ids.without(new Key<>(field, id)));
    }

    List<Uuid> of(F field) {
        return ids.values(key -> key.field().compareTo(field));
    }

    int count(F field) {
        return ids.count(key -> key.field().compareTo(field));
    }

    /// In the order of the field.
    Stream<Uuid> below(F end) {
        return ids.entries(key -> key.field().compareTo(end) < 0 ? 0 : 1).map(entry -> entry.getValue());
    }
}
