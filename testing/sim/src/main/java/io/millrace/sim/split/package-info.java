/// The scenario `splits`: a topic grows while clients run, and every key has to stay in order. Read
/// [io.millrace.sim.split.SplitSimulation] first.
@NullMarked
package io.millrace.sim.split;

import org.jspecify.annotations.NullMarked;
