/// Tests of `faults`.
@NullMarked
package io.millrace.faults;

import org.jspecify.annotations.NullMarked;
