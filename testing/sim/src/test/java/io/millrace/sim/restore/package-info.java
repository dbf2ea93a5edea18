/// Directed tests of restores, on simulated clusters.
@NullMarked
package io.millrace.sim.restore;

import org.jspecify.annotations.NullMarked;
