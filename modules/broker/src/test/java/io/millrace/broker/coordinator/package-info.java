/// The tests of this package.
@NullMarked
package io.millrace.broker.coordinator;

import org.jspecify.annotations.NullMarked;
