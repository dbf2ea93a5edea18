/// Writes messages exactly once: with idempotent producers, or in transactions.
///
/// Calls block the thread of their request. All requests share [IdempotentProducers] and [RecognizedBatches].
/// Read [TopicProducer] first, then [IdempotencyKey].
@NullMarked
package io.millrace.client.produce;

import org.jspecify.annotations.NullMarked;
