package io.millrace.tiering.restore;

import io.millrace.model.Failure;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.read.StoredObjects;
import io.millrace.tiering.write.WriteContext;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/// Copies the objects of a topic to the keys of another topic id. Objects keep their ids, so a repetition skips those
/// that are there. Belongs to one event loop.
final class TopicCopy {

    /// Each takes a scratch file of its size.
    private static final int OBJECTS_AT_A_TIME = 3;

    private final WriteContext context;
    private final BooleanSupplier isWanted;
    private final Consumer<String> warnings;
    private final Permits transfers = new Permits(OBJECTS_AT_A_TIME);
    private final SortedMap<Integer, RestoredLog> copies = new TreeMap<>();
    private long copiedBytes;
    private long totalBytes;

    /// @param isWanted the copy fails when this turns false
    TopicCopy(WriteContext context, BooleanSupplier isWanted, Consumer<String> warnings) {
        this.context = context;
        this.isWanted = isWanted;
        this.warnings = warnings;
    }

    /// @param plan for one topic
    /// @return the logs of `target`, in the order of their partitions
    Task<List<RestoredLog>> run(RestorePlan plan, Uuid target) {
        var access = context.access();
        // as after the restore of a cluster, records are as old as they were in the backup
        long shiftMs = access.time().nowMs()
                - plan.backup().image().remoteLogs().clock().nowMs();
        totalBytes = plan.logs().values().stream()
                .mapToLong(log -> log.remote().bytes())
                .sum();
        return Task.forEachConcurrently(List.copyOf(plan.logs().values()), OBJECTS_AT_A_TIME, source -> {
                    int index = source.stored().partition().index();
                    var copy = source.movedTo(new StoredObjects(access, new PartitionId(target, index)));
                    copies.put(index, copy);
                    source.warnings().forEach(warning -> warn(source, warning));
                    return copyLog(source, copy, shiftMs)
                            .then(_ -> copy.write(access.image().clusterId(), true));
                })
                .map(_ -> List.copyOf(copies.values()));
    }

    private Task<?> copyLog(RestoredLog source, RestoredLog copy, long shiftMs) {
        if (!source.remote().hasRecords()) return Task.done();
        return source.contents().then(contents -> {
            if (contents.isEmpty()) return Task.failed(Failure.Kind.NOT_FOUND, "a manifest has disappeared");
            var objects = Manifest.objectsFrom(
                    contents.get().objects(), source.remote().startOffset());
            copy.replace(
                    objects.stream().map(object -> shifted(object, shiftMs)).toList(),
                    contents.get().manifest().epochs());
            totalBytes -= source.remote().bytes() - copy.remote().bytes();
            return copy.stored()
                    .list()
                    .then(listed -> Task.forEachConcurrently(objects, OBJECTS_AT_A_TIME, object -> {
                        var key = copy.stored().key(object.id(), ObjectKeys.Kind.LOG);
                        boolean isThere = copy.isPlanned(key) || listed.getOrDefault(key, 0L) == object.sizeBytes();
                        var copied = isThere ? Task.done() : transfers.run(1, () -> copyObject(source, object, key));
                        return copied.andFinally(() -> copiedBytes += object.recordBytes());
                    }));
        });
    }

    private Task<?> copyObject(RestoredLog source, RemoteObject object, String key) {
        if (!isWanted.getAsBoolean())
            return Task.failed(Failure.Kind.REFUSED, "the new topic was deleted, or another restore continues it");
        var copy = new ObjectCopy(context, source.stored().partition());
        var offsets = object.offsets();
        return copy.run(object, key).onSuccess(isCopied -> {
            if (!isCopied)
                warn(
                        source,
                        "the offsets %d to %d are missing or corrupt; put their object at %s, or give them up with `millrace storage discard --missing`"
                                .formatted(offsets.first(), offsets.end() - 1, key));
        });
    }

    private static RemoteObject shifted(RemoteObject object, long shiftMs) {
        var times = object.times();
        return object.withTimes(new RemoteObject.Times(
                times.firstAppendMs() + shiftMs, times.lastAppendMs() + shiftMs, times.purgeMs()));
    }

    private void warn(RestoredLog source, String warning) {
        warnings.accept("partition %d: %s".formatted(source.stored().partition().index(), warning));
    }

    long copiedBytes() {
        return copiedBytes;
    }

    long totalBytes() {
        return totalBytes;
    }
}
