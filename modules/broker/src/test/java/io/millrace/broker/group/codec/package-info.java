/// # broker.group.codec: tests
@NullMarked
package io.millrace.broker.group.codec;

import org.jspecify.annotations.NullMarked;
