package io.millrace.sim.scenario;

import io.millrace.model.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An appended batch with a link to the batch before it. All batches ever appended to a partition form a tree;
/// the log is one path through it, and appending after a truncation starts a new branch.
final class BatchNode {

    private static final int LEADER_EPOCH_POSITION = 12;
    private static final int BASE_SEQUENCE_POSITION = 53;

    final @Nullable BatchNode previous;
    final long baseOffset;
    final long endOffset;
    final long producerId;
    private final byte[] bytes;
    private final RecordBatch batch;

    private BatchNode(@Nullable BatchNode previous, byte[] bytes) {
        this.previous = previous;
        this.bytes = bytes;
        this.batch = new RecordBatch(ByteBuffer.wrap(bytes), 0);
        this.baseOffset = batch.baseOffset();
        this.endOffset = batch.endOffset();
        this.producerId = batch.producerId();
    }

    /// Creates the node for `batch` as the log stores it, with its base offset and leader epoch.
    static BatchNode append(@Nullable BatchNode previous, long baseOffset, int leaderEpoch, RecordBatch batch) {
        var bytes = new byte[batch.sizeBytes()];
        batch.bytes().get(bytes);
        ByteBuffer.wrap(bytes).putLong(0, baseOffset).putInt(LEADER_EPOCH_POSITION, leaderEpoch);
        return new BatchNode(previous, bytes);
    }

    int sizeBytes() {
        return bytes.length;
    }

    int leaderEpoch() {
        return batch.partitionLeaderEpoch();
    }

    short producerEpoch() {
        return batch.producerEpoch();
    }

    int baseSequence() {
        return batch.baseSequence();
    }

    int lastSequence() {
        return batch.lastSequence();
    }

    /// Whether `other` holds exactly the bytes of this batch at `position`.
    boolean matches(byte[] other, int position) {
        return position + bytes.length <= other.length
                && Arrays.equals(bytes, 0, bytes.length, other, position, position + bytes.length);
    }

    /// The batch as its producer would resend it.
    RecordBatch toRecordBatch() {
        return batch;
    }

    /// This batch with another base sequence.
    RecordBatch withSequence(int sequence) {
        var other = ByteBuffer.wrap(bytes.clone());
        other.putInt(BASE_SEQUENCE_POSITION, sequence);
        return new RecordBatch(other, 0);
    }

    @Override
    public String toString() {
        return batch.toString();
    }
}
