/// # quorum: the replicated metadata log and the controller
///
/// Runs the controller of `metadata` on a Raft log. The controller decides commands. Their records are replicated
/// by a `MetadataLog`, applied to the metadata image on every node, and then the caller gets its response. The
/// implementation of the log is [io.millrace.quorum.ratis.RatisMetadataLog]; no other package depends on Apache
/// Ratis.
///
/// - **Responsible for** the metadata quorum: leadership, terms, voters, log entries, snapshots; for heartbeats
///   and fencing; for when replicas are moved to balance the cluster; and for measuring disk quotas.
/// - **Not responsible for** what the metadata means, the data of partitions, requests of clients.
/// - **Used by** `request`, `queue` and `broker`; created by `node`.
/// - **Thread** each [Quorum] belongs to one event loop, the *quorum loop*. It completes promises on the event
///   loop of the caller, and its image may be read from any thread. A log calls its reader on its own threads, one
///   call at a time.
///
/// Types by topic:
///
/// - Entry point: [Quorum], [QuorumContext], [QuorumPeers], [JoinResult], [QuorumView]
/// - Controller on this node: [LocalController], [ControllerTerm], [NodeLivenessMonitor], [NodeSessions],
///   [LoopPing], [VoterReconfiguration], [ReplicaRemovals]
/// - Sick nodes: [HealthMonitor], [HealthContext]
/// - Controller on another node: [ControllerLocator], [ControllerForwarder], [HeartbeatSender], [MetadataFetcher]
/// - Entries and snapshots: [LogEntry], [EntryId], [ImageSnapshot], [MetadataLoader], [RecentEntries],
///   [FullImages], [Deflated]
/// - Voters: [LocalVoter], [VoterRetirement]
/// - Requests between nodes: [QuorumRequestHandler], [QuorumMessages]
///
/// | Package | Job |
/// |---|---|
/// | `log`, `ratis` | the interface of the Raft log, and its implementation |
/// | `image` | holds the newest image, and runs large work on it |
/// | `peer` | the addresses of other nodes, and the channels to them |
/// | `balance` | the controller's work that needs reports from nodes: balancing, elections, disk quotas |
///
/// Read [Quorum] first, then `MetadataLog`.
///
/// ## Failover
///
/// 1. The controller's connections to a failed node break. `ProcessProbe` reconnects; if the connection is
///    refused, the process is dead, and the node is fenced at once. A node that does not respond is fenced after a
///    session of 2.5 s; a leader that is cut off from the quorum stops acknowledging after half of that. A node
///    that cannot write to its disk says so in its heartbeats (`LogDirStatus`): after a failed write it is fenced,
///    and if the disk is full or does not respond (`StallDetector`), it leads only what no other node can lead.
/// 2. The controller elects a new leader for each partition from the ISR or the eligible replicas
///    (`LeaderAndIsrRules`).
/// 3. The voters commit the records, each node applies them to its image, and the event loops take over their new
///    roles in a new leader epoch.
/// 4. Clients that ask the old leader get the new leader in the response (KIP-951).
///
/// ## Demoting a sick node
///
/// 1. Four times a second, `HealthMonitor` probes other nodes. Probe and response carry a `HealthReport`: whom the
///    sender reaches, and how long its commits wait for its disks (`StallDetector`) and for each follower
///    (`ShardHealth`).
/// 2. `Complaints` compares the reports, and `Outliers` finds the minority that explains all complaints.
///    `DemotionPlanner` adds confirmation and probation (docs/decisions/0089).
/// 3. The controller records a `Demotion`, and elects leaders as in a failover. A sick controller hands over
///    first.
/// 4. A node without the quorum learns from the same reports whether others may go on. If so, it refuses its
///    clients.
///
/// ## Large clusters
///
/// - **Image workers** take what grows with the cluster off the quorum loop, above 2,000 partitions or 20 nodes:
///   decisions, fetched records, whole images and reports (`ImageWorker`, docs/decisions/0080).
@NullMarked
package io.millrace.quorum;

import org.jspecify.annotations.NullMarked;
