package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelayLogCodec;
import io.millrace.coordinator.delay.DelayLogEntry;
import io.millrace.coordinator.delay.DelaySchedule;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.Shard;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.request.FileTaskRunner;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds batches of delayed records, with the compression that their producer has chosen. What takes long is done
/// on a file thread.
final class DelayBatches {

    private static final Logger LOG = LoggerFactory.getLogger(DelayBatches.class);

    /// An event loop compresses batches up to this size.
    private static final int MAX_BYTES_ON_LOOP = 16 << 10;

    private static final int NOT_COMPRESSED = 0;

    private final BatchCodecs codecs;
    private final FileTaskRunner fileTasks;

    DelayBatches(ShardContext context) {
        this.codecs = context.codecs();
        this.fileTasks = FileTaskRunner.of(context);
    }

    /// A batch for `__delayed_records`.
    static BatchBuilder ofEntry(DelayLogEntry entry, List<LogRecord> records, long nowMs) {
        var builder = new BatchBuilder().add(DelayLogCodec.encode(entry, nowMs));
        records.forEach(builder::add);
        return builder;
    }

    /// @param codec numbered as in the attributes of a batch
    /// @return completes on the loop of `caller`
    Promise<ByteBuffer> build(Shard caller, BatchBuilder builder, int codec) {
        if (codec == NOT_COMPRESSED || builder.maxSizeBytes() <= MAX_BYTES_ON_LOOP)
            return Promise.completed(buildNow(builder, codec));
        return fileTasks
                .submit(caller, () -> buildNow(builder, codec), builder::build, _ -> {})
                .orElseGet(() -> Promise.completed(
                        builder.maxSizeBytes() > DelaySchedule.MAX_SMALL_BYTES
                                ? buildNow(builder, codec)
                                : builder.build()));
    }

    /// The same on the calling thread.
    ByteBuffer buildNow(BatchBuilder builder, int codec) {
        if (codec == NOT_COMPRESSED) return builder.build();
        try {
            return builder.compress(codecs.compressor(), codec, TopicConfig.defaultLevel(codec))
                    .orElseGet(builder::build);
        } catch (MalformedRecords e) {
            LOG.error("delayed records cannot be compressed with codec {}", codec, e);
            return builder.build();
        }
    }
}
