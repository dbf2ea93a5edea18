package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.StoreClock;

/// Decides whether this node takes the backups. The active broker with the lowest id does. While no backups appear,
/// the other active brokers step in, a tick apart in the order of their ids; each stops when it sees a backup of
/// another node. Belongs to one event loop.
final class BackupDuty {

    private final int nodeId;
    private long ticksWithoutOtherBackup;
    private long ownBackupWallMs;

    BackupDuty(int nodeId) {
        this.nodeId = nodeId;
    }

    boolean isOnDuty(ClusterImage image) {
        int rank = rank(image);
        return rank == 0 || (rank > 0 && ticksWithoutOtherBackup > rank + 1);
    }

    /// This node's place among the active brokers; -1 if it must take no backups. A backup during a restore would
    /// lack the offsets and schemas that are not back yet.
    private int rank(ClusterImage image) {
        if (!image.level().includes(ClusterLevel.OBJECT_STORAGE)
                || image.remoteLogs().isRestoring()) return -1;
        return image.brokers().stream()
                .filter(Node::isActive)
                .map(Node::id)
                .sorted()
                .toList()
                .indexOf(nodeId);
    }

    void onTick() {
        ticksWithoutOtherBackup++;
    }

    /// This node has completed a backup, which is not in the image yet.
    void onOwnBackup(StoreClock clock) {
        if (clock.backupWallMs() != 0) ownBackupWallMs = clock.backupWallMs();
    }

    /// The image has changed.
    void onClock(StoreClock before, StoreClock after) {
        if (after.backupWallMs() != before.backupWallMs() && after.backupWallMs() != ownBackupWallMs)
            ticksWithoutOtherBackup = 0;
    }
}
