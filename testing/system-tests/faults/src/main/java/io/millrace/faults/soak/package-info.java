/// # faults.soak: a cluster under mixed traffic and faults, for hours
///
/// Run by `testing/system-tests/soak`. Read [Soak] first. Each client has its own thread, and reports to a
/// [Ledger]; the main thread disturbs the cluster and samples its resources.
@NullMarked
package io.millrace.faults.soak;

import org.jspecify.annotations.NullMarked;
