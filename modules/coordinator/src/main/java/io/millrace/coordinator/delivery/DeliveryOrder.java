package io.millrace.coordinator.delivery;

/// On what the order of deliveries depends, besides the offsets.
///
/// @param byKey      records of one key go to one member at a time, in their order
/// @param byPriority records with a higher priority are delivered first
public record DeliveryOrder(boolean byKey, boolean byPriority) {

    /// In the order of the offsets.
    public static final DeliveryOrder PLAIN = new DeliveryOrder(false, false);
}
