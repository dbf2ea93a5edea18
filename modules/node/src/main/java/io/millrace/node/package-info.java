/// # node: the broker process
///
/// Starts and stops a node: reads the settings, creates the parts of the other modules and connects them
/// ([NodeServer]). [Main] implements `millrace start`.
///
/// - **Responsible for** the order of startup and shutdown, the options of `start`, joining a cluster, and what
///   connects modules that must not know each other, such as the HTTP port and the Kafka API.
/// - **Not responsible for** requests, replication, consensus, storage.
/// - **Used by** the launcher script `bin/millrace`; `sim` uses `partition.BrokerRuntime` for simulated nodes.
/// - **Thread** [NodeServer#open] runs on the main thread and blocks until the node is ready. Two more threads
///   help during startup: one starts the HTTP server, one preloads classes.
///
/// Packages, each of which uses only those before it: `startup` (settings and data directory), `logging`, `token`
/// (tokens of identity providers), `sso` (the console's login), `tls`, `partition`, `listener`, `cluster`, `http`,
/// `container` (the variables of the image).
///
/// Read [NodeStartup] first, then [StartCommand]. [AotTraining] trains the JVM's ahead-of-time cache.
@NullMarked
package io.millrace.node;

import org.jspecify.annotations.NullMarked;
