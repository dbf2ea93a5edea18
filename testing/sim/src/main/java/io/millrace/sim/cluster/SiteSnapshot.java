package io.millrace.sim.cluster;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.sim.SimDisk;
import io.millrace.sim.host.SimRaft;
import io.millrace.sim.host.SimVoterStorage;
import java.util.List;

/// The disks and Raft logs of all nodes of a site, with which another site can begin.
///
/// @param image the metadata in the logs
/// @param disks from node 1 on; further nodes begin empty. Likewise `voters`
public record SiteSnapshot(
        ClusterImage image, List<SimDisk> disks, SimRaft.Snapshot log, List<SimVoterStorage> voters) {

    public static SiteSnapshot of(Site site) {
        return new SiteSnapshot(
                site.image(),
                site.nodes().stream().map(node -> node.host().disk().snapshot()).toList(),
                site.simulation().raft().snapshot(),
                site.nodes().stream().map(node -> node.voterStorage().copy()).toList());
    }

    /// What a restore or a recovery prepares: a new log on node 1.
    public static SiteSnapshot withNewLog(ClusterImage image, List<SimDisk> disks) {
        return new SiteSnapshot(image, disks, SimRaft.Snapshot.of(image), List.of(SimVoterStorage.ofNewLog()));
    }

    /// Before any node of the site starts.
    public void copyTo(Site site) {
        site.simulation().setClusterId(image.clusterId());
        site.simulation().raft().restore(log);
        for (int i = 0; i < disks.size(); i++)
            site.host(i + 1)
                    .restoreDisk(List.of(ClusterNode.DATA_DIR), disks.get(i).snapshot());
        for (int i = 0; i < voters.size(); i++)
            site.nodes().get(i).setVoterStorage(voters.get(i).copy());
    }
}
