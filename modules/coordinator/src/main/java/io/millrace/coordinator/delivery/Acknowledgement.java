package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;

/// What a member did with consecutive records.
public record Acknowledgement(OffsetRange offsets, AcknowledgeType type) {}
