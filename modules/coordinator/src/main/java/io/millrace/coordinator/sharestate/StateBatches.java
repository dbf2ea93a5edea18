package io.millrace.coordinator.sharestate;

import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Combines lists of [StateBatch]es. The results are in order of their offsets, do not overlap, and contain no two
/// neighbours that could be one.
public final class StateBatches {

    private StateBatches() {}

    /// The states after `changes`: they replace those in `current`, except that final ones remain.
    ///
    /// @param current in order, without overlap
    /// @param changes in any order; later ones replace earlier ones
    public static List<StateBatch> merge(List<StateBatch> current, List<StateBatch> changes) {
        if (changes.isEmpty()) return current;
        return overlay(current, sorted(changes));
    }

    /// The part from `start` on.
    static List<StateBatch> from(long start, List<StateBatch> batches) {
        if (batches.isEmpty() || batches.getFirst().offsets().first() >= start) return batches;
        var rest = new ArrayList<StateBatch>(batches.size());
        for (var batch : batches) {
            long end = batch.offsets().end();
            if (end <= start) continue;
            long first = Math.max(start, batch.offsets().first());
            rest.add(batch.at(first, end));
        }
        return List.copyOf(rest);
    }

    /// Without the batches whose records are all `finished`. Batches with only finished records between them are
    /// joined.
    static List<StateBatch> without(OffsetSet finished, List<StateBatch> batches) {
        if (finished.isEmpty()) return batches;
        var rest = new ArrayList<StateBatch>(batches.size());
        for (var batch : batches) {
            var offsets = batch.offsets();
            if (finished.nextAbsent(offsets.first()) >= offsets.end()) continue;
            boolean continuesLast = !rest.isEmpty()
                    && rest.getLast().hasSameState(batch)
                    && finished.nextAbsent(rest.getLast().offsets().end()) >= offsets.first();
            rest.add(continuesLast ? batch.at(rest.removeLast().offsets().first(), offsets.end()) : batch);
        }
        return List.copyOf(rest);
    }

    /// Resolves overlaps by merging halves, so that the time is almost linear for any input.
    private static List<StateBatch> sorted(List<StateBatch> batches) {
        if (isSorted(batches)) return batches;
        int middle = batches.size() / 2;
        return overlay(sorted(batches.subList(0, middle)), sorted(batches.subList(middle, batches.size())));
    }

    private static boolean isSorted(List<StateBatch> batches) {
        for (int i = 1; i < batches.size(); i++) {
            if (batches.get(i).offsets().first() < batches.get(i - 1).offsets().end()) return false;
        }
        return true;
    }

    /// Both lists are in order and without overlap. Goes from one boundary of any batch to the next one.
    private static List<StateBatch> overlay(List<StateBatch> older, List<StateBatch> newer) {
        var result = new ArrayList<StateBatch>(older.size() + newer.size());
        int i = 0;
        int j = 0;
        long position = 0;
        while (i < older.size() || j < newer.size()) {
            var old = i < older.size() ? older.get(i) : null;
            var change = j < newer.size() ? newer.get(j) : null;
            if (old != null && old.offsets().end() <= position) {
                i++;
            } else if (change != null && change.offsets().end() <= position) {
                j++;
            } else {
                long next = Math.min(boundaryAfter(position, old), boundaryAfter(position, change));
                var chosen = choose(position, old, change);
                if (chosen != null) add(result, new OffsetRange(position, next), chosen);
                position = next;
            }
        }
        return List.copyOf(result);
    }

    /// @param batch ends after `position`
    private static long boundaryAfter(long position, @Nullable StateBatch batch) {
        if (batch == null) return Long.MAX_VALUE;
        var offsets = batch.offsets();
        return offsets.first() > position ? offsets.first() : offsets.end();
    }

    /// The batch whose state the record at `position` has; null if there is none.
    private static @Nullable StateBatch choose(long position, @Nullable StateBatch older, @Nullable StateBatch newer) {
        var current = older != null && older.offsets().contains(position) ? older : null;
        var changed = newer != null && newer.offsets().contains(position) ? newer : null;
        if (current == null) return changed;
        return changed == null || current.state().isFinal() ? current : changed;
    }

    /// Adds a part of `batch`, or extends the last batch if it ends there and has the same state.
    private static void add(List<StateBatch> result, OffsetRange offsets, StateBatch batch) {
        var last = result.isEmpty() ? null : result.getLast();
        boolean continuesLast = last != null && last.offsets().end() == offsets.first() && last.hasSameState(batch);
        long first = continuesLast ? result.removeLast().offsets().first() : offsets.first();
        result.add(batch.at(first, offsets.end()));
    }
}
