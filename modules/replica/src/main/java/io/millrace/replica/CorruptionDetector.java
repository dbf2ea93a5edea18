package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.RepeatedFetches;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices that readers of a partition meet corrupt records, and has these restored from another replica
/// ([CorruptReplicas]). Without one, the log is verified, so that it is known which records are lost.
///
/// Most corruption is found when records are read from the disk. If a follower or a consumer fetches the same
/// offset again and again, what it gets may be corrupt as well, so that is verified.
final class CorruptionDetector {

    /// At least this long after a failed read, another one is logged, and the log verified again.
    private static final long MIN_REPORT_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(CorruptionDetector.class);

    private final Partition partition;
    private final Log log;
    private final ShardReplication replication;
    private final RepeatedFetches consumerFetches = new RepeatedFetches();
    private boolean hasFailed;
    private long lastReportNs;

    CorruptionDetector(Partition partition, Log log, ShardReplication replication) {
        this.partition = partition;
        this.log = log;
        this.replication = replication;
    }

    /// A reader fetches from `offset` on.
    void onFetch(ReadContext reader, long offset) {
        boolean isStuck = switch (reader) {
            case ReadContext.Follower follower -> partition.role().onFetch(follower, offset);
            case ReadContext.Consumer _ ->
                offset < partition.highWatermark()
                        && consumerFetches.isStuck(offset, replication.clock().monotonicNs());
            case ReadContext.Local _ -> false;
        };
        if (isStuck) verify(offset);
    }

    private void verify(long offset) {
        log.reader()
                .verification(offset)
                .ifPresent(lookup -> replication.runLookup(lookup, partition.reader()::completeLookup));
    }

    /// The records at `offset` cannot be read, and not for a reason that passes.
    void onReadFailure(long offset, IOException cause) {
        long nowNs = replication.clock().monotonicNs();
        if (!hasFailed || nowNs - lastReportNs >= MIN_REPORT_INTERVAL_NS) {
            LOG.warn(
                    "partition {} cannot be read at offset {}: {}. {}",
                    partition,
                    offset,
                    cause.getMessage(),
                    mayBeRestored()
                            ? "Another node is asked to lead, and the records are fetched from it"
                            : "Its log is verified now, to find out which records are lost");
            partition.maintenance().markSuspect();
            hasFailed = true;
            lastReportNs = nowNs;
        }
        if (partition.leadership().isSingleReplica() || partition.hasCorruptRecords()) return;
        // if it is not started, the next failure starts it
        replication.runBlocking(() -> {
            quarantine(offset);
            replication.executeOnLoop(() -> replication.onCorrupt(partition));
        });
    }

    private void quarantine(long offset) {
        try {
            log.quarantineUnreadable(offset);
        } catch (IOException e) {
            LOG.warn(
                    "it could not be recorded that {} is corrupt at offset {}; trying again later",
                    partition,
                    offset,
                    e);
        }
    }

    /// Whether another replica may restore the corrupt records of this one.
    boolean mayBeRestored() {
        return !partition.leadership().isSingleReplica() && replication.mayBeRestored(partition);
    }
}
