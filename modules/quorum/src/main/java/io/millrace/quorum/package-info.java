/// # quorum: the replicated metadata log and the controller
///
/// Runs the controller of `metadata` on a Raft log. The controller decides commands. Their records are replicated
/// by a [MetadataLog], applied to the metadata image on every node, and then the caller gets its response. The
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
///   [LoopPing], [VoterReconfiguration], [ReplicaRemovals], [DiskAwareElections]
/// - Sick nodes: [HealthMonitor], [HealthContext], [PeerProbes], [CommitWaits]
/// - Balancing the cluster: [ClusterBalancer], [BalanceContext], [LoadQuery], [NodeAbsences]
/// - Disk quotas: [DiskQuotaMonitor], [DiskQuotaMetrics]
/// - Controller on another node: [ControllerLocator], [ControllerForwarder], [HeartbeatSender], [MetadataFetcher]
/// - Metadata log: [MetadataLog], [LogEntry], [EntryId], [ImageSnapshot], [MetadataLoader], [MetadataCache],
///   [RecentEntries]
/// - Large clusters: [ImageWorker], [FullImages], [Deflated]
/// - Voters: [LocalVoter], [VoterRetirement], [VoterStorage], [RaftTransport], [UnusableLogException]
/// - Network: [QuorumRequestHandler], [QuorumMessages], [PeerChannels], [PeerAddresses], [PeerAddressFile]
///
/// Read [Quorum] first, then [MetadataLog].
@NullMarked
package io.millrace.quorum;

import org.jspecify.annotations.NullMarked;
