package io.millrace.client.cluster;

import io.millrace.model.LogDirStatus;
import java.util.List;
import java.util.Locale;

/// The state of a node, as `node list`, the REST API and the console show it.
public enum NodeState {
    UP,
    /// Up, but leads no partitions: `node drain` has moved their leadership to other nodes.
    DRAINED,
    /// Up, but its disk is full: it takes no records, and leads only what no other node can lead.
    FULL,
    /// Up, but its disk does not respond, or did not until recently.
    STALLED,
    /// The other nodes find it slow, unreachable or its clock wrong, and work around it. It may not respond to
    /// clients.
    DEMOTED,
    /// Not fenced by the controller, but does not respond to whoever asks.
    SILENT,
    /// Fenced by the controller: it has stopped, the controller cannot reach it, or its disk has failed.
    FENCED;

    /// Whether it is known to take part in the cluster.
    public boolean isRunning() {
        return this != SILENT && this != FENCED;
    }

    /// For example `drained`.
    public String format() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The state of a node that is not fenced, and responds. If a disk has failed, the node works on with its
    /// other disks.
    ///
    /// @param leadershipAllowed the value of the setting that `node drain` changes; empty if that is not known
    public static NodeState ofRunning(List<LogDirStatus> disks, String leadershipAllowed) {
        if (hasDisk(disks, LogDirStatus.State.STALLED)) return STALLED;
        if (hasDisk(disks, LogDirStatus.State.FULL)) return FULL;
        return leadershipAllowed.equals("false") ? DRAINED : UP;
    }

    private static boolean hasDisk(List<LogDirStatus> disks, LogDirStatus.State state) {
        return disks.stream().anyMatch(disk -> disk.state() == state);
    }
}
