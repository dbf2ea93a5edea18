/// The last hour of each topic and group: how many records came in, how many went out, and how many wait.
///
/// Each node keeps a [FlowHistory] of the partitions that it leads and the groups that it coordinates. The node
/// that a client asks collects a [FlowReport] from each, and [ClusterFlows] combines them.
///
/// - **Responsible for** the memory of these samples, and for telling what is unknown from what is zero.
/// - **Not responsible for** measuring, and for who may see a figure.
/// - **Used by** `MetricsHistory`, which adds the samples, and by the routes in `rest.metrics`.
/// - **Thread** any thread may use a [FlowHistory]; the other types belong to the thread that has created them.
///
/// Samples are addressed by their *age*: 0 is the newest. So the clocks of the nodes need not agree.
///
/// Read [FlowHistory] first.
@NullMarked
package io.millrace.http.flow;

import org.jspecify.annotations.NullMarked;
