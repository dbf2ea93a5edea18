package io.millrace.tiering.write;

import io.millrace.metadata.image.ObjectId;

/// Hands out the ids of the objects that one leader writes in its epoch: consecutive numbers from a random start.
public final class ObjectIds {

    private final int leaderEpoch;
    private final long firstNonce;
    private long count;

    public ObjectIds(int leaderEpoch, long firstNonce) {
        this.leaderEpoch = leaderEpoch;
        this.firstNonce = firstNonce;
    }

    public ObjectId next() {
        return new ObjectId(leaderEpoch, firstNonce + count++);
    }

    public int leaderEpoch() {
        return leaderEpoch;
    }

    /// How many ids have been handed out.
    public long count() {
        return count;
    }

    /// Whether this leader has handed an id out.
    public boolean contains(ObjectId id) {
        return id.leaderEpoch() == leaderEpoch && Long.compareUnsigned(id.nonce() - firstNonce, count) < 0;
    }

    /// Whether an id is of an earlier epoch, or among the first `count` of this leader.
    public boolean isBefore(ObjectId id, long count) {
        long index = id.nonce() - firstNonce;
        return id.leaderEpoch() < leaderEpoch || (id.leaderEpoch() == leaderEpoch && index >= 0 && index < count);
    }
}
