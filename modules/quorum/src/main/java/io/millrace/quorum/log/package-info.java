/// # quorum.log: the interface of the Raft log
///
/// - **Responsible for** what the quorum needs from a Raft library: a log, its storage and the transport of its
///   messages.
/// - **Not responsible for** the implementation (`quorum.ratis`), or what the entries mean.
/// - **Used by** `quorum`; `quorum.ratis` and the simulator implement it.
/// - **Thread** each type says which threads may use it.
///
/// Read [MetadataLog] first.
@NullMarked
package io.millrace.quorum.log;

import org.jspecify.annotations.NullMarked;
