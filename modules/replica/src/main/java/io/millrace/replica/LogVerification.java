package io.millrace.replica;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.read.BatchExport;
import io.millrace.model.Promise;
import io.millrace.rpc.LeaderNotice.Answer;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads all local records of a partition from their files, in steps on file threads, for a [LeaderLogCheck]. Belongs
/// to the partition's loop.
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
            var answer = read(export);
            replication.executeOnLoop(() -> onRead(export, answer));
        });
        if (!isStarted) result.complete(Answer.LATER);
    }

    private Answer read(BatchExport export) {
        try (export) {
            export.read(STEP_BYTES, _ -> {});
            return Answer.AGREED;
        } catch (IOException e) {
            LOG.debug("partition {} cannot be read at offset {}", partition, export.nextOffset(), e);
            return e instanceof TransientDiskException ? Answer.LATER : Answer.DIFFERS;
        }
    }

    /// A step is repeated if retention or compaction has replaced its segment.
    private void onRead(BatchExport export, Answer answer) {
        if (partition.isOffline() || !partition.tiers().local().isUnchanged(export))
            continueAt(export.offsets().first());
        else if (answer == Answer.AGREED) continueAt(export.nextOffset());
        else result.complete(answer);
    }
}
