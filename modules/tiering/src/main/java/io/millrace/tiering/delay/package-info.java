/// Delayed records in backups: copies `__delayed_records` to the store, and finds what a restored cluster has yet to
/// deliver. Delivers nothing itself. Each object belongs to the loop of its [DelayLogStore]. Read [DelayLogCopy]
/// first, then [OwedRecords].
@NullMarked
package io.millrace.tiering.delay;

import org.jspecify.annotations.NullMarked;
