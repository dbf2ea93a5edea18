package io.millrace.queue.delay;

import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.RecordRangeReader;
import io.millrace.request.RecordRangeReader.Chunk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Reads single records of a partition that this node leads, wherever they are. Belongs to the partition's loop.
final class RecordLookup {

    private static final long MAX_READ_BYTES = 1 << 20;

    private final Shard shard;
    private final Partition partition;
    private final RecordRangeReader reader;
    private final List<Long> offsets;
    private final TreeSet<Long> sorted;
    private final ReadPause pause = new ReadPause();
    private final Map<Long, LogRecord> found = new HashMap<>();
    private final Promise<List<LogRecord>> result = new Promise<>();

    /// @param offsets not empty
    RecordLookup(Shard shard, Partition partition, RecordRangeReader reader, List<Long> offsets) {
        this.shard = shard;
        this.partition = partition;
        this.reader = reader;
        this.offsets = offsets;
        this.sorted = new TreeSet<>(offsets);
    }

    /// Completes with the records in the order of their offsets in the constructor; empty if some are deleted.
    /// Never completes if this node does not lead the partition any more.
    Promise<List<LogRecord>> find() {
        readFrom(sorted.getFirst());
        return result;
    }

    private void readFrom(long offset) {
        if (!partition.isLeader()) return;
        var range = new OffsetRange(offset, sorted.getLast() + 1);
        reader.read(shard, partition, range, sorted::contains, MAX_READ_BYTES).thenAccept(chunk -> {
            switch (chunk) {
                case Chunk.Failed _ -> shard.loop().schedule(pause.nextNs(), () -> readFrom(offset));
                case Chunk.Records(var records, long next) -> {
                    pause.reset();
                    for (var record : records) found.put(record.offset(), record);
                    var following = sorted.ceiling(next);
                    if (following == null) complete();
                    else Shards.execute(shard, () -> readFrom(following));
                }
            }
        });
    }

    private void complete() {
        var records = new ArrayList<LogRecord>();
        for (long offset : offsets) {
            var record = found.get(offset);
            if (record != null) records.add(record);
        }
        result.complete(records.size() == offsets.size() ? records : List.of());
    }
}
