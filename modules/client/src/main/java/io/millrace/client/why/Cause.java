package io.millrace.client.why;

import io.millrace.model.NameText;
import java.util.Locale;

/// One reason why a group is behind or a topic not writable.
///
/// @param summary what is wrong, in sentences
/// @param advice  what to do; it leads up to the command
/// @param command mends the cause, or shows more if only the application can; empty if a name cannot be typed
public record Cause(Kind kind, String summary, String advice, String command) {

    /// In the order in which causes are named: a cause comes before what may follow from it.
    public enum Kind {
        CUT_OFF,
        NO_LEADER,
        READ_ONLY,
        DISK_FULL,
        DISK_FAILED,
        DISK_QUOTA,
        TOO_FEW_REPLICAS,
        PAUSED,
        MISSING_RIGHT,
        MISSING_TOPIC,
        CLOCK_SKEW,
        REFUSED,
        QUOTA,
        NOT_POLLING,
        REBALANCES,
        NO_MEMBERS,
        OPEN_TRANSACTION,
        STALLED,
        SPLIT_WAIT,
        IGNORED_HEADER,
        HOT_KEY,
        HOT_PARTITION,
        NOT_COMMITTING,
        SLOW,
        NOT_ASSIGNED,
        OPEN_SPLIT,
        DELETED_UNREAD,
        PARTITIONER,
        LATE_BATCHES,
        SPLIT_WAIT_ENDED,
        SHARED_CLIENT_ID,
        DEMOTED,
        OUT_OF_SYNC;

        /// The name in JSON.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Texts contain names that clients have chosen, and are shown in terminals.
    public Cause {
        summary = NameText.printable(summary);
    }
}
