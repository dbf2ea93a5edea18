/// # faults.soak: a cluster under mixed traffic and faults, for hours or for a shortened year
///
/// Run by `soak` and `year` in `testing/system-tests`. Read [Soak] or [Year] first. Each client has its own
/// thread, and reports to a [Ledger]; the main thread disturbs the cluster and samples its resources.
@NullMarked
package io.millrace.faults.soak;

import org.jspecify.annotations.NullMarked;
