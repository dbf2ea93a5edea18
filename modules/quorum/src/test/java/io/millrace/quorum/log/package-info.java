/// # quorum.log: tests
@NullMarked
package io.millrace.quorum.log;

import org.jspecify.annotations.NullMarked;
