/// Tests of `coordinator.delay`.
@NullMarked
package io.millrace.coordinator.delay;

import org.jspecify.annotations.NullMarked;
