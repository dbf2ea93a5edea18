/// # model.retention: what consumers keep from being deleted
///
/// - **Responsible for** how far a group has consumed a partition, and which records it keeps by that, for
///   topics with `retention.consumers`.
/// - **Not responsible for** finding and deleting anything: that is `queue.retention`.
/// - **Used by** `coordinator`, `replica`, `wire`, `queue`, `broker`, `client` and `cli`.
/// - **Thread** everything is immutable.
@NullMarked
package io.millrace.model.retention;

import org.jspecify.annotations.NullMarked;
