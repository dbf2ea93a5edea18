package io.millrace.tiering.lead;

import io.millrace.log.EpochHistory;
import io.millrace.model.OffsetRange;
import io.millrace.model.Task;
import io.millrace.replica.Partition;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.read.StoredObjects;
import io.millrace.tiering.restore.IntactLogSearch;
import io.millrace.tiering.restore.RestoredLog;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import java.util.ArrayList;
import java.util.List;

/// A new manifest for a partition whose objects are missing. It begins with what the store still has, and continues
/// with a new upload from the leader's disk. Consumers skip the offsets that neither has, as after a compaction.
final class Repair {

    private final Leadership leadership;
    private final long localStart;
    private final List<RemoteObject> objects = new ArrayList<>();
    private List<EpochHistory.Entry> epochs = List.of();
    private long endOffset;
    private long lostOffsets;

    private Repair(Leadership leadership, Partition partition) {
        this.leadership = leadership;
        this.localStart = Math.min(
                partition.tiers().localStartOffset(), leadership.remote().endOffset());
        this.endOffset = leadership.remote().startOffset();
    }

    /// Changes nothing.
    static Task<Repair> plan(StoreAccess access, Leadership leadership) {
        var open = leadership.partition();
        if (open.isEmpty() || leadership.isOver()) return ManifestChange.interrupted();
        var repair = new Repair(leadership, open.get());
        var stored = new StoredObjects(access, leadership.id());
        var found = IntactLogSearch.run(stored, access.image(), true).then(RestoredLog::contents);
        return found.then(contents -> {
            contents.ifPresent(best -> repair.epochs = best.manifest().epochs());
            var candidates = contents.map(StoredObjects.Contents::objects).orElse(List.of());
            return stored.list()
                    .then(listed -> stored.missing(candidates, listed))
                    .map(missing -> repair.keep(candidates.stream()
                            .filter(object -> !object.isGap() && !missing.contains(object.id()))
                            .toList()));
        });
    }

    private Repair keep(List<RemoteObject> intact) {
        for (var object : intact) {
            var offsets = object.offsets();
            // beyond the end of this log, an object may have the records of another history
            if (offsets.first() > Math.max(endOffset, localStart)
                    || offsets.end() > leadership.remote().endOffset()) break;
            skipTo(offsets.first());
            objects.add(object);
            endOffset = offsets.end();
        }
        skipTo(localStart);
        return this;
    }

    private void skipTo(long offset) {
        if (offset <= endOffset) return;
        objects.add(RemoteObject.gap(leadership.ids().next(), new OffsetRange(endOffset, offset)));
        lostOffsets += offset - endOffset;
        endOffset = offset;
    }

    /// The objects before the new upload.
    List<RemoteObject> objects() {
        return objects;
    }

    List<EpochHistory.Entry> epochs() {
        return epochs;
    }

    /// Where the new upload begins.
    long endOffset() {
        return endOffset;
    }

    long lostOffsets() {
        return lostOffsets;
    }
}
