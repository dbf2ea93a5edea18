/// # client: a Kafka client, and the rules that the command line and the REST API share
///
/// The REST API and the schema registry send their Kafka requests with this client. The command line sends its
/// requests with Apache Kafka's clients, and calls only the pure functions here.
///
/// - **Not responsible for** connections (`node` implements [KafkaSession]), HTTP, JSON or terminals.
/// - **Thread** calls block, and run on the virtual thread of their request.
///
/// Read [KafkaSession] first, then [Failure], the reasons for a [ClientException].
///
/// - `topic`: metadata, leaders, offsets and sizes of partitions
/// - `produce`: idempotent and transactional producers
/// - `read`: fetching committed messages, and waiting for new messages
/// - `offset`: positions in a topic, the plan of an offset reset, and lag
/// - `group`: members, descriptions and offsets of groups
/// - `share`: receiving and acknowledging messages of share groups
/// - `cluster`: nodes, settings, and what is wrong with a cluster
/// - `deadletter`: listing, redriving and purging dead letters
/// - `provider`: config providers for files, which nodes and the command line share
@NullMarked
package io.millrace.client;

import org.jspecify.annotations.NullMarked;
