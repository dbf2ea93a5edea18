package io.millrace.queue.delivery;

import io.millrace.replica.Shard;

/// What all deliveries of one event loop need.
///
/// @param settings of the groups and topics
/// @param memory   for looking ahead; shared with the other loops
record DeliveryLoop(
        Shard shard,
        DeliveryContext context,
        DeliverySettingsCache settings,
        DeliveryMetrics metrics,
        LookaheadMemory memory,
        ParsedBatches parsedBatches) {}
