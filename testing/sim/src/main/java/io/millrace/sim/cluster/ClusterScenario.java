package io.millrace.sim.cluster;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/// What a simulated cluster does besides its clients and faults. A seed means another run in each scenario.
public enum ClusterScenario {

    /// The replicas of a partition stay on the same nodes.
    FIXED,

    /// Partitions move between five nodes.
    REASSIGNMENTS,

    /// The cluster starts with one node. Others join while clients use it, and the cluster balances itself. A node
    /// that is down for a few seconds counts as lost.
    GROWTH,

    /// Five nodes balance themselves, while some are cordoned, drained, replaced and removed. Three or more
    /// remain.
    REMOVALS,

    /// Share groups process the records of a topic. In some runs, partitions move between nodes.
    SHARES,

    /// Each node has two disks. The second one fails, or is replaced by an empty one or by an earlier one.
    DISKS,

    /// Clients also write records that are delivered later. The wall clocks of the nodes agree.
    DELAYS,

    /// Naive workers process a queue with order by key, priorities, backoff, delays, times to live, a view, dead
    /// letters and deletion after consuming, switched on together by the seed. In some runs, partitions move
    /// between nodes. The wall clocks of the nodes agree.
    QUEUES,

    /// Tombstones, transaction markers, producers, transactional ids, offsets and tokens expire within seconds. The
    /// seed chooses one of [#FIXED], [#REASSIGNMENTS], [#REMOVALS] and [#DISKS] for the nodes.
    EXPIRY,

    /// All topics are tiered to an object store that fails and lies. The seed chooses what the clients do, and one
    /// of [#FIXED], [#REASSIGNMENTS] and [#DISKS] for the nodes.
    TIERING,
    /// A link copies the topics of one cluster to another, and an operator moves them back and forth.
    LINKS,

    /// A streams group processes the records, with standby and warm-up tasks.
    STREAMS,

    /// Clusters come back from their object store after disasters, with stale disks and incomplete copies of it.
    RESTORES,
    /// Of five nodes, one or two are only controllers, and two are only brokers.
    ROLES,

    /// Thirty nodes balance themselves. Most are no voters, and the quorum computes on other threads than its loop.
    LARGE,

    /// One node has a lasting fault of its disk or its links, and writes must go on. There are no other faults.
    SICKNESS,

    /// The disks of one node, of the voters or of all nodes go back to snapshots while clients run, with their Raft
    /// logs. One to four nodes, some with an object store or a link.
    ROLLBACKS,

    /// A topic grows in key order several times, while groups and an ordered queue read it.
    SPLITS,

    /// Readers of all habits read a topic that is special in some way, and a plain topic.
    READERS,

    /// Two to nine nodes join uneven racks in any order. Nodes and racks are lost, come back or are replaced, and
    /// the cluster must survive what it says it survives.
    ZONES;

    /// The name on the command line.
    public String option() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// @throws IllegalArgumentException when there is no scenario of this name
    public static ClusterScenario ofOption(String option) {
        for (var scenario : values()) if (scenario.option().equals(option)) return scenario;
        throw new IllegalArgumentException("--scenario %s is not one of %s"
                .formatted(
                        option,
                        Arrays.stream(values()).map(ClusterScenario::option).collect(Collectors.joining(", "))));
    }
}
