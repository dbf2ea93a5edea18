package io.millrace.replica.read;

import io.millrace.log.read.TimeLookup;
import org.apache.kafka.common.protocol.Errors;

/// The result of a search by time.
public sealed interface TimeResult {

    TimeResult NONE = new None();
    TimeResult UNAVAILABLE = new Failed(Errors.KAFKA_STORAGE_ERROR);

    record Found(TimeLookup.Result record) implements TimeResult {}

    /// There is no such record.
    record None() implements TimeResult {}

    record Failed(Errors code) implements TimeResult {}
}
