/// # metadata.health: which node is sick
///
/// Nodes exchange [io.millrace.metadata.health.HealthReport]s. `Complaints` compares them,
/// [io.millrace.metadata.health.Outliers] finds the nodes that explain the complaints, and
/// [io.millrace.metadata.health.DemotionPlanner] adds the time: confirmation and probation. Read them in this order.
///
/// - **Responsible for** whom to demote, until when, and the words of the evidence.
/// - **Not responsible for** measuring, nodes that are wholly silent, and what a demotion does to partitions.
/// - **Used by** `quorum` and `metadata.controller`.
/// - **Thread** the mutable types belong to the quorum loop; time is an argument.
@NullMarked
package io.millrace.metadata.health;

import org.jspecify.annotations.NullMarked;
