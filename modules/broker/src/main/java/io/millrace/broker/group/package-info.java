/// # broker.group: groups and committed offsets
///
/// Hosts the group coordinator ([GroupCoordinator]), and routes commands to it ([GroupCommandRouter]). The
/// handlers of requests are in the package `api`, and the records of `__consumer_offsets` in `codec`. The rules of
/// groups are in `io.millrace.coordinator.group`, not here.
///
/// - **Cluster metadata** [ImageClusterView] is the part that groups see.
/// - **Background** [GroupTaskExecutor] runs long computations; [GroupLagMonitor] and [LagSeries] export lag.
/// - **What is left to read** [RecordSearch] finds it for [SplitQueries], [UnreadScans] and [RequestedScan].
/// - **State of share groups** is in `queue.sharestate`; [PartitionEnds] finds the ends of partitions on other
///   nodes.
///
/// Read [GroupCoordinator] first.
@NullMarked
package io.millrace.broker.group;

import org.jspecify.annotations.NullMarked;
