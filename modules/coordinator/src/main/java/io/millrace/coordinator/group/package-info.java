/// # coordinator.group: group coordinator
///
/// Decides membership, rebalances and committed offsets for all group protocols. In a classic group the leader
/// assigns partitions, and members join, sync and send heartbeats. In a consumer group (KIP-848) the server
/// assigns, and each member reconciles on its own. A group can change between these two while its members consume.
/// In a share group (KIP-932) the server assigns too, and members share partitions. In a streams group
/// (KIP-1071) it assigns the tasks of a Kafka Streams application. Clients see Kafka's behaviour.
///
/// - **Responsible for** membership, generations and epochs, sessions, the vote for a protocol, committed
///   offsets, their expiration, and offsets of open transactions.
/// - **Not responsible for** assignment algorithms (`coordinator.assign`), requests, API versions.
/// - **Used by** a state machine host, one command at a time; `broker` creates the commands and interprets the
///   responses.
/// - **Thread** that of its host; nothing is shared.
///
/// Read [GroupStateMachine] first: it chooses the rules for each command. The package `state` has the groups, and
/// the commands, records and responses. The rules are in `classic`, `consumer`, `share`, `streams`, `offset` and
/// `split`. Rules for several protocols are here: [ProtocolMigrationRules], [ClassicProtocolAdapter],
/// [ConsumerLeaveRules], [GroupDescriptions] and [GroupLoadRules].
@NullMarked
package io.millrace.coordinator.group;

import org.jspecify.annotations.NullMarked;
