/// Tests of the simulated disk, event loop and file threads.
@NullMarked
package io.millrace.sim;

import org.jspecify.annotations.NullMarked;
