/// Tests of the assignors: examples, and random groups of which every property is checked.
@NullMarked
package io.millrace.coordinator.assign;

import org.jspecify.annotations.NullMarked;
