package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.Pause;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.RecordLock;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareRecord;
import io.millrace.coordinator.sharestate.ShareRecord.Deleted;
import io.millrace.coordinator.sharestate.ShareRecord.Snapshot;
import io.millrace.coordinator.sharestate.ShareRecord.Update;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.model.DeletedUnread;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.LogRecord;
import io.millrace.model.statemachine.Ephemeral;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the records of `__share_group_state`, byte for byte as Kafka 4.4 writes them, but
/// for the [ProgressFields] and the [RecordLockField].
///
/// A key starts with its type: 0 for a snapshot, 1 for an update. A value starts with its version, which is 0. A
/// snapshot without value is a deletion. Records of other types are skipped.
final class ShareRecordCodec {

    private static final int SNAPSHOT_KEY = 0;
    private static final int UPDATE_KEY = 1;
    private static final int VALUE_VERSION = 0;

    /// The number of records in a final state; missing if it is not known.
    private static final int COMPLETE_COUNT_TAG = 0;

    private ShareRecordCodec() {}

    /// @param record      not an [Ephemeral] one, which is never written
    /// @param timestampMs the record's timestamp in the log
    static LogRecord encode(ShareRecord record, long timestampMs) {
        return switch (record) {
            case Snapshot snapshot ->
                LogRecord.of(timestampMs, key(SNAPSHOT_KEY, snapshot.partition()), value(snapshot));
            case Update update -> LogRecord.of(timestampMs, key(UPDATE_KEY, update.partition()), value(update));
            case Deleted(var partition) -> LogRecord.of(timestampMs, key(SNAPSHOT_KEY, partition), null);
            case Ephemeral _ ->
                throw new IllegalArgumentException("this record is never written to the log: " + record);
        };
    }

    /// Returns the record, or empty if its type is skipped.
    ///
    /// @throws IllegalArgumentException if the bytes are malformed
    static Optional<ShareRecord> decode(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        if (key == null) throw new IllegalArgumentException("a record of __share_group_state has no key");
        var in = new KafkaFieldReader(key);
        int type = in.int16();
        if (type != SNAPSHOT_KEY && type != UPDATE_KEY) return Optional.empty();
        var partition = new SharePartition(in.string(false), in.uuid(), in.int32());
        if (value == null) return type == SNAPSHOT_KEY ? Optional.of(new Deleted(partition)) : Optional.empty();
        var fields = new KafkaFieldReader(value);
        int version = fields.int16();
        if (version != VALUE_VERSION)
            throw new IllegalArgumentException("unsupported version of a record's value: " + version);
        return Optional.of(type == SNAPSHOT_KEY ? snapshot(partition, fields) : update(partition, fields));
    }

    /// A state without its epochs, which mean nothing in another cluster.
    static ByteBuffer encodeState(ShareState state) {
        var head = new KafkaFieldWriter().int64(state.startOffset());
        return batchesAndTags(head, state.batches(), state.completeCount(), state.progress());
    }

    /// @throws IllegalArgumentException if the bytes are malformed
    static ShareState decodeState(ByteBuffer bytes) {
        var in = new KafkaFieldReader(bytes);
        long startOffset = in.int64();
        var batches = batches(in);
        var tags = in.tags();
        return new ShareState(0, 0, startOffset, completeCount(tags), batches, progress(tags));
    }

    private static ByteBuffer key(int type, SharePartition partition) {
        return new KafkaFieldWriter()
                .int16(type)
                .string(partition.group())
                .uuid(partition.topicId())
                .int32(partition.partition())
                .toBuffer();
    }

    private static ByteBuffer value(Snapshot snapshot) {
        var state = snapshot.state();
        var out = new KafkaFieldWriter()
                .int16(VALUE_VERSION)
                .int32(snapshot.snapshotEpoch())
                .int32(state.epoch())
                .int32(state.leaderEpoch())
                .int64(state.startOffset())
                .int64(snapshot.createdMs())
                .int64(snapshot.writtenMs());
        return batchesAndTags(out, state.batches(), state.completeCount(), state.progress());
    }

    private static ByteBuffer value(Update update) {
        var out = new KafkaFieldWriter()
                .int16(VALUE_VERSION)
                .int32(update.snapshotEpoch())
                .int32(update.leaderEpoch())
                .int64(update.startOffset());
        return batchesAndTags(out, update.batches(), update.completeCount(), update.progress());
    }

    private static ByteBuffer batchesAndTags(
            KafkaFieldWriter out, List<StateBatch> batches, int completeCount, Progress progress) {
        out.arrayLength(batches.size());
        for (var batch : batches) {
            out.int64(batch.offsets().first())
                    .int64(batch.offsets().end() - 1)
                    .int8(batch.state().number())
                    .int16(batch.deliveryCount());
            if (!batch.lock().equals(RecordLock.NONE))
                out.varint(1).tag(PrivateTag.RECORD_LOCK.number(), RecordLockField.toBytes(batch.lock()));
            else if (batch.pause().equals(Pause.NONE)) out.varint(0);
            else out.varint(1).tag(PrivateTag.PROGRESS.number(), ProgressFields.toBytes(batch.pause()));
        }
        boolean isKnown = completeCount != ShareState.UNKNOWN_COUNT;
        boolean hasProgress = !progress.equals(Progress.NONE);
        boolean hasDeleted = !progress.deleted().equals(DeletedUnread.NONE);
        out.varint((isKnown ? 1 : 0) + (hasProgress ? 1 : 0) + (hasDeleted ? 1 : 0));
        if (isKnown) out.tag(COMPLETE_COUNT_TAG, new KafkaFieldWriter().int32(completeCount));
        if (hasProgress) out.tag(PrivateTag.PROGRESS.number(), ProgressFields.toBytes(progress));
        if (hasDeleted) out.tag(PrivateTag.DELETED_UNREAD.number(), DeletedUnreadField.toBytes(progress.deleted()));
        return out.toBuffer();
    }

    private static Snapshot snapshot(SharePartition partition, KafkaFieldReader in) {
        int snapshotEpoch = in.int32();
        int epoch = in.int32();
        int leaderEpoch = in.int32();
        long startOffset = in.int64();
        long createdMs = in.int64();
        long writtenMs = in.int64();
        var batches = batches(in);
        var tags = in.tags();
        var state = new ShareState(epoch, leaderEpoch, startOffset, completeCount(tags), batches, progress(tags));
        return new Snapshot(partition, snapshotEpoch, state, createdMs, writtenMs);
    }

    private static Update update(SharePartition partition, KafkaFieldReader in) {
        int snapshotEpoch = in.int32();
        int leaderEpoch = in.int32();
        long startOffset = in.int64();
        var batches = batches(in);
        var tags = in.tags();
        return new Update(
                partition, snapshotEpoch, leaderEpoch, startOffset, completeCount(tags), batches, progress(tags));
    }

    private static List<StateBatch> batches(KafkaFieldReader in) {
        int count = in.arrayLength(true);
        var batches = new ArrayList<StateBatch>();
        for (; count > 0; count--) {
            var offsets = new OffsetRange(in.int64(), in.int64() + 1);
            var state = DeliveryState.of((byte) in.int8());
            int deliveryCount = in.int16();
            var tags = in.tags();
            batches.add(new StateBatch(
                    offsets,
                    state,
                    deliveryCount,
                    ProgressFields.pause(tags.get(PrivateTag.PROGRESS.number())),
                    RecordLockField.parse(tags.get(PrivateTag.RECORD_LOCK.number()))));
        }
        return List.copyOf(batches);
    }

    private static int completeCount(Map<Integer, ByteBuffer> tags) {
        var tag = tags.get(COMPLETE_COUNT_TAG);
        return tag == null ? ShareState.UNKNOWN_COUNT : new KafkaFieldReader(tag).int32();
    }

    private static Progress progress(Map<Integer, ByteBuffer> tags) {
        return ProgressFields.progress(tags.get(PrivateTag.PROGRESS.number()), DeletedUnreadField.read(tags));
    }
}
