/// The tests of this package.
@NullMarked
package io.millrace.sim.host;

import org.jspecify.annotations.NullMarked;
