package io.millrace.metadata.image;

import io.millrace.metadata.layout.UnreadableRecordException;
import java.util.List;

/// The feature level of the cluster: which metadata records the controller may write. Nodes of an older release
/// cannot read the records of a higher level, so a cluster stays at its level until somebody raises it.
///
/// The image has it as the feature [#FEATURE]. A cluster without this feature is at [#INITIAL].
///
/// Use it as in `image.level().includes(ClusterLevel.REASSIGNMENT)`. What a released level allows never grows:
/// every further change needs a new level.
public enum ClusterLevel {

    /// What release 0.1 reads.
    INITIAL(1),

    /// Partition states may have adding and removing replicas: partitions can be moved to other nodes.
    REASSIGNMENT(2),

    /// Clients can log in as users, and ACLs and quotas limit what they may do: all nodes enforce that.
    /// Nodes of releases that do not encrypt their connections are refused.
    USERS(3),

    /// Several teams share the cluster: programs can log in with delegation tokens that users create for them, and
    /// disk quotas limit what the topics of a team take on disk.
    MULTI_TENANCY(4),

    /// Nodes may have partitions in several log directories. Older releases know only the first one, and would
    /// begin the other partitions anew.
    LOG_DIRECTORIES(5),

    /// There are share groups. Older releases do not read their records, and would lose their members and their
    /// progress.
    SHARE_GROUPS(6),

    /// Topics may have views. Older releases cannot read their records.
    VIEWS(7),

    /// Records can be delayed. Older releases would deliver them at once.
    DELAYED_RECORDS(8),

    /// Nodes confirm new partitions before they acknowledge anything, see [PartitionState#isUnconfirmed]. The new
    /// partitions of older releases may have records at once, so they stay where they are.
    CONFIRMED_PARTITIONS(9),

    /// Share groups can consume views. Coordinators of older releases would delete their progress.
    SHARED_VIEWS(10),
    /// Every node can take part in the recovery of a lost quorum, and as the controller let a partition start over
    /// whose replicas are all lost. Older releases know neither request.
    RECOVERY(11),

    /// Share groups store which records are finished as a set, dead letters can be sent back to one group, and
    /// workers lease records over HTTP. Older releases would deliver finished records again, and take a batch for
    /// one group for a transaction marker.
    QUEUES(12),

    /// Partitions may have records in an object store. Older releases cannot read where they are.
    OBJECT_STORAGE(13),

    /// Topics may be mirrors of another cluster. Older releases would let clients write to them.
    LINKS(14),

    /// Leaders push records to followers that have caught up. Leaders of older releases only answer fetches.
    PUSHED_REPLICATION(15),

    /// There are streams groups. Coordinators of older releases do not read their records, and would let others
    /// overwrite the offsets of their members.
    STREAMS_GROUPS(16),

    /// A restarted node leads only after its logs were compared with other replicas, and
    /// `unclean.leader.election.enable` takes effect. Older releases cannot read such partition states.
    VERIFIED_REPLICAS(17),

    /// Backups restore transactions whole and have delayed records, and single topics can be restored. Older
    /// releases cannot read such backups.
    CONSISTENT_BACKUPS(18),

    /// Links store the offsets at which their mirrors begin, and move the whole state of share groups. Older
    /// releases cannot read such links.
    COMPLETE_CUTOVERS(19),

    /// Idle partitions go dormant, and nodes may be only controllers or only brokers. Older releases would take a
    /// dormant follower for lagging, and an empty replica without files for lost.
    LARGE_CLUSTERS(20),

    /// Nodes probe each other, and the controller demotes a sick node. Older releases know neither the probes nor
    /// a [Demotion].
    DEMOTION(21),

    /// The metadata has a [Fork] for each full outage, restore and recovery. Older releases cannot read it.
    RECORDED_HISTORY(22),

    /// Topics are saved before their deletion, and backups have the whole state of share groups. Older releases
    /// read neither those records of the metadata nor such backups.
    /// Objects have the owners of their cluster files, which older releases cannot read either.
    /// Nodes tell whether a link has listed the topics of its source.
    UNDO(23),

    /// Topics grow in key order, and may declare their partitioner. Older releases cannot read a split.
    SPLITS(24),

    /// All brokers pause the fetches of groups that wait at splits, and know `split.wait.groups`. Deletions name
    /// the groups that had offsets, which older releases would take for running groups. `retention.consumers`
    /// deletes the records that a view hides, after which older releases would make its consumers reset.
    /// All brokers obey `manifest.settings`.
    PAUSED_FETCHES(25),

    /// The controller advances the [StoreClock] only if it has the metadata that the sender has. Older releases
    /// cannot read that command. Deleted records are erased from objects that have other records, which the undo of
    /// older releases does not expect.
    CHECKED_STORE_CLOCK(26);

    /// Leaders that cannot open their log leave themselves out of the ISR. Older controllers refuse that.
    public static final ClusterLevel LEADER_HANDOVER = VIEWS;

    /// Delayed records are delivered to a partition before the last delivery is confirmed. Older releases misread
    /// the log of such deliveries.
    public static final ClusterLevel OVERLAPPING_DELIVERIES = CONFIRMED_PARTITIONS;

    /// The log of delayed records has the transactions that an administrator has aborted. Leaders of older
    /// releases would drop what the producer delays later in the same epoch.
    public static final ClusterLevel ABORTS_OF_DELAYED_RECORDS = CONFIRMED_PARTITIONS;

    /// Followers on full disks leave the ISR. Those of older releases would return to it at once.
    public static final ClusterLevel ISR_WITHOUT_FULL_DISKS = CONFIRMED_PARTITIONS;

    /// The metadata has the [Provenance] of dead-letter topics and views. Older releases cannot read its records.
    public static final ClusterLevel PROVENANCE = RECOVERY;

    /// Retention and compaction wait for the unfinished jobs of queues. Older releases would delete them.
    public static final ClusterLevel KEPT_JOBS = CHECKED_STORE_CLOCK;

    /// Requests that a node forwards for a client of the HTTP port have the groups of the user. Older releases
    /// cannot read such requests.
    public static final ClusterLevel USER_GROUPS = LARGE_CLUSTERS;

    /// The metadata has revoked console sessions, and the groups of the owners of delegation tokens. Older
    /// releases cannot read these records.
    public static final ClusterLevel STORED_LOGINS = SPLITS;

    /// The metadata says whether there is access control, and which users follow a backup. Older releases cannot
    /// read these records.
    public static final ClusterLevel RECORDED_ACCESS = CHECKED_STORE_CLOCK;
    /// The token of the cluster can be replaced, and backups encrypt secret settings with it. Older releases can
    /// read neither [TokenIds] nor a key file with two tokens.
    public static final ClusterLevel REPLACEABLE_TOKEN = CHECKED_STORE_CLOCK;

    /// Queues can be paused. Leaders of older releases would go on delivering.
    public static final ClusterLevel PAUSED_QUEUES = CHECKED_STORE_CLOCK;

    /// The name of the feature in [ClusterProperties#features()].
    public static final String FEATURE = "millrace.version";

    /// The level at which this release creates clusters, and the highest that it supports.
    public static final ClusterLevel NEWEST = CHECKED_STORE_CLOCK;

    private static final List<ClusterLevel> ALL = List.of(values());

    private final short number;

    ClusterLevel(int number) {
        this.number = (short) number;
    }

    /// The level as a number, which never changes.
    public short number() {
        return number;
    }

    /// Whether everything that `other` allows is allowed at this level.
    public boolean includes(ClusterLevel other) {
        return compareTo(other) >= 0;
    }

    /// @throws UnreadableRecordException when only a newer release supports this level
    public static ClusterLevel of(int number) {
        if (number < 1 || number > NEWEST.number())
            throw UnreadableRecordException.ofNewerRelease("the cluster has feature level " + number);
        return ALL.get(number - 1);
    }
}
