package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.Pause;
import io.millrace.coordinator.sharestate.RecordLock;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.model.OffsetRange;

/// The state of a record that is not finished, for one share group. Times are on the clock of [InFlightRecords].
sealed interface DeliveryStatus {

    /// A new leader leaves so much time to a member with a lock, which could not acknowledge or renew it while the
    /// partition had no leader.
    long MIN_INHERITED_LOCK_MS = 10_000;

    /// How often the record was delivered, also to the member that has it now.
    int deliveryCount();

    /// Can be delivered.
    ///
    /// @param isNew whether no member has ever acquired it. One that was taken back may have no delivery either
    record Ready(int deliveryCount, boolean isNew) implements DeliveryStatus {
        /// Of a record that was never delivered.
        static final DeliveryStatus NEW = new Ready(0, true);

        /// A record that is to be delivered again.
        Ready(int deliveryCount) {
            this(deliveryCount, false);
        }
    }

    /// A member has the record.
    ///
    /// @param lengthMs for how long the lock was granted or renewed last
    record Acquired(int deliveryCount, String member, long untilMs, long lengthMs) implements DeliveryStatus {}

    /// Waits for its retry.
    record Paused(int deliveryCount, long untilMs) implements DeliveryStatus {}

    /// Not delivered any more, and not in the dead-letter topic yet.
    ///
    /// @param error what the last worker has said; empty if nothing
    record Dead(int deliveryCount, DeadReason reason, String error) implements DeliveryStatus {}

    default boolean isHeldBy(String member) {
        return this instanceof Acquired acquired && acquired.member().equals(member);
    }

    /// Whether the record can be delivered now or later, and no member has it.
    default boolean isWaiting() {
        return this instanceof Ready || this instanceof Paused;
    }

    /// The status of stored records that are not in a final state.
    static DeliveryStatus of(StateBatch stored, Moment now) {
        if (stored.state() == DeliveryState.ARCHIVING) return new Dead(stored.deliveryCount(), DeadReason.UNKNOWN, "");
        var lock = stored.lock();
        if (!lock.equals(RecordLock.NONE))
            return new Acquired(
                    stored.deliveryCount() + 1,
                    lock.holder(),
                    now.ms()
                            + Math.max(
                                    lock.remainingMs(now.wallMs()), Math.min(lock.lengthMs(), MIN_INHERITED_LOCK_MS)),
                    lock.lengthMs());
        long pauseMs = stored.pause().remainingMs(now.wallMs());
        if (pauseMs > 0) return new Paused(stored.deliveryCount(), now.ms() + pauseMs);
        return stored.deliveryCount() == 0 ? Ready.NEW : new Ready(stored.deliveryCount());
    }

    /// The form in which it is stored.
    default StateBatch toStored(OffsetRange offsets, Moment now) {
        return switch (this) {
            case Ready(int count, var _) -> new StateBatch(offsets, DeliveryState.AVAILABLE, count);
            case Acquired(int count, var member, long untilMs, long lengthMs) -> {
                var lock = new RecordLock(member, lengthMs, now.wallMs() + untilMs - now.ms());
                yield new StateBatch(offsets, DeliveryState.AVAILABLE, count - 1, Pause.NONE, lock);
            }
            case Paused(int count, long untilMs) -> {
                long pauseMs = Math.max(0, untilMs - now.ms());
                yield new StateBatch(
                        offsets, DeliveryState.AVAILABLE, count, new Pause(now.wallMs() + pauseMs, pauseMs));
            }
            case Dead(int count, var _, var _) -> new StateBatch(offsets, DeliveryState.ARCHIVING, count);
        };
    }
}
