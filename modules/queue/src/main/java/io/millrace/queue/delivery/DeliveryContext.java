package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.Moment;
import io.millrace.model.Clock;
import io.millrace.model.record.RecordReader;
import io.millrace.queue.sharestate.DeadLetters;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.request.ColdReads;
import io.millrace.request.EffectiveConfig;
import java.util.concurrent.TimeUnit;

/// What all deliveries to share groups of this node need.
///
/// @param store       the stored state of the groups
/// @param deadLetters for records that could not be processed
/// @param coldReads   loads records that are not in memory
/// @param reader      reads records to find one by its time
/// @param configs     the settings of the groups
public record DeliveryContext(
        ShareStateStore store,
        DeadLetters deadLetters,
        ColdReads coldReads,
        RecordReader reader,
        EffectiveConfig configs,
        Clock clock) {

    Moment now() {
        return new Moment(nowMs(), clock.wallMs());
    }

    /// Milliseconds on a clock that does not go back.
    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs());
    }
}
