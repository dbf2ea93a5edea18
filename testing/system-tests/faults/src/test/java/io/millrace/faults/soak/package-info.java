/// Tests of `faults.soak`.
@NullMarked
package io.millrace.faults.soak;

import org.jspecify.annotations.NullMarked;
