/// Simulates disasters, and the clusters that come back from an object store. Read [RestoreSimulation] first.
@NullMarked
package io.millrace.sim.restore;

import org.jspecify.annotations.NullMarked;
