/// The scenario `rollbacks`: disks go back to snapshots while clients run. Read
/// [io.millrace.sim.rollback.RollbackSimulation] first.
@NullMarked
package io.millrace.sim.rollback;

import org.jspecify.annotations.NullMarked;
