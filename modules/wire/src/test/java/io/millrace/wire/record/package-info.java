/// # wire.record: tests
@NullMarked
package io.millrace.wire.record;

import org.jspecify.annotations.NullMarked;
