/// # node: the broker process
///
/// Starts and stops a node: reads the settings, creates the parts of the other modules and connects them
/// ([NodeServer]). [Main] implements `millrace start`.
///
/// - **Responsible for** the order of startup and shutdown, the options of `start`, the format of log lines.
/// - **Not responsible for** the logic of any part: requests, replication, consensus, storage.
/// - **Used by** the launcher script `bin/millrace`; `sim` uses [BrokerRuntime] for simulated nodes.
/// - **Thread** [NodeServer#open] runs on the main thread and blocks until the node is ready. Two more threads
///   help during startup: one starts the HTTP server, one preloads classes.
///
/// Types by topic:
///
/// - Command line and settings: [Main], `StartCommand`, `StartOptions`, `JoinOptions`, `SettingsFile`,
///   `KafkaConfigProviders`, `NodeConfig`.
/// - Startup: `NodeServer`, `DataDirSetup`, `CodecLibraries`, `StartupProgress`, `StartupBanner`,
///   `StartupException`, `FullDiskExplanation`.
/// - Listeners: `KafkaListeners`, `MonitoringServerStartup`, [DeferredFrameHandler].
/// - Cluster membership: `NodeCredentials`, `ClusterKeyFile`, `ClusterJoin`, `JoinOptionsCheck`,
///   `ExistingClusterCheck`, `ClusterConflict`, `ReachabilityCheck`, `NodeRegistration`, `PageCacheMarker`.
/// - Other nodes: `PeerNetwork`, `AdvertisedHost`, [ClusterPeers], `PeerChannels`, `PeerChannelPool`, `ResponseWait`.
/// - Clients of the HTTP port: `RestApiStartup`, `HttpSessions`, `HttpSession`.
/// - Partitions: [BrokerRuntime], `PartitionTasks`, `StrayPartitions`, `OldCopies`.
/// - Logs and metrics: [StderrLogProvider], `StderrLoggers`, `ClusterMetrics`.
/// - Ahead-of-time cache of the JVM: `AotTraining`, `AotTrainingClient`.
///
/// Read `NodeServer` first, then `StartCommand`.
@NullMarked
package io.millrace.node;

import org.jspecify.annotations.NullMarked;
