/// Tests of `queue.sharestate`.
@NullMarked
package io.millrace.queue.sharestate;

import org.jspecify.annotations.NullMarked;
