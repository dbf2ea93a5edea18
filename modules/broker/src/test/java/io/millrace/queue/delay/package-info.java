/// The tests of this package.
@NullMarked
package io.millrace.queue.delay;

import org.jspecify.annotations.NullMarked;
