/// The tests of this package.
@NullMarked
package io.millrace.queue.retention;

import org.jspecify.annotations.NullMarked;
