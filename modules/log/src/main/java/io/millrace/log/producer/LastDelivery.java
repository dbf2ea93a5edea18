package io.millrace.log.producer;

/// The last batch of delayed records in a partition. A partition gets these batches in order, so it has had all
/// earlier batches too.
///
/// @param endOffset one past the batch
public record LastDelivery(long producerId, int lastSequence, long endOffset) {

    /// Whether this is the given batch, or a later batch of its producer. Sequence numbers begin at 0 again after the
    /// highest `int`.
    public boolean covers(long producer, int baseSequence) {
        return producer == producerId && ((lastSequence - baseSequence) & Integer.MAX_VALUE) < 1 << 30;
    }
}
