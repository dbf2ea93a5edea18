package io.millrace.tiering.restore;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Task;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.BackupKey;
import io.millrace.tiering.backup.StoredBackups;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the newest backup of the history that has uploaded unadopted records. Their manifests say nothing of start
/// offsets, delayed records and schemas. Changes nothing. Belongs to one event loop.
final class OriginSearch {

    private final StoreAccess access;
    private final StoredBackups stored;
    private final List<RemoteLogSet> unadopted;
    private @Nullable Backup origin;

    OriginSearch(StoreAccess access, StoredBackups stored, List<RemoteLogSet> unadopted) {
        this.access = access;
        this.stored = stored;
        this.unadopted = unadopted;
    }

    /// @return `source` with the unadopted logs, and with their origin if a backup of it is left
    Task<TopicSource> run(TopicSource source) {
        var searched = stored.allContents()
                .then(contents -> Task.forEach(
                        contents.until(Long.MAX_VALUE).stream()
                                .filter(this::mayBeOfOtherHistory)
                                .toList(),
                        () -> origin == null,
                        this::read));
        return searched.map(_ -> origin == null ? source.after(List.copyOf(unadopted)) : combine(source, origin));
    }

    private boolean mayBeOfOtherHistory(BackupKey key) {
        return access.holds().isBehind()
                || !key.clusterId().equals(access.image().clusterId());
    }

    private Task<?> read(BackupKey key) {
        return stored.readNewest(List.of(key)).onSuccess(search -> {
            var backup = search.backup();
            if (backup != null && unadopted.stream().anyMatch(found -> isOf(backup.image(), found))) origin = backup;
        });
    }

    /// Whether a log was uploaded by the leader in an image, or by the last leader that has uploaded there.
    private static boolean isOf(ClusterImage image, RemoteLogSet found) {
        int epoch =
                Objects.requireNonNull(found.log().objects()).manifest().id().leaderEpoch();
        var named = image.remoteLogs().of(found.partition()).objects();
        return (named != null && named.manifest().id().leaderEpoch() == epoch)
                || image.partition(found.partition())
                        .filter(state -> state.leaderEpoch() == epoch)
                        .isPresent();
    }

    private TopicSource combine(TopicSource source, Backup backup) {
        var image = backup.image();
        var trimmed = new ArrayList<MetadataRecord>();
        for (var found : unadopted) {
            if (!isOf(image, found)) continue;
            var log = found.log();
            long start = Math.clamp(
                    image.remoteLogs().of(found.partition()).startOffset(), log.startOffset(), log.endOffset());
            trimmed.add(new RemoteLogSet(found.partition(), new RemoteLog(log.version(), start, log.objects())));
        }
        return source.after(List.copyOf(unadopted))
                .after(trimmed)
                .withOrigin(backup.withImage(image.after(trimmed, image.index())));
    }
}
