/// The tests of this package.
@NullMarked
package io.millrace.sim.workload;

import org.jspecify.annotations.NullMarked;
