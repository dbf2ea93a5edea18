/// # metadata.history: where the metadata has forked
///
/// [io.millrace.metadata.history.Forks] makes the record of each full outage, restore and recovery, and
/// [io.millrace.metadata.history.History] answers questions about them. Read `History` first.
///
/// - **Responsible for** ancestry, and for epochs and producer ids that stay unique when disks go back.
/// - **Not responsible for** what happens to replicas, objects and schemas after a loss.
/// - **Used by** `metadata.controller`, `quorum`, `node`, `broker`, `replica`, `tiering`, `link` and `http`.
/// - **Thread** any; all types are immutable.
@NullMarked
package io.millrace.metadata.history;

import org.jspecify.annotations.NullMarked;
