package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.tiering.access.ObjectKeys;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The name of a backup in the store. Backups are ordered by the age of their metadata, not by when they arrive,
/// so a PUT that takes effect late does no harm.
///
/// @param clockMs the time of the store's clock in the image
/// @param index   the index of the image
/// @param wallMs  orders backups of the same image
/// @param node    that has written it
public record BackupKey(String clusterId, long clockMs, long index, long wallMs, int node)
        implements Comparable<BackupKey> {

    private static final Pattern KEY =
            Pattern.compile(ObjectKeys.BACKUPS + "([^/]+)/([0-9]{18})-([0-9]{18})-([0-9]{1,18})-([0-9]{1,9})\\.backup");

    private static final Comparator<BackupKey> BY_IMAGE =
            Comparator.comparingLong(BackupKey::clockMs).thenComparingLong(BackupKey::index);
    private static final Comparator<BackupKey> ORDER = BY_IMAGE.thenComparingLong(BackupKey::wallMs)
            .thenComparingInt(BackupKey::node)
            .thenComparing(BackupKey::clusterId);

    static BackupKey of(ClusterImage image, long wallMs, int node) {
        return new BackupKey(
                image.clusterId(), image.remoteLogs().clock().nowMs(), image.index(), Math.max(0, wallMs), node);
    }

    /// Empty if no node writes such a key.
    public static Optional<BackupKey> parse(String key) {
        var match = KEY.matcher(key);
        if (!match.matches()) return Optional.empty();
        return Optional.of(new BackupKey(
                match.group(1),
                Long.parseLong(match.group(2)),
                Long.parseLong(match.group(3)),
                Long.parseLong(match.group(4)),
                Integer.parseInt(match.group(5))));
    }

    /// The backups from which the state of a cluster can be read, the newest first: its own, and if it has none
    /// yet, those of the clusters that it was restored from.
    public static List<BackupKey> candidates(List<BackupKey> all, String clusterId) {
        var own = all.stream().filter(key -> key.clusterId.equals(clusterId)).toList();
        return newestFirst(own.isEmpty() ? all : own);
    }

    /// The clocks and indexes of two clusters cannot be compared, so the wall time of their last backups orders them.
    public static List<BackupKey> newestFirst(List<BackupKey> keys) {
        var lastWallMs = keys.stream().collect(Collectors.toMap(BackupKey::clusterId, BackupKey::wallMs, Math::max));
        return keys.stream()
                .sorted(Comparator.<BackupKey>comparingLong(key -> lastWallMs.getOrDefault(key.clusterId, 0L))
                        .thenComparing(ORDER)
                        .reversed())
                .toList();
    }

    boolean hasNewerImageThan(BackupKey other) {
        return BY_IMAGE.compare(this, other) > 0;
    }

    @Override
    public int compareTo(BackupKey other) {
        return ORDER.compare(this, other);
    }

    /// The key of the object.
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s%s/%018d-%018d-%d-%d.backup",
                ObjectKeys.BACKUPS,
                clusterId,
                clockMs,
                index,
                wallMs,
                node);
    }
}
