package io.millrace.tiering.restore;

import io.millrace.config.ConfigKey;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.Failure;
import io.millrace.model.Task;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.backup.GroupOffsets;
import io.millrace.tiering.backup.RunningGroups;
import io.millrace.tiering.backup.StoredBackups;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Gives a topic the records back that purges and retention have deleted since some time. Changes nothing in the
/// store. Belongs to one event loop.
final class DeletedRecords {

    private final StoreAccess access;
    private final long sinceMs;
    private final RestoreWarnings warnings;

    /// Where the partitions that get records back had begun before, by their index.
    private final Map<Integer, Long> formerStarts = new LinkedHashMap<>();

    DeletedRecords(StoreAccess access, long sinceMs, RestoreWarnings warnings) {
        this.access = access;
        this.sinceMs = sinceMs;
        this.warnings = warnings;
    }

    /// Extends the logs of `part`. Fails if nothing comes back.
    ///
    /// @return the part with a retention that keeps the records
    Task<TopicPart> addTo(TopicPart part) {
        var expiring = new LinkedHashMap<ConfigKey<?>, Long>();
        var extended = new ArrayList<RestoredLog>();
        boolean isCompacted =
                part.source().values().get(TopicSettings.CLEANUP_POLICY).contains("compact");
        warnOfEarlierRestore(part.topic());
        return sourceAt(sinceMs, part.topic())
                .then(earlier -> Task.forEachConcurrently(part.logs(), Reconciliation.LOGS_AT_A_TIME, log -> {
                            var before = log.remote();
                            long start = earlier.map(source -> source.backup()
                                            .image()
                                            .remoteLogs()
                                            .of(log.stored().partition())
                                            .startOffset())
                                    .orElse(0L);
                            return new EarlierObjects(log, start, isCompacted)
                                    .run(access.image().clusterId())
                                    .onSuccess(objects -> {
                                        warnOfGap(log, start, log.remote().startOffset());
                                        for (var object : objects) {
                                            if (object.isGap())
                                                warnOfGap(
                                                        log,
                                                        object.offsets().first(),
                                                        object.offsets().end());
                                            else
                                                expiring.merge(
                                                        TopicSettings.RETENTION,
                                                        access.time().nowMs()
                                                                - object.times().lastAppendMs(),
                                                        Math::min);
                                        }
                                        if (objects.isEmpty()) return;
                                        extended.add(log);
                                        formerStarts.put(
                                                log.stored().partition().index(), before.startOffset());
                                        expiring.merge(TopicSettings.RETENTION_BYTES, before.bytes(), Math::max);
                                    });
                        })
                        .require(
                                _ -> !extended.isEmpty()
                                        || !purges(part.topic()).isEmpty(),
                                Failure.Kind.NOT_FOUND,
                                "the store has no records that were deleted from %s since %s"
                                        .formatted(part.topic().name(), Instant.ofEpochMilli(sinceMs)))
                        .map(_ -> withRetention(part, earlier, expiring)));
    }

    /// A restored topic has objects of its own.
    private void warnOfEarlierRestore(Topic topic) {
        UndoImage.lastDeletion(access.image(), topic.name())
                .filter(earlier -> earlier.saved().wallMs() >= sinceMs
                        && !earlier.topic().equals(topic.id())
                        && ReservedTopics.isRestored(topic.id()))
                .ifPresent(earlier -> warnings.add(
                        "the topic has been restored since then. For records that were deleted before that, restore %s with --deleted-since and --as"
                                .formatted(ObjectKeys.folder(earlier.topic()))));
    }

    private void warnOfGap(RestoredLog log, long first, long end) {
        if (first < end)
            warnings.add(
                    log,
                    "the offsets %d to %d do not come back: they were not uploaded, or have left the history"
                            .formatted(first, end - 1));
    }

    /// @param expiring for each setting, the value up to which it would delete all the records again
    private TopicPart withRetention(TopicPart part, Optional<TopicSource> earlier, Map<ConfigKey<?>, Long> expiring) {
        var changes = new ArrayList<MetadataRecord>();
        expiring.forEach((key, limit) -> {
            long value = valueOf(key, part.source());
            if (value < 0 || value > limit + marginOf(key)) return;
            long longer = earlier.map(source -> valueOf(key, source))
                    .filter(old -> old > limit + marginOf(key))
                    .orElse(-1L);
            changes.add(new MetadataRecord.ConfigSet(
                    ConfigResource.topic(part.topic().name()), key.name(), Long.toString(longer)));
            warnings.add("%s is set from %d to %d, so that the records stay. Correct it in your cluster file too"
                    .formatted(key.name(), value, longer));
        });
        return new TopicPart(part.source().after(changes), part.plan(), part.groups());
    }

    private static long valueOf(ConfigKey<?> key, TopicSource source) {
        return key.equals(TopicSettings.RETENTION)
                ? source.values().get(TopicSettings.RETENTION).toMillis()
                : source.values().get(TopicSettings.RETENTION_BYTES);
    }

    /// The times of objects are late by up to two ticks.
    private long marginOf(ConfigKey<?> key) {
        return key.equals(TopicSettings.RETENTION) ? 2 * access.config().tick().toMillis() : 0;
    }

    /// Names the consumer groups that have gone past restored records. They stay where they are: they may have
    /// processed the records without a commit, and would repeat all that they have read since.
    ///
    /// @return the part without a `retention.consumers` that would delete the records for these groups
    Task<TopicPart> checkGroups(TopicPart part, RunningGroups groups) {
        var names = part.readers().stream()
                .filter(group -> !group.isShareGroup())
                .map(GroupOffsets::group)
                .toList();
        var consumers = part.source().values().get(TopicSettings.RETENTION_CONSUMERS);
        var switchedOff = new MetadataRecord.ConfigSet(
                ConfigResource.topic(part.topic().name()), TopicSettings.RETENTION_CONSUMERS.name(), "");
        var logs = part.logs();
        var changes = new ArrayList<MetadataRecord>();
        if (!names.isEmpty()) warnings.add("consumer groups keep their offsets: " + String.join(", ", names));
        return Task.forEach(
                        names,
                        group -> groups.findSkipped(group)
                                .onSuccess(skipped -> skipped.forEach((id, ranges) -> {
                                    if (!part.image()
                                            .sourceId(id.topicId())
                                            .equals(part.topic().id())) return;
                                    var log = logs.get(id.index());
                                    long start = log.remote().startOffset();
                                    var first = ranges.stream()
                                            .filter(range -> range.end() > start)
                                            .findFirst();
                                    if (first.isEmpty()) return;
                                    long offset = Math.max(start, first.get().first());
                                    var topic = part.image()
                                            .readableTopic(id.topicId())
                                            .orElseThrow();
                                    var command = GroupDoubts.command(group, topic.name(), id.index(), offset);
                                    warnings.add(
                                            log,
                                            "group %s may have skipped records from offset %d on. To read them, stop its members and type: %s"
                                                    .formatted(group, offset, command));
                                    if (!consumers.contains(group) && !consumers.contains(TopicSettings.ALL_CONSUMERS))
                                        return;
                                    warnings.add("retention.consumers=%s is switched off. Set it again after that"
                                            .formatted(String.join(",", consumers)));
                                    changes.add(switchedOff);
                                })))
                .map(_ -> {
                    if (changes.isEmpty() && areAllConsumed(part, consumers)) {
                        warnings.add(
                                "retention.consumers=%s is switched off, so that the records stay. Correct it in your cluster file too"
                                        .formatted(String.join(",", consumers)));
                        changes.add(switchedOff);
                    }
                    return new TopicPart(part.source().after(changes), part.plan(), part.groups());
                });
    }

    /// Whether `retention.consumers` would at once delete all the records again. A queue gets its jobs back.
    private boolean areAllConsumed(TopicPart part, List<String> consumers) {
        var awaited = part.readers().stream()
                .filter(group -> consumers.contains(group.group()) || consumers.contains(TopicSettings.ALL_CONSUMERS))
                .toList();
        return !formerStarts.isEmpty()
                && !awaited.isEmpty()
                && awaited.stream().noneMatch(GroupOffsets::isShareGroup)
                && awaited.stream()
                        .flatMap(group -> group.offsets().stream())
                        .allMatch(entry -> entry.offset()
                                >= formerStarts.getOrDefault(entry.partition().index(), 0L));
    }

    /// The topic before each purge of its delayed records.
    Task<List<TopicPart>> beforePurges(Topic topic) {
        var parts = new ArrayList<TopicPart>();
        return Task.forEach(
                        purges(topic),
                        purge -> sourceAt(purge.backupWallMs(), topic).then(found -> {
                            var source = found.filter(each -> each.backup().wallMs() == purge.backupWallMs());
                            if (source.isEmpty())
                                warnings.add("no backup has the delayed records that were purged at "
                                        + Instant.ofEpochMilli(purge.wallMs()));
                            return source.isEmpty()
                                    ? Task.done()
                                    : source.get().plan(access).map(parts::add);
                        }))
                .map(_ -> parts);
    }

    private List<Deletion.Saved> purges(Topic topic) {
        return access.image().remoteLogs().undo().deletions().stream()
                .filter(deletion -> deletion.kind() == Deletion.Kind.DELAYED_RECORDS
                        && deletion.topic().equals(topic.id()))
                .map(Deletion::saved)
                .filter(saved -> saved.wallMs() >= sinceMs)
                .toList();
    }

    /// The topic in the last backup until a time.
    private Task<Optional<TopicSource>> sourceAt(long wallMs, Topic topic) {
        var stored = new StoredBackups(access.store(), access.loop(), access::onFileThread);
        return stored.allContents()
                .<StoredBackups.Search>then(contents -> stored.readNewest(contents.until(wallMs)))
                .map(search -> Optional.ofNullable(search.backup())
                        .flatMap(backup ->
                                backup.image().topic(topic.id()).map(found -> new TopicSource(backup, found, null))));
    }
}
