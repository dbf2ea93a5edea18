package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.DeleteRecordsTask;
import io.millrace.coordinator.sharestate.InspectLogTask;
import io.millrace.coordinator.sharestate.ShareCommand;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.statemachine.BackgroundTask;
import io.millrace.replica.Shard;
import io.millrace.replica.host.TaskExecutor;
import java.io.IOException;
import java.util.LinkedHashSet;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the background tasks of a share coordinator: deletes the records of its partition that it does not need
/// any more. Belongs to the partition's loop.
final class ShareLogPruner implements TaskExecutor<ShareCommand> {

    private static final Logger LOG = LoggerFactory.getLogger(ShareLogPruner.class);

    private final Shard shard;
    private final PartitionId id;

    ShareLogPruner(Shard shard, PartitionId id) {
        this.shard = shard;
        this.id = id;
    }

    @Override
    public Promise<ShareCommand> run(BackgroundTask<ShareCommand> task) {
        return Promise.completed(
                switch (task) {
                    case InspectLogTask(var topics) -> {
                        var deleted = new LinkedHashSet<Uuid>();
                        for (var topic : topics)
                            if (shard.image().readableTopic(topic).isEmpty()) deleted.add(topic);
                        yield new ShareCommand.LogInspected(endOffset(), deleted);
                    }
                    case DeleteRecordsTask(var pruning) -> {
                        deleteBefore(pruning.endOffset());
                        yield new ShareCommand.LogPruned(pruning);
                    }
                    default -> throw new IllegalArgumentException("unknown task " + task);
                });
    }

    /// 0 if the partition is not open: then nothing is deleted.
    private long endOffset() {
        var partition = shard.partitionIfOpen(id.topicId(), id.index());
        return partition == null ? 0 : partition.logEndOffset();
    }

    private void deleteBefore(long offset) {
        var partition = shard.partitionIfOpen(id.topicId(), id.index());
        if (partition == null || !partition.isLeader()) return;
        try {
            var start = partition.deletions().deleteBefore(offset);
            LOG.debug("partition {}-{} now starts at offset {}", partition.topic(), id.index(), start);
        } catch (IOException e) {
            LOG.warn("cannot delete old records of partition {}-{}", partition.topic(), id.index(), e);
        }
    }
}
