/// The tests of this package.
@NullMarked
package io.millrace.sim.scenario;

import org.jspecify.annotations.NullMarked;
