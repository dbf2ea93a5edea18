/// # faults: fault injection against a cluster of real processes
///
/// Clients write and read all the time, and each keeps a [HistoryFile]. Meanwhile [Nemesis] kills, stops and
/// disconnects nodes. In the end [io.millrace.checker.Checker] reads all histories and reports violations of
/// Kafka's guarantees.
///
/// - **Responsible for** Kafka clients, processes, network namespaces, and comparing log files.
/// - **Not responsible for** the kind of cluster: a script of `testing/system-tests/targets` starts the nodes.
/// - **Used by** `testing/system-tests/cluster-faults`, which creates the namespaces and cleans up.
/// - **Thread** one for each client, and one for the nemesis; shared types say so.
///
/// Types by topic:
///
/// - Run: [Main], [Options], [RunContext], [TopicRun], [FaultRound].
/// - Faults: [Nemesis], [Fault], [NodeProcesses], [NetworkPartitioner], [ClusterAdmin].
/// - Clients: [TopicClients], [RecordingProducer], [AssignedConsumer], [GroupConsumer], [EndOffsetPoller],
///   [FinalRead].
/// - Results: [HistoryFile], [OutageWindows], [OutageSummary], [MetadataOutage], [ReplicaComparison].
///
/// Read [io.millrace.checker.Event] first, then [io.millrace.checker.Checker], then [Main].
@NullMarked
package io.millrace.faults;

import org.jspecify.annotations.NullMarked;
