/// Tests of `coordinator.sharestate`.
@NullMarked
package io.millrace.coordinator.sharestate;

import org.jspecify.annotations.NullMarked;
