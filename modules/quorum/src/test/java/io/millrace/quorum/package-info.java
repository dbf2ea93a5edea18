/// Tests of `quorum`, with an in-memory metadata log and an event loop that the test runs itself.
@NullMarked
package io.millrace.quorum;

import org.jspecify.annotations.NullMarked;
