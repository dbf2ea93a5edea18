package io.millrace.tiering.restore;

import io.millrace.metadata.image.ObjectId;
import io.millrace.model.OffsetRange;
import io.millrace.tiering.format.RemoteObject;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Collects objects that do not overlap, in any order, for one manifest.
final class ObjectSequence {

    private final int epoch;
    private final SortedMap<Long, RemoteObject> byFirstOffset = new TreeMap<>();

    /// @param epoch for the ids of gaps
    ObjectSequence(int epoch) {
        this.epoch = epoch;
    }

    void add(RemoteObject object) {
        byFirstOffset.put(object.offsets().first(), object);
    }

    /// Takes `earlier` in place of an object of the same offsets, from which records have been erased. An object is
    /// erased while it is the first of its manifest.
    void replaceErased(RemoteObject earlier) {
        var present = byFirstOffset.get(earlier.offsets().first());
        if (present != null
                && present.offsets().equals(earlier.offsets())
                && present.recordBytes() < earlier.recordBytes()) add(earlier);
    }

    boolean isEmpty() {
        return byFirstOffset.isEmpty();
    }

    /// The objects in order, with gaps for the other offsets from the first object to `end`.
    List<RemoteObject> upTo(long end) {
        var objects = new ArrayList<RemoteObject>();
        for (var object : byFirstOffset.values()) {
            addGap(objects, object.offsets().first());
            objects.add(object);
        }
        addGap(objects, end);
        return objects;
    }

    private void addGap(List<RemoteObject> objects, long end) {
        long first = objects.isEmpty() ? end : objects.getLast().offsets().end();
        if (first < end) objects.add(RemoteObject.gap(new ObjectId(epoch, first), new OffsetRange(first, end)));
    }
}
