/// # metadata.tolerance: which losses a cluster would survive
///
/// Read [io.millrace.metadata.tolerance.FaultTolerance] first.
///
/// - **Responsible for** finding the nodes and racks whose loss would stop writes or lose records.
/// - **Not responsible for** moving votes or replicas.
/// - **Used by** `request` and `broker` for the status and the metrics, and `client`, which decodes the report.
/// - **Thread** everything is immutable or a pure function.
@NullMarked
package io.millrace.metadata.tolerance;

import org.jspecify.annotations.NullMarked;
