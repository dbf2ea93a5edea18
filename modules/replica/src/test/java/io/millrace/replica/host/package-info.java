/// # replica.host: tests
///
/// The state machine is a counter, the log is a list, and tests step the event loop ([ManualLoop]).
@NullMarked
package io.millrace.replica.host;

import org.jspecify.annotations.NullMarked;
