package io.millrace.model.delay;

import java.nio.ByteBuffer;

/// What to do with the delayed records of a topic that wait.
public sealed interface DelayedQuery {
    /// Count them, and find when the first record is due.
    record Count() implements DelayedQuery {}

    /// List them in the order of their positions.
    ///
    /// @param after only records behind this position
    /// @param max   from 1 to [#MAX_RECORDS]
    record Page(DelayedPosition after, int max) implements DelayedQuery {
        public static final int MAX_RECORDS = 1_000;
        /// A page ends early when its records have this size.
        public static final long MAX_BYTES = 1 << 20;

        public Page {
            if (max < 1 || max > MAX_RECORDS) throw new IllegalArgumentException("a page of " + max + " records");
        }
    }

    /// Count those that a cancellation of this key would match.
    ///
    /// @param key       of at most [#MAX_KEY_BYTES]
    /// @param partition of the topic, or [#ALL_PARTITIONS]
    record Match(ByteBuffer key, int partition) implements DelayedQuery {
        public static final int ALL_PARTITIONS = -1;
        /// Waiting queries keep their keys in memory.
        public static final int MAX_KEY_BYTES = 4 << 10;

        public Match {
            if (key.remaining() > MAX_KEY_BYTES)
                throw new IllegalArgumentException("a key of " + key.remaining() + " bytes");
        }
    }

    /// Drop them all.
    ///
    /// @param needsBackup whether to refuse with `POLICY_VIOLATION` if the object store is meant to allow an undo,
    ///     and the topic cannot be saved there
    record Purge(boolean needsBackup) implements DelayedQuery {

        /// Drops them also without a backup.
        public Purge() {
            this(false);
        }
    }
}
