/// The tests of this package.
@NullMarked
package io.millrace.broker.delay;

import org.jspecify.annotations.NullMarked;
