/// # model.balance: the plan that balances a cluster
///
/// The controller makes the plan, and the command line shows it.
///
/// - **Responsible for** the moves of a plan, and their encoding.
/// - **Not responsible for** deciding what to move: that is `metadata.balance`.
/// - **Used by** `metadata`, `quorum`, `broker`, `wire` and `cli`.
/// - **Thread** everything is immutable.
@NullMarked
package io.millrace.model.balance;

import org.jspecify.annotations.NullMarked;
