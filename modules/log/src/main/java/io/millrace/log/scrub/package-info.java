/// Verifies closed segments in the background, and repairs them while their log is in use.
///
/// Steps run on file threads, and the event loop of the log applies their results. Read [LogScrubber] first.
@NullMarked
package io.millrace.log.scrub;

import org.jspecify.annotations.NullMarked;
