/// # cli: the `millrace` command line
///
/// Queries and administers a running cluster through the module `client`, and produces and consumes with the
/// clients of kafka-clients, so it works with every broker that speaks Kafka's protocol. Each command is one
/// class: its options are the fields, and one method does the work.
///
/// - **Responsible for** flags, tables, JSON, exit codes, reading log files ([io.millrace.cli.logs.LogDump],
///   [io.millrace.cli.logs.LogVerify]) and the cluster files in a node's data directory
///   ([io.millrace.cli.cluster.NodeDataDir]).
/// - **Not responsible for** starting a node: the launcher script does that. Does not depend on any server module.
/// - **Used by** people and scripts, through [Main].
/// - **Thread** a command runs on one thread and may block. Other threads run
///   [io.millrace.cli.command.InterruptHandler] and print the output of the nodes that
///   [io.millrace.cli.cluster.DevCluster] starts.
///
/// | package | contents |
/// |---|---|
/// | `command` | base classes of commands, connection options, output formats, error messages |
/// | `query` | cluster queries that several commands share |
/// | `records` | `produce`, `consume` |
/// | `cluster` | `cluster`, `node`, `dev` |
/// | the others, such as `topic` and `plan` | the commands after which they are named |
///
/// Read [Main] first, then [io.millrace.cli.command.CliCommand], then any command.
@NullMarked
package io.millrace.cli;

import org.jspecify.annotations.NullMarked;
