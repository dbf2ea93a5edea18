package io.millrace.replica;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.read.BatchExport;
import io.millrace.model.Promise;
import io.millrace.rpc.replication.LeaderNotice.Answer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads all local records of a partition from their files, in steps on file threads, for a [LeaderLogCheck].
/// Belongs to the partition's loop.
final class LogVerification {

    private static final int STEP_BYTES = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(LogVerification.class);

    private final Partition partition;
    private final ShardReplication replication;
    private final long endOffset;
    private final Promise<Answer> result = new Promise<>();

    private LogVerification(Partition partition, ShardReplication replication) {
        this.partition = partition;
        this.replication = replication;
        this.endOffset = partition.log().writtenEnd();
    }

    /// Completes with `AGREED` if all records are intact, with `DIFFERS` if some are not, and else with `LATER`.
    static Promise<Answer> run(Partition partition, ShardReplication replication) {
        var verification = new LogVerification(partition, replication);
        verification.continueAt(0);
        return verification.result;
    }

    private void continueAt(long offset) {
        long next = Math.max(offset, partition.log().startOffset());
        if (!partition.isLeader()) result.complete(Answer.LATER);
        else if (partition.hasCorruptRecords()) result.complete(Answer.DIFFERS);
        else if (next >= endOffset) result.complete(Answer.AGREED);
        else step(partition.tiers().local().export(next, endOffset));
    }

    private void step(BatchExport export) {
        partition.usage().onUsed();
        boolean isStarted = replication.runBlocking(() -> {
            var failure = read(export);
            replication.executeOnLoop(() -> onRead(export, failure));
        });
        if (!isStarted) result.complete(Answer.LATER);
    }

    /// Null if the records are intact.
    private static @Nullable IOException read(BatchExport export) {
        try (export) {
            export.read(STEP_BYTES, _ -> {});
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    /// A step is repeated if retention or compaction has replaced its segment.
    private void onRead(BatchExport export, @Nullable IOException failure) {
        if (partition.isOffline() || !partition.tiers().local().isUnchanged(export))
            continueAt(export.offsets().first());
        else if (failure == null) continueAt(export.nextOffset());
        else if (failure instanceof TransientDiskException) {
            LOG.debug("partition {} is verified later", partition, failure);
            result.complete(Answer.LATER);
        } else {
            partition.reader().onCorruptBatch(export.nextOffset(), failure);
            result.complete(Answer.DIFFERS);
        }
    }
}
