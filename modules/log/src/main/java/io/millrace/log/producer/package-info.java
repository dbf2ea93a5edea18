/// The state of the idempotent and transactional producers of a log, and its snapshot files.
///
/// Detects retried batches, and knows the last stable offset ([UnstableTransactions]). Belongs to the event loop of
/// the log. Read [ProducerStateTable] first.
@NullMarked
package io.millrace.log.producer;

import org.jspecify.annotations.NullMarked;
