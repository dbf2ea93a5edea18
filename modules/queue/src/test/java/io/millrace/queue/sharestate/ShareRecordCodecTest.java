package io.millrace.queue.sharestate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.OffsetSet;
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
import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateKey;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ShareRecordCodecTest {

    private static final SharePartition PARTITION = new SharePartition("Abrechnung \u00e4", new Uuid(4, 5), 7);
    private static final List<StateBatch> BATCHES = List.of(
            new StateBatch(new OffsetRange(10, 11), DeliveryState.AVAILABLE, 3),
            new StateBatch(new OffsetRange(12, 20), DeliveryState.ARCHIVED, 5));
    private static final Snapshot SNAPSHOT = new Snapshot(PARTITION, 1, new ShareState(2, 3, 10, 8, BATCHES), 400, 500);

    @Test
    void snapshotsAreWrittenAsKafkaWritesThem() {
        var key = new ShareSnapshotKey()
                .setGroupId(PARTITION.group())
                .setTopicId(PARTITION.topicId())
                .setPartition(7);
        var value = new ShareSnapshotValue()
                .setSnapshotEpoch(1)
                .setStateEpoch(2)
                .setLeaderEpoch(3)
                .setStartOffset(10)
                .setCreateTimestamp(400)
                .setWriteTimestamp(500)
                .setStateBatches(List.of(
                        new ShareSnapshotValue.StateBatch()
                                .setFirstOffset(10)
                                .setLastOffset(10)
                                .setDeliveryCount((short) 3),
                        new ShareSnapshotValue.StateBatch()
                                .setFirstOffset(12)
                                .setLastOffset(19)
                                .setDeliveryState((byte) 4)
                                .setDeliveryCount((short) 5)));
        var unknownCount =
                new Snapshot(PARTITION, 1, new ShareState(2, 3, 10, ShareState.UNKNOWN_COUNT, BATCHES), 400, 500);
        assertWritten(MessageUtil.toCoordinatorTypePrefixedByteBuffer(key), value(value), unknownCount);
        value.setDeliveryCompleteCount(8);
        assertWritten(MessageUtil.toCoordinatorTypePrefixedByteBuffer(key), value(value), SNAPSHOT);
        assertWritten(MessageUtil.toCoordinatorTypePrefixedByteBuffer(key), null, new Deleted(PARTITION));
    }

    /// Kafka's reader skips the tagged fields.
    @Test
    void pausesAndFinishedRecordsAreTaggedFields() {
        var paused = List.of(
                new StateBatch(new OffsetRange(10, 20), DeliveryState.AVAILABLE, 1, new Pause(7, 3)),
                new StateBatch(
                        new OffsetRange(20, 21), DeliveryState.AVAILABLE, 0, Pause.NONE, new RecordLock("a", 5, 9)));
        var progress = new Progress(OffsetSet.EMPTY.with(12, 14), 10);
        var snapshot = new Snapshot(PARTITION, 1, new ShareState(2, 3, 10, 2, paused, progress), 400, 500);

        for (var record : List.of(new Update(PARTITION, 1, 3, 10, 2, paused, progress), snapshot)) {
            var written = ShareRecordCodec.encode(record, 0);
            assertEquals(Optional.of(record), ShareRecordCodec.decode(written.key(), written.value()));
        }
        var value = Objects.requireNonNull(ShareRecordCodec.encode(snapshot, 0).value());
        var kafka = new ShareSnapshotValue(new ByteBufferAccessor(value.position(Short.BYTES)), (short) 0);
        assertEquals(2, kafka.deliveryCompleteCount());
        assertEquals(19, kafka.stateBatches().getFirst().lastOffset());
    }

    @Test
    void updatesAreWrittenAsKafkaWritesThem() {
        var key = new ShareUpdateKey()
                .setGroupId(PARTITION.group())
                .setTopicId(PARTITION.topicId())
                .setPartition(7);
        var value = new ShareUpdateValue()
                .setSnapshotEpoch(1)
                .setLeaderEpoch(3)
                .setStartOffset(10)
                .setDeliveryCompleteCount(1)
                .setStateBatches(List.of(new ShareUpdateValue.StateBatch()
                        .setFirstOffset(10)
                        .setLastOffset(10)
                        .setDeliveryCount((short) 3)));
        assertWritten(
                MessageUtil.toCoordinatorTypePrefixedByteBuffer(key),
                value(value),
                new Update(PARTITION, 1, 3, 10, 1, BATCHES.subList(0, 1)));
        assertWritten(
                MessageUtil.toCoordinatorTypePrefixedByteBuffer(key),
                value(new ShareUpdateValue()
                        .setSnapshotEpoch(1)
                        .setLeaderEpoch(4)
                        .setStartOffset(-1)),
                new Update(PARTITION, 1, 4, ShareState.UNKNOWN_OFFSET, ShareState.UNKNOWN_COUNT, List.of()));
    }

    private static ByteBuffer value(Message value) {
        return MessageUtil.toVersionPrefixedByteBuffer((short) 0, value);
    }

    private static void assertWritten(ByteBuffer key, @Nullable ByteBuffer value, ShareRecord record) {
        var written = ShareRecordCodec.encode(record, 99);
        assertEquals(99, written.timestampMs());
        assertEquals(key, written.key());
        if (value == null) assertNull(written.value());
        else assertEquals(value, written.value());
        assertEquals(Optional.of(record), ShareRecordCodec.decode(written.key(), written.value()));
    }

    @Test
    void anyBytesAreDecodedOrRejected() {
        long seed = Seeds.any();
        var random = new Random(seed);
        LogRecord good = ShareRecordCodec.encode(SNAPSHOT, 0);
        for (int i = 0; i < 50_000; i++) {
            try {
                ShareRecordCodec.decode(corrupt(random, good.key()), corrupt(random, good.value()));
            } catch (IllegalArgumentException e) {
                assertEquals(IllegalArgumentException.class, e.getClass(), "seed " + seed);
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ", round " + i, e);
            }
        }
    }

    private static ByteBuffer corrupt(Random random, @Nullable ByteBuffer good) {
        var bytes = new byte[Objects.requireNonNull(good).remaining()];
        good.duplicate().get(bytes);
        for (int i = random.nextInt(4); i > 0; i--) bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        return ByteBuffer.wrap(bytes, 0, random.nextInt(5) == 0 ? random.nextInt(bytes.length) : bytes.length);
    }
}
