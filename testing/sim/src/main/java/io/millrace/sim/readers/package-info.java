/// The scenario `readers`: the habits of real consumers, crossed with what can happen to a topic. Start with
/// [ReaderSimulation]. Everything runs on the simulation's thread.
@NullMarked
package io.millrace.sim.readers;

import org.jspecify.annotations.NullMarked;
