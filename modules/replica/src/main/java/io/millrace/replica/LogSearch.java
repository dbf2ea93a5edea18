package io.millrace.replica;

import io.millrace.log.directory.DormantLog;
import io.millrace.log.directory.LogDirectories;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Finds out for new slots whether their logs have to be opened, many in one task of a file thread. Belongs to the
/// shard's loop.
final class LogSearch {

    /// A log that a client waits for is opened after at most so many.
    private static final int MAX_BATCH_SLOTS = 250;

    private final LogDirectories directories;
    private final ShardReplication replication;
    private final BiConsumer<PartitionSlot, @Nullable DormantLog> onResult;
    private final ArrayDeque<PartitionSlot> queue = new ArrayDeque<>();
    private int searchingCount;

    /// @param onResult gets null for a log that has to be opened
    LogSearch(
            LogDirectories directories,
            ShardReplication replication,
            BiConsumer<PartitionSlot, @Nullable DormantLog> onResult) {
        this.directories = directories;
        this.replication = replication;
        this.onResult = onResult;
    }

    void add(PartitionSlot slot) {
        queue.add(slot);
    }

    /// The number of slots without a result.
    int size() {
        return queue.size() + searchingCount;
    }

    /// Starts the next batch, unless a batch is running.
    void searchNext(Runnable whenDone) {
        if (searchingCount > 0 || queue.isEmpty()) return;
        var batch = new ArrayList<PartitionSlot>();
        while (!queue.isEmpty() && batch.size() < MAX_BATCH_SLOTS) batch.add(queue.remove());
        searchingCount = batch.size();
        replication.callOnFileThread(
                () -> batch.stream()
                        .map(slot -> Optional.ofNullable(directories.findDormant(slot.id.topicId(), slot.name())))
                        .toList(),
                found -> {
                    searchingCount = 0;
                    for (int i = 0; i < batch.size(); i++)
                        onResult.accept(batch.get(i), found.get(i).orElse(null));
                    whenDone.run();
                });
    }
}
