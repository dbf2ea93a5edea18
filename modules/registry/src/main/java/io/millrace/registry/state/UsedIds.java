package io.millrace.registry.state;

import io.millrace.registry.state.RegistryRecord.HighestId;
import io.millrace.registry.state.RegistryRecord.IdGap;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The schema ids that were given out, or may have been. Immutable.
///
/// Invariant: no id is given to a second schema, since stored records and the caches of clients would still mean
/// the first.
///
/// @param highest by context, also of versions that are deleted for good
/// @param stored  by context, what the topic has in a [HighestId]
record UsedIds(PersistentMap<String, Integer> highest, PersistentMap<String, Integer> stored, IdGap gap) {

    static final UsedIds NONE = new UsedIds(PersistentMap.empty(), PersistentMap.empty(), IdGap.NONE);

    private static final int MIN_GAP = 10_000;

    /// The id of the next new schema.
    int next(String context) {
        return Math.max(highest(context) + 1, gap.end());
    }

    /// 0 if the context has had no schema.
    int highest(String context) {
        return Objects.requireNonNullElse(highest.get(context), 0);
    }

    UsedIds with(String context, int id) {
        return id > highest(context) ? new UsedIds(highest.with(context, id), stored, gap) : this;
    }

    UsedIds with(HighestId used) {
        return new UsedIds(with(used.context(), used.id()).highest, stored.with(used.context(), used.id()), gap);
    }

    UsedIds with(IdGap next) {
        return new UsedIds(highest, stored, next);
    }

    /// The highest ids that have no record of their own.
    Stream<HighestId> unstored() {
        return highest.keys().stream()
                .filter(context -> !Objects.equals(highest.get(context), stored.get(context)))
                .map(context -> new HighestId(context, highest(context)));
    }

    /// Empty if the ids were already skipped for `history`. A gap grows by one id a second, so a later restore of
    /// the same backup skips further. It takes at most half of the ids that are left.
    Optional<IdGap> nextGap(String history, int seconds) {
        if (history.equals(gap.history())) return Optional.empty();
        int first = highest.values().stream().reduce(gap.end(), Math::max);
        int count = Math.min(MIN_GAP + Math.max(0, seconds - gap.seconds()), (Integer.MAX_VALUE - first) / 2);
        return Optional.of(new IdGap(first + count, history, Math.max(seconds, gap.seconds())));
    }
}
