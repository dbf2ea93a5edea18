package io.millrace.broker.fetch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;

/// An incremental fetch session (KIP-227): the partitions that one client fetches, kept between its requests, so
/// that each request contains only changes.
///
/// A partition that returned records moves to the end of the order. So the byte limit of the response does not
/// starve the others.
final class FetchSession {

    /// How many characters of a topic name count as another partition. The names of existing topics are shorter,
    /// but a client may send longer ones.
    private static final int NAME_CHARS_PER_WEIGHT = 250;

    /// A partition as the client identifies it: by topic name up to version 12, by topic id and an empty name
    /// since 13.
    ///
    /// Keys are comparable, so that a hash map stays fast even if a client chooses keys whose hash codes collide.
    record Key(String topic, Uuid topicId, int partition) implements Comparable<Key> {

        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::topicId).thenComparing(Key::topic).thenComparingInt(Key::partition);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }

        /// As how many partitions the key counts: one with a very long topic name takes the memory of several.
        private int weight() {
            return 1 + topic.length() / NAME_CHARS_PER_WEIGHT;
        }
    }

    /// The requested position in one partition, and the offsets that the client was sent last.
    static final class Position {

        private final Key key;
        private FetchPartition requested;
        private long sentHighWatermark = -1;
        private long sentLogStartOffset = -1;

        Position(Key key, FetchPartition requested) {
            this.key = key;
            this.requested = requested;
        }

        Key key() {
            return key;
        }

        FetchPartition requested() {
            return requested;
        }

        /// Forgets the sent offsets, because an error is sent: the next result without an error counts as new.
        void clearSent() {
            sentHighWatermark = -1;
            sentLogStartOffset = -1;
        }

        /// Remembers the offsets that are sent. True if they differ from those sent before.
        boolean updateSent(long highWatermark, long logStart) {
            boolean isNew = highWatermark != sentHighWatermark || logStart != sentLogStartOffset;
            sentHighWatermark = highWatermark;
            sentLogStartOffset = logStart;
            return isNew;
        }
    }

    private final int id;
    private final boolean usesTopicIds;
    private final LinkedHashMap<Key, Position> positions = new LinkedHashMap<>();
    private final long createdNs;
    private int weight;
    private int nextEpoch = 1;
    private long lastUsedNs;

    FetchSession(int id, boolean usesTopicIds, long nowNs) {
        this.id = id;
        this.usesTopicIds = usesTopicIds;
        this.createdNs = nowNs;
        this.lastUsedNs = nowNs;
    }

    int id() {
        return id;
    }

    boolean usesTopicIds() {
        return usesTopicIds;
    }

    int nextEpoch() {
        return nextEpoch;
    }

    long createdNs() {
        return createdNs;
    }

    long lastUsedNs() {
        return lastUsedNs;
    }

    int size() {
        return positions.size();
    }

    /// The number of partitions; those with very long topic names count several times.
    int weight() {
        return weight;
    }

    /// Starts the next fetch of this session. The largest epoch is followed by 1, because 0 means "new session".
    void startFetch(long nowNs) {
        nextEpoch = nextEpoch == Integer.MAX_VALUE ? 1 : nextEpoch + 1;
        lastUsedNs = nowNs;
    }

    /// Applies the changes of a request: partitions that are added, updated or forgotten.
    void update(FetchRequestData request) {
        for (var topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                var key = new Key(topic.topic(), topic.topicId(), partition);
                if (positions.remove(key) != null) weight -= key.weight();
            }
        }
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                partition.unknownTaggedFields().clear(); // do not keep their memory in the session
                var key = new Key(topic.topic(), topic.topicId(), partition.partition());
                var existing = positions.get(key);
                if (existing == null) {
                    positions.put(key, new Position(key, partition));
                    weight += key.weight();
                } else {
                    existing.requested = partition;
                }
            }
        }
    }

    List<Position> positions() {
        return new ArrayList<>(positions.values());
    }

    void moveToBack(Position position) {
        if (positions.remove(position.key(), position)) positions.put(position.key(), position);
    }

    /// The positions of a request without a session.
    static List<Position> positionsOf(FetchRequestData request) {
        var session = new FetchSession(0, false, 0);
        session.update(request);
        return session.positions();
    }
}
