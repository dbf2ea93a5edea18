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
///
/// ## Rolling out
///
/// 1. Before Kubernetes stops a pod, its hook waits until no partition and no quorum needs the node (`SafeStop`,
///    `StopCheck`).
/// 2. The next pod is ready when its replicas are in sync again (`StartupProgress`, docs/decisions/0085).
///
/// ## Recovery of the quorum
///
/// If most voters are lost permanently, `millrace cluster recover` makes a new Raft group from the newest metadata
/// of the running nodes (`node.recovery`). Nodes of different `Generation`s refuse each other, and the older one
/// joins the newer (docs/decisions/0045). Tiered topics get leaders only after the newest backup is read
/// (`BackupAdoption`), and `GenerationFence` keeps the old quorum from changing the object store.
@NullMarked
package io.millrace.node;

import org.jspecify.annotations.NullMarked;
