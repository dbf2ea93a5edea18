/// # client: a Kafka client, and the administrative operations of the command line and the REST API
///
/// Each operation is written once, for a [RequestSender]. The command line implements that interface with its own
/// connections. The REST API and the schema registry have a [KafkaSession], with which they also produce and read.
///
/// - **Not responsible for** connections, HTTP or terminals.
/// - **Thread** calls block, and run on the thread of their request or command.
///
/// Read [RequestSender] first, then the package `plan`, and [Failure], the reasons for a [ClientException].
///
/// - `plan`: the steps of an operation, which are all checked before the first runs
/// - `security`: users, ACLs and quotas
/// - `config`: the settings of topics, groups and nodes
/// - `topic`: creating and deleting topics; metadata, leaders, offsets and sizes of partitions
/// - `alter`: changing the settings, partitions and replicas of a topic
/// - `produce`: idempotent and transactional producers
/// - `read`: fetching committed messages, and waiting for new messages
/// - `offset`: positions in a topic, the plan of an offset reset, and lag
/// - `group`: members, descriptions and offsets of groups
/// - `share`: receiving and acknowledging messages of share groups
/// - `txn`: transactions, and the producers that partitions know
/// - `cluster`: nodes, and what is wrong with a cluster
/// - `queue`, `link`, `storage`: the operations on queues, links and the object store
/// - `activity`, `why`: who the clients are, and why a group is behind or a topic not writable
/// - `deadletter`: listing, redriving and purging dead letters
/// - `operation`: how the private operations of Millrace travel in Kafka's requests
/// - `provider`: config providers for files, which nodes and the command line share
///
/// ## Administration
///
/// 1. A command or a route parses its input, and calls an operation in `client`. Operations are in the packages of
///    their subjects, such as `client.topic`, `client.security` (users, ACLs, quotas) and `client.config`
///    (settings).
/// 2. The operation reads the state through a `RequestSender`, and computes a `Plan`: a list of `Step`s, as a
///    value.
/// 3. The plan checks the permissions (`PermissionCheck`) and preconditions of all steps. `CostSurvey` counts what
///    their `Effect`s take away (docs/decisions/0093). A dry run prints both and ends here.
/// 4. The steps run in an order that is safe to interrupt. Repeating the operation plans the remaining steps
///    (docs/decisions/0075).
///
/// `cli.apply` turns each `Section` of a YAML file into such plans, and `Changes` runs them in a row
/// (docs/decisions/0076).
@NullMarked
package io.millrace.client;

import org.jspecify.annotations.NullMarked;
