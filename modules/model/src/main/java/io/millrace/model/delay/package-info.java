/// # model.delay: what users ask about the delayed records that wait
///
/// A [DelayedQuery] counts, lists or purges the records of a topic, and a [DelayedAnswer] is its result. Clients,
/// brokers and the schedule of delayed records share these values. Any thread may use them.
@NullMarked
package io.millrace.model.delay;

import org.jspecify.annotations.NullMarked;
