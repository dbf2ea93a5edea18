package io.millrace.rpc.replication;

import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// What a leader tells a follower about one partition. `PeerApi.LEADER_NOTICES` has a list of notices, and its
/// response has a byte for the [Answer] to each.
public sealed interface LeaderNotice {

    PartitionId partition();

    /// The leader's log is open: the follower has to fetch.
    record Awake(PartitionId partition) implements LeaderNotice {}

    /// The leader's log is dormant, and all its records are committed.
    ///
    /// @param brokerEpoch that of the follower, as the leader knows it
    /// @param lastEpoch   the leader epoch of the last record; -1 if there is none
    record Dormant(PartitionId partition, int leaderEpoch, long brokerEpoch, OffsetRange offsets, int lastEpoch)
            implements LeaderNotice {

        /// Whether a follower with these offsets would have nothing to fetch, truncate or delete. Logs that agree
        /// in the epoch of an offset agree before it.
        public boolean matches(long followerStart, long followerEnd, int followerLastEpoch) {
            return followerEnd == offsets.end()
                    && followerStart >= offsets.first()
                    && (followerStart == followerEnd || followerLastEpoch == lastEpoch);
        }
    }

    /// What a follower says to a notice. The order is part of the protocol.
    enum Answer {
        /// It wakes up, or has the dormant leader's log on its disk.
        AGREED,

        /// Its log differs from the dormant leader's log.
        DIFFERS,

        /// It cannot tell yet.
        LATER;

        public static ByteBuffer encode(List<Answer> answers) {
            var all = List.of(values());
            var out = ByteBuffer.allocate(answers.size());
            answers.forEach(answer -> out.put((byte) all.indexOf(answer)));
            return out.flip();
        }

        /// Reads all that remains of `in`.
        public static List<Answer> decode(ByteBuffer in) {
            var all = values();
            var answers = new ArrayList<Answer>();
            while (in.hasRemaining()) answers.add(all[in.get()]);
            return answers;
        }
    }

    static ByteBuffer encode(List<LeaderNotice> notices) {
        var out = ByteBuffer.allocate(notices.size() * (5 * Long.BYTES + 3 * Integer.BYTES + 1));
        for (var notice : notices) {
            var topic = notice.partition().topicId();
            out.putLong(topic.getMostSignificantBits())
                    .putLong(topic.getLeastSignificantBits())
                    .putInt(notice.partition().index());
            switch (notice) {
                case Awake _ -> out.put((byte) 0);
                case Dormant dormant ->
                    out.put((byte) 1)
                            .putInt(dormant.leaderEpoch)
                            .putLong(dormant.brokerEpoch)
                            .putLong(dormant.offsets.first())
                            .putLong(dormant.offsets.end())
                            .putInt(dormant.lastEpoch);
            }
        }
        return out.flip();
    }

    /// Reads all that remains of `in`.
    ///
    /// @throws IllegalArgumentException when it is malformed
    static List<LeaderNotice> decode(ByteBuffer in) {
        var notices = new ArrayList<LeaderNotice>();
        try {
            while (in.hasRemaining()) {
                var partition = new PartitionId(new Uuid(in.getLong(), in.getLong()), in.getInt());
                notices.add(
                        in.get() == 0
                                ? new Awake(partition)
                                : new Dormant(
                                        partition,
                                        in.getInt(),
                                        in.getLong(),
                                        new OffsetRange(in.getLong(), in.getLong()),
                                        in.getInt()));
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the notices of a leader are truncated", e);
        }
        return notices;
    }
}
