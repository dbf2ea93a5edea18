package io.millrace.log.directory;

import io.millrace.log.config.LogConfig;
import io.millrace.logdir.PartitionName;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;

/// A log to open.
///
/// @param earlier what the cluster knows about the records that the log had when this node last used it
/// @param loop    the event loop that the log is to belong to
public record LogRequest(PartitionName name, Uuid topicId, LogConfig config, EarlierRecords earlier, Executor loop) {

    /// The same for a log that begins anew, whatever the cluster knows.
    LogRequest asNew() {
        return new LogRequest(name, topicId, config, EarlierRecords.UNNEEDED, loop);
    }

    /// Whether there are records from when this node last used the log. This decides what happens if the partition
    /// directory is missing.
    public enum EarlierRecords {

        /// There were, and the cluster relies on them. They are lost: their offsets are quarantined, so that another
        /// replica restores them.
        EXPECTED,

        /// The log may be new. If it is not, the records that the write-ahead log still has are restored.
        POSSIBLE,

        /// If there were any, the cluster does not rely on them: this replica has yet to catch up. The log begins anew,
        /// with nothing of a replica that this node had before.
        UNNEEDED
    }
}
