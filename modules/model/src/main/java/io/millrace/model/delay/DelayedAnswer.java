package io.millrace.model.delay;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// The result of a [DelayedQuery].
public sealed interface DelayedAnswer {
    /// How many records wait, or were purged. Records of open transactions do not count.
    ///
    /// @param nextDueMs when the first of them is due, in milliseconds since 1970; [#NEVER] without records
    record Counted(long records, long nextDueMs) implements DelayedAnswer {
        public static final long NEVER = Long.MAX_VALUE;
        public static final Counted NONE = new Counted(0, NEVER);

        public Counted plus(Counted other) {
            return new Counted(records + other.records, Math.min(nextDueMs, other.nextDueMs));
        }

        /// [#nextDueMs]; empty without records.
        public Optional<Long> nextDue() {
            return nextDueMs == NEVER ? Optional.empty() : Optional.of(nextDueMs);
        }
    }

    /// @param records in the order of their positions
    /// @param hasMore whether records follow on the last record
    record Listed(List<DelayedRecord> records, boolean hasMore) implements DelayedAnswer {
        public Listed {
            records = List.copyOf(records);
        }

        /// Where the next page begins; empty if this page is the last.
        public Optional<DelayedPosition> next() {
            return hasMore ? Optional.of(records.getLast().position()) : Optional.empty();
        }
    }

    /// How many records with a key wait. Records of open transactions do not count.
    record Matched(long records) implements DelayedAnswer {}

    /// @param reason for the user
    record Failed(Errors code, String reason) implements DelayedAnswer {}
}
