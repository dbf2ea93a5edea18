/// # broker.group: groups and committed offsets
///
/// One handler per group API, and the host of the group coordinator ([GroupCoordinator]) with its records in
/// `__consumer_offsets`. The rules of groups are in `io.millrace.coordinator.group`, not here.
///
/// - **Requests** the handlers translate a request into a group command and route it with [GroupCommandRouter];
///   [OffsetCommitEntries] and [OffsetCommitTxnVerifier] serve the two that commit offsets, and
///   [GroupResponses] the handlers for consumer groups and share groups.
/// - **Records** [GroupRecordCodec], [ConsumerGroupRecordCodec] and [ShareGroupRecordCodec] write them as Kafka does;
///   [GroupRecordFields] has what the last two share.
/// - **Cluster metadata** [ImageClusterView] is the part that groups see.
/// - **Background** [GroupTaskExecutor] runs long computations; [GroupLagMonitor] and [LagSeries] export lag.
/// - **What is left to read** [RecordSearch] finds it for [SplitQueries], [UnreadScans] and [RequestedScan].
/// - **State of share groups** is in `queue.sharestate`; [PartitionEnds] finds the ends of partitions on other nodes.
///
/// Read [GroupCoordinator] first, then any handler.
@NullMarked
package io.millrace.broker.group;

import org.jspecify.annotations.NullMarked;
