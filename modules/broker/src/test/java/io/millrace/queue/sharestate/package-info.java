/// The tests of this package.
@NullMarked
package io.millrace.queue.sharestate;

import org.jspecify.annotations.NullMarked;
