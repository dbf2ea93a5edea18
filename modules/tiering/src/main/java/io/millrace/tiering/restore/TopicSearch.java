package io.millrace.tiering.restore;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageQuery;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.BackupKey;
import io.millrace.tiering.backup.RecentHistory;
import io.millrace.tiering.backup.StoredBackups;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.read.StoredObjects;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Finds the [TopicSource] that an operator asks for. Changes nothing. Belongs to one event loop.
final class TopicSearch {

    private static final int PARTITIONS_AT_A_TIME = 4;
    private static final Pattern PARTITION_FOLDER = Pattern.compile(".*/(0|[1-9][0-9]{0,3})/");

    /// For a partition that no metadata knows. Its replicas mean nothing.
    private static final PartitionState UNKNOWN_STATE = PartitionState.ofReplicas(List.of(0));

    private final StoreAccess access;
    private final StoredBackups stored;
    private final StorageQuery.RestoreTopic request;
    private final Consumer<String> warnings;
    private List<BackupKey> allBackups = List.of();
    private @Nullable TopicSource found;

    /// What is taken if no backup has the topic of the wanted folder.
    private @Nullable TopicSource nameless;

    TopicSearch(StoreAccess access, StorageQuery.RestoreTopic request, Consumer<String> warnings) {
        this.access = access;
        this.stored = new StoredBackups(access.store(), access.loop(), access::onFileThread);
        this.request = request;
        this.warnings = warnings;
    }

    /// Empty if the store has no such topic, or with `isUnadopted`, no such records.
    Task<Optional<TopicSource>> run() {
        var searched = stored.allContents().then(contents -> {
            allBackups = contents.until(Long.MAX_VALUE);
            var candidates = contents.until(Objects.requireNonNullElse(request.atMs(), Long.MAX_VALUE));
            return Task.forEach(candidates, () -> found == null, this::read);
        });
        return searched.then(_ -> readBackupOfDeletion()).then(_ -> {
            var source = found == null ? nameless : found;
            if (source == null) return Task.of(Optional.<TopicSource>empty());
            return isErased(source).then(isErased -> {
                if (isErased) return Task.of(Optional.<TopicSource>empty());
                var atMs = request.atMs();
                return atMs != null
                        ? atTime(source, atMs)
                        : withLaterPartitions(source).then(this::withLaterUploads);
            });
        });
    }

    /// Backups still name the objects of a topic that was erased.
    private Task<Boolean> isErased(TopicSource source) {
        var id = source.topic().id();
        boolean hadRecords = source.backup().image().remoteLogs().ofTopic(id).values().stream()
                .anyMatch(RemoteLog::hasRecords);
        if (!hadRecords || !access.image().wasDeleted(id)) return Task.of(false);
        return access.store()
                .list(ObjectKeys.prefix(id), "", access.loop())
                .map(page -> page.entries().isEmpty());
    }

    /// A later backup may still have the topic, but no longer the offsets of its groups.
    private Task<?> readBackupOfDeletion() {
        var newest = found;
        if (newest == null || !request.wantsLastState()) return Task.done();
        long wallMs = UndoImage.lastDeletion(access.image(), newest.topic().id())
                .map(deletion -> deletion.saved().backupWallMs())
                .orElse(0L);
        var keys = allBackups.stream()
                .filter(key ->
                        key.wallMs() == wallMs && wallMs != newest.backup().wallMs())
                .toList();
        return Task.forEach(keys, this::read);
    }

    /// Only records follow between two backups. With delays not even these do: they may wait in the backup too.
    private Task<Optional<TopicSource>> atTime(TopicSource source, long atMs) {
        var backup = source.backup();
        boolean hasDelays = source.hasDelays();
        if (atMs > backup.wallMs())
            allBackups.stream()
                    .mapToLong(BackupKey::wallMs)
                    .filter(wallMs -> wallMs > atMs)
                    .min()
                    .ifPresent(nextMs ->
                            warnings.accept("%s from after the backup of %s may be missing. The next backup is of %s"
                                    .formatted(
                                            hasDelays
                                                    ? "records and deletions"
                                                    : "delayed records, transactions, deletions and the records that followed them",
                                            Instant.ofEpochMilli(backup.wallMs()),
                                            Instant.ofEpochMilli(nextMs))));
        return hasDelays ? Task.of(Optional.of(source)) : withLaterUploads(source);
    }

    private Task<?> read(BackupKey key) {
        return stored.readNewest(List.of(key)).onSuccess(search -> {
            var backup = search.backup();
            if (backup == null) warnings.accept("the backup %s cannot be read, and was passed over".formatted(key));
            // the cuts of a backup say nothing about the records of another history
            else
                found = sourceIn(request.isUnadopted() ? backup.withRecent(RecentHistory.EMPTY) : backup)
                        .orElse(found);
        });
    }

    private Optional<TopicSource> sourceIn(Backup backup) {
        var image = backup.image();
        var folder = ObjectKeys.topicOf(request.topic() + "/");
        if (folder.isPresent() && request.isUnadopted() && nameless == null) nameless = unnamed(backup, folder.get());
        return folder.flatMap(image::topic)
                .or(() -> image.topic(request.topic()))
                .filter(topic -> !ReservedTopics.contains(image, topic.id()))
                .map(topic -> new TopicSource(backup, topic, null));
    }

    /// Nothing but its objects is known of such a topic, so it keeps all its records.
    private TopicSource unnamed(Backup backup, Uuid id) {
        var name = access.image().topic(id).map(Topic::name).orElse(request.topic());
        var resource = ConfigResource.topic(name);
        var image = ClusterImage.EMPTY.after(
                List.of(
                        new MetadataRecord.ClusterCreated(backup.image().clusterId()),
                        new MetadataRecord.StoreClockSet(
                                backup.image().remoteLogs().clock()),
                        new MetadataRecord.TopicCreated(id, name),
                        new MetadataRecord.PartitionCreated(id, 0, UNKNOWN_STATE),
                        new MetadataRecord.ConfigSet(resource, TopicSettings.RETENTION.name(), "-1"),
                        new MetadataRecord.ConfigSet(resource, TopicSettings.RETENTION_BYTES.name(), "-1"),
                        new MetadataRecord.ConfigSet(resource, TopicSettings.CLEANUP_POLICY.name(), "delete")),
                0);
        return new TopicSource(backup.withImage(image), image.topic(id).orElseThrow(), null);
    }

    private Task<TopicSource> withLaterPartitions(TopicSource source) {
        var id = source.topic().id();
        return access.store()
                .listAllFolders(ObjectKeys.prefix(id), access.loop())
                .map(folders -> {
                    int last = folders.stream()
                            .map(folder -> PARTITION_FOLDER.matcher(folder.key()))
                            .filter(Matcher::matches)
                            .mapToInt(match -> Integer.parseInt(match.group(1)))
                            .max()
                            .orElse(0);
                    return source.after(
                            IntStream.rangeClosed(source.topic().partitions().size(), last)
                                    .<MetadataRecord>mapToObj(
                                            index -> new MetadataRecord.PartitionCreated(id, index, UNKNOWN_STATE))
                                    .toList());
                });
    }

    /// The time of an object is late by up to a tick, and that of a backup early by as much. In between, the
    /// timestamps of the records decide, if they are close to the requested time.
    private boolean isInTime(RemoteObject object, Backup backup) {
        var atMs = request.atMs();
        if (atMs == null) return true;
        long doubtMs = 2 * backup.intervalMs();
        long lateMs = object.times().lastAppendMs() - untilMs(backup, atMs);
        long newestMs =
                object.chunks().stream().mapToLong(Chunk::maxTimestampMs).max().orElse(0);
        return lateMs < 0 || (lateMs < doubtMs && newestMs < atMs && newestMs > atMs - doubtMs);
    }

    /// The requested time on the clock of the store, or earlier. That clock may stand still, so the time is counted
    /// back from later backups, if there are any.
    private long untilMs(Backup backup, long atMs) {
        return allBackups.stream()
                .filter(key -> key.clusterId().equals(backup.image().clusterId()) && key.wallMs() >= atMs)
                .mapToLong(key -> key.clockMs() - (key.wallMs() - atMs))
                .max()
                .orElse(backup.image().remoteLogs().clock().nowMs() + (atMs - backup.wallMs()));
    }

    private Task<Optional<TopicSource>> withLaterUploads(TopicSource source) {
        var records = new ArrayList<MetadataRecord.RemoteLogSet>();
        var searched = Task.forEachConcurrently(source.partitions(), PARTITIONS_AT_A_TIME, partition -> {
            var objects = new StoredObjects(access, partition);
            var later = request.isUnadopted()
                    ? new LaterManifestSearch(objects, access.image()).findUnadopted()
                    : new LaterManifestSearch(objects, source.backup().image())
                            .findContinuation(object -> isInTime(object, source.backup()));
            return later.map(
                    log -> log.isPresent() && records.add(new MetadataRecord.RemoteLogSet(partition, log.get())));
        });
        return searched.then(_ -> {
            if (!request.isUnadopted()) return Task.of(Optional.of(source.after(List.copyOf(records))));
            if (records.isEmpty()) return Task.of(Optional.<TopicSource>empty());
            return new OriginSearch(access, stored, records).run(source).map(Optional::of);
        });
    }
}
