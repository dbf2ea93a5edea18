package io.millrace.coordinator.txn;

/// The producer id and epoch that partitions check on every write.
///
/// @param id    unique, never reused
/// @param epoch fences all lower epochs of the same id
public record ProducerIdAndEpoch(long id, short epoch) {

    /// No producer.
    public static final ProducerIdAndEpoch NONE = new ProducerIdAndEpoch(-1, (short) -1);

    /// Reserved for fencing: no client ever gets this epoch.
    static final short MAX_EPOCH = Short.MAX_VALUE;

    /// The first epoch of a new producer id.
    static ProducerIdAndEpoch withFirstEpoch(long id) {
        return new ProducerIdAndEpoch(id, (short) 0);
    }

    /// Whether the next epoch can only end the current transaction. To continue after that, the producer needs a
    /// new id.
    boolean isExhausted() {
        return epoch >= MAX_EPOCH - 1;
    }

    /// Whether no client may use this epoch; see [#MAX_EPOCH].
    boolean isReserved() {
        return epoch < 0 || epoch == MAX_EPOCH;
    }

    ProducerIdAndEpoch nextEpoch() {
        return new ProducerIdAndEpoch(id, (short) Math.min(epoch + 1, MAX_EPOCH));
    }
}
