package io.millrace.client.share;

import io.millrace.client.read.StoredMessage;

/// A message that is locked for a worker.
///
/// @param deliveryCount 1 at its first delivery to the group
public record LeasedMessage(String topic, StoredMessage message, Receipt receipt, int deliveryCount) {}
