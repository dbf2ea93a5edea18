package io.millrace.coordinator.delivery;

import java.util.ArrayList;
import java.util.function.UnaryOperator;

/// The states of consecutive records, as [RecordRun]s.
///
/// What holds after every method: the runs are in order and without gaps, from [#start] to [#end]. Neighbours have
/// different states.
final class RecordRuns {

    private final ArrayList<RecordRun> runs = new ArrayList<>();
    private long start;
    private long unfinishedCount;

    RecordRuns(long start) {
        this.start = start;
    }

    /// The first offset.
    long start() {
        return start;
    }

    /// One past the last offset.
    long end() {
        return runs.isEmpty() ? start : runs.getLast().end();
    }

    /// How many records are not in a final state.
    long unfinishedCount() {
        return unfinishedCount;
    }

    /// The number of runs.
    int size() {
        return runs.size();
    }

    RecordRun get(int index) {
        return runs.get(index);
    }

    /// The index of the run that holds `offset`; [#size] if the offset is [#end] or later.
    int indexOf(long offset) {
        int low = 0;
        int high = runs.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (runs.get(middle).end() > offset) high = middle;
            else low = middle + 1;
        }
        return low;
    }

    /// Adds a run that begins at [#end].
    void append(RecordRun run) {
        if (run.first() != end()) throw new IllegalArgumentException(run + " does not begin at offset " + end());
        if (run.count() == 0) return;
        runs.add(run);
        unfinishedCount += run.unfinishedCount();
        merge(Math.max(0, runs.size() - 2), runs.size());
    }

    /// Applies `change` to the records from `first` to `end`, which must lie within the runs.
    void change(long first, long end, UnaryOperator<RecordRun> change) {
        if (first >= end) return;
        int from = split(first);
        int to = split(end);
        for (int index = from; index < to; index++) set(index, change.apply(runs.get(index)));
        merge(Math.max(0, from - 1), Math.min(runs.size(), to + 1));
    }

    /// Applies `change` to all records.
    void changeAll(UnaryOperator<RecordRun> change) {
        for (int index = 0; index < runs.size(); index++) set(index, change.apply(runs.get(index)));
        merge(0, runs.size());
    }

    private void set(int index, RecordRun run) {
        unfinishedCount += run.unfinishedCount() - runs.get(index).unfinishedCount();
        runs.set(index, run);
    }

    /// Removes the records before `offset`.
    void removeBefore(long offset) {
        if (offset <= start) return;
        int removed = offset >= end() ? runs.size() : split(offset);
        for (int index = 0; index < removed; index++)
            unfinishedCount -= runs.get(index).unfinishedCount();
        runs.subList(0, removed).clear();
        start = offset;
    }

    /// Removes final records from the start. Returns whether there were any.
    boolean removeFinal() {
        int removed = 0;
        while (removed < runs.size() && runs.get(removed).status().isFinal()) removed++;
        if (removed == 0) return false;
        start = runs.get(removed - 1).end();
        runs.subList(0, removed).clear();
        return true;
    }

    /// Makes a run begin at `offset`. Returns its index.
    private int split(long offset) {
        int index = indexOf(offset);
        if (index == runs.size() || runs.get(index).first() == offset) return index;
        var run = runs.get(index);
        runs.set(index, run.part(run.first(), offset));
        runs.add(index + 1, run.part(offset, run.end()));
        return index + 1;
    }

    /// Joins neighbours in the same state among the runs from `from` to `to`.
    private void merge(int from, int to) {
        int kept = from;
        for (int index = from + 1; index < to; index++) {
            var joined = runs.get(kept).joinedWith(runs.get(index));
            if (joined == null) runs.set(++kept, runs.get(index));
            else runs.set(kept, joined);
        }
        if (kept + 1 < to) runs.subList(kept + 1, to).clear();
    }
}
