package io.millrace.coordinator.delivery;

/// On what the order of deliveries depends, besides the offsets.
///
/// @param byKey      a record is delivered only when all earlier records of its key have ended
/// @param byPriority records with a higher priority are delivered first
public record DeliveryOrder(boolean byKey, boolean byPriority) {

    /// In the order of the offsets.
    public static final DeliveryOrder PLAIN = new DeliveryOrder(false, false);
}
