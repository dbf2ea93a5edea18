package io.millrace.coordinator.group.state;

import io.millrace.model.DeletedUnread;
import io.millrace.model.EmptyRange;
import org.apache.kafka.common.Uuid;

/// A committed offset of a group for one partition.
///
/// @param offset       the next offset to read
/// @param leaderEpoch  of the last record read, -1 if the client sent none; or [#COPIED]
/// @param metadata     text from the client, may be empty
/// @param commitTimeMs milliseconds since 1970
/// @param expireTimeMs when it expires, if an old client set its own retention; else -1
/// @param topicId      `Uuid.ZERO_UUID` if unknown
public record CommittedOffset(
        long offset,
        int leaderEpoch,
        String metadata,
        long commitTimeMs,
        long expireTimeMs,
        Uuid topicId,
        DeletedUnread deleted,
        EmptyRange empty) {

    /// In place of the leader epoch: a link has copied the offset from another cluster. It never replaces an
    /// offset that was committed here. Clients neither send nor see this value.
    public static final int COPIED = -2;

    /// In a commit: stored as [#COPIED], but replaces any offset. For a topic that becomes a mirror.
    public static final int HANDED_TO_LINK = -3;

    /// In a commit: stored as [#COPIED], but replaces any offset in a topic that no member reads. For a group that
    /// has gone on in another region.
    public static final int MOVED_ON = -4;

    /// In a commit: stored without a leader epoch, in place of any offset. For a topic that is being restored.
    public static final int RESTORED = -5;

    /// Of a group that has lost no records.
    public CommittedOffset(
            long offset, int leaderEpoch, String metadata, long commitTimeMs, long expireTimeMs, Uuid topicId) {
        this(offset, leaderEpoch, metadata, commitTimeMs, expireTimeMs, topicId, DeletedUnread.NONE, EmptyRange.NONE);
    }

    public CommittedOffset with(DeletedUnread count) {
        return new CommittedOffset(offset, leaderEpoch, metadata, commitTimeMs, expireTimeMs, topicId, count, empty);
    }

    public CommittedOffset with(EmptyRange range) {
        return new CommittedOffset(offset, leaderEpoch, metadata, commitTimeMs, expireTimeMs, topicId, deleted, range);
    }

    /// See [EmptyRange#firstUnread].
    public long firstUnread() {
        return empty.firstUnread(offset);
    }

    /// The same offset, committed at another time. An expiration time keeps its distance.
    public CommittedOffset committedAt(long timeMs) {
        long newExpireTimeMs = expireTimeMs < 0 ? expireTimeMs : Math.max(0, expireTimeMs + timeMs - commitTimeMs);
        return new CommittedOffset(offset, leaderEpoch, metadata, timeMs, newExpireTimeMs, topicId, deleted, empty);
    }

    /// Whether this can be an offset of topic `id`: true unless both ids are known and differ.
    public boolean mayBelongTo(Uuid id) {
        return id.equals(Uuid.ZERO_UUID) || topicId.equals(Uuid.ZERO_UUID) || topicId.equals(id);
    }
}
