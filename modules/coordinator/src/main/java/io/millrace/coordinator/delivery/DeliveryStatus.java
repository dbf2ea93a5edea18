package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.DeliveryState;
import org.jspecify.annotations.Nullable;

/// The state of a record for one share group.
///
/// @param deliveryCount how often it was delivered, also to the member that has it now
/// @param member        who has the record; null unless it is `ACQUIRED`
/// @param timeMs        of an `ACQUIRED` record, until when the member has it; of an `AVAILABLE` one, from when
///                      on it can be delivered; otherwise 0
/// @param reason        of an `ARCHIVING` one, why it is not delivered any more; null if it is not known
record DeliveryStatus(
        DeliveryState state,
        int deliveryCount,
        @Nullable String member,
        long timeMs,
        @Nullable DeadReason reason) {

    DeliveryStatus(DeliveryState state, int deliveryCount, @Nullable String member, long timeMs) {
        this(state, deliveryCount, member, timeMs, null);
    }

    /// Of a record that was never delivered.
    static final DeliveryStatus NEW = available(0, 0);

    /// Of an offset without a record. That is the status which most of its neighbours get in the end, so that they are
    /// in one run with it.
    static final DeliveryStatus NO_RECORD = new DeliveryStatus(DeliveryState.ACKNOWLEDGED, 1, null, 0);

    static DeliveryStatus available(int deliveryCount, long fromMs) {
        return new DeliveryStatus(DeliveryState.AVAILABLE, deliveryCount, null, fromMs);
    }

    /// Delivered once more, to `member`.
    DeliveryStatus acquiredBy(String member, long untilMs) {
        return new DeliveryStatus(DeliveryState.ACQUIRED, deliveryCount + 1, member, untilMs);
    }

    DeliveryStatus renewed(long untilMs) {
        return new DeliveryStatus(DeliveryState.ACQUIRED, deliveryCount, member, untilMs);
    }

    DeliveryStatus acknowledged() {
        return new DeliveryStatus(DeliveryState.ACKNOWLEDGED, deliveryCount, null, 0);
    }

    DeliveryStatus archived() {
        return new DeliveryStatus(DeliveryState.ARCHIVED, deliveryCount, null, 0);
    }

    /// Not delivered any more, and not in the dead-letter topic yet.
    DeliveryStatus archiving(DeadReason why) {
        return new DeliveryStatus(DeliveryState.ARCHIVING, deliveryCount, null, 0, why);
    }

    boolean isFinal() {
        return state.isFinal();
    }

    boolean isAvailableAt(long nowMs) {
        return state == DeliveryState.AVAILABLE && timeMs <= nowMs;
    }

    boolean isAcquired() {
        return state == DeliveryState.ACQUIRED;
    }

    boolean isHeldBy(String otherMember) {
        return isAcquired() && otherMember.equals(member);
    }
}
