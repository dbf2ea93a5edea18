/// A simulated object store.
///
/// - **Responsible for** the objects of a bucket, how long requests take, and the ways in which they fail.
/// - **Not responsible for** what objects contain, or whether a node may write or delete them (`sim.cluster`).
/// - **Used by** `sim.cluster`.
/// - **Thread** that of the simulation.
///
/// Read [SimObjectStore] first.
@NullMarked
package io.millrace.sim.store;

import org.jspecify.annotations.NullMarked;
