package io.millrace.log.producer;

/// The state of one producer, as `DescribeProducers` shows it.
///
/// @param epoch            the producer's latest epoch
/// @param lastSequence     sequence of its last record, -1 when it has appended none in this epoch
/// @param lastTimestampMs  the largest timestamp in its last batch, -1 when there is none
/// @param coordinatorEpoch epoch of the coordinator that wrote its last transaction marker, -1 for none
/// @param txnFirstOffset   first offset of its open transaction, -1 for none
public record ProducerView(
        long producerId,
        short epoch,
        int lastSequence,
        long lastTimestampMs,
        int coordinatorEpoch,
        long txnFirstOffset) {}
