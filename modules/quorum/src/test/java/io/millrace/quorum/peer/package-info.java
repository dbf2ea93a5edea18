/// # quorum.peer: tests
@NullMarked
package io.millrace.quorum.peer;

import org.jspecify.annotations.NullMarked;
