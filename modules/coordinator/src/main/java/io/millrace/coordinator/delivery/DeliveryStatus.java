package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.Pause;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.model.OffsetRange;

/// The state of a record that is not finished, for one share group. Times are on the clock of [InFlightRecords].
sealed interface DeliveryStatus {

    /// How often the record was delivered, also to the member that has it now.
    int deliveryCount();

    /// Can be delivered.
    record Ready(int deliveryCount) implements DeliveryStatus {
        /// Of a record that was never delivered.
        static final DeliveryStatus NEW = new Ready(0);
    }

    /// A member has the record.
    record Acquired(int deliveryCount, String member, long untilMs) implements DeliveryStatus {}

    /// Waits for its retry.
    record Paused(int deliveryCount, long untilMs) implements DeliveryStatus {}

    /// Not delivered any more, and not in the dead-letter topic yet.
    record Dead(int deliveryCount, DeadReason reason) implements DeliveryStatus {}

    default boolean isHeldBy(String member) {
        return this instanceof Acquired acquired && acquired.member().equals(member);
    }

    /// Whether the record can be delivered now or later, and no member has it.
    default boolean isWaiting() {
        return this instanceof Ready || this instanceof Paused;
    }

    /// The status of stored records that are not in a final state.
    static DeliveryStatus of(StateBatch stored, Moment now) {
        if (stored.state() == DeliveryState.ARCHIVING) return new Dead(stored.deliveryCount(), DeadReason.UNKNOWN);
        long pauseMs = stored.pause().remainingMs(now.wallMs());
        return pauseMs > 0 ? new Paused(stored.deliveryCount(), now.ms() + pauseMs) : new Ready(stored.deliveryCount());
    }

    /// The form in which it is stored. Who has a record is not: after a failure it is available again, as often
    /// delivered as before.
    default StateBatch toStored(OffsetRange offsets, Moment now) {
        return switch (this) {
            case Ready(int count) -> new StateBatch(offsets, DeliveryState.AVAILABLE, count);
            case Acquired(int count, var _, var _) -> new StateBatch(offsets, DeliveryState.AVAILABLE, count - 1);
            case Paused(int count, long untilMs) -> {
                long pauseMs = Math.max(0, untilMs - now.ms());
                yield new StateBatch(
                        offsets, DeliveryState.AVAILABLE, count, new Pause(now.wallMs() + pauseMs, pauseMs));
            }
            case Dead(int count, var _) -> new StateBatch(offsets, DeliveryState.ARCHIVING, count);
        };
    }
}
