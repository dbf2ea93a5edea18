/// # model.tolerance: what a cluster would survive
///
/// Read [io.millrace.model.tolerance.Loss] first, then [io.millrace.model.tolerance.ToleranceReport].
///
/// - **Responsible for** what it means to survive a loss, and the values that tools show.
/// - **Not responsible for** applying that to the metadata: that is `metadata.tolerance`.
/// - **Used by** `metadata`, `broker`, `node`, `client`, `http` and `cli`.
/// - **Thread** everything is immutable.
@NullMarked
package io.millrace.model.tolerance;

import org.jspecify.annotations.NullMarked;
