package io.millrace.client.deadletter;

import io.millrace.client.deadletter.DeadLetterStates.State;
import io.millrace.model.record.LogRecord;
import org.jspecify.annotations.Nullable;

/// A record of a dead-letter topic.
///
/// @param partition of the dead-letter topic
/// @param record    with its offset there
/// @param origin    null if its headers do not name its source
public record DeadLetter(
        int partition, LogRecord record, @Nullable DeadLetterOrigin origin, State state) {}
