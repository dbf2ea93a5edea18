/// Tests of `queue.delivery`.
@NullMarked
package io.millrace.queue.delivery;

import org.jspecify.annotations.NullMarked;
