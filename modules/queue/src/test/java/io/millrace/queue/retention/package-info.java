/// Tests of `queue.retention`.
@NullMarked
package io.millrace.queue.retention;

import org.jspecify.annotations.NullMarked;
