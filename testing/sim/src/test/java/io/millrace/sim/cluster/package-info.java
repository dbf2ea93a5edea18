/// Tests of the cluster simulation.
@NullMarked
package io.millrace.sim.cluster;

import org.jspecify.annotations.NullMarked;
