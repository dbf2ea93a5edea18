/// Cluster queries that several commands share. Nothing here prints.
///
/// - topics: [io.millrace.cli.query.TopicQueries], [io.millrace.cli.query.TopicCheck],
///   [io.millrace.cli.query.PreferredLeaders], [io.millrace.cli.query.MinInSyncReplicasWarning],
///   [io.millrace.cli.query.PartitionOption]
/// - reassignments: [io.millrace.cli.query.ReplicaMoves]
/// - offsets: [io.millrace.cli.query.PlaceOption], [io.millrace.cli.query.ConsumerPositions]
/// - transactions: [io.millrace.cli.query.TransactionQueries]
/// - nodes and settings: [io.millrace.cli.query.NodeQueries], [io.millrace.cli.query.QuorumState],
///   [io.millrace.cli.query.ConfigTarget]
@NullMarked
package io.millrace.cli.query;

import org.jspecify.annotations.NullMarked;
