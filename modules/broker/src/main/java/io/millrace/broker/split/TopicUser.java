package io.millrace.broker.split;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.activity.ClientIdentity;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The topics that a connection has used. Belongs to the connection's loop.
final class TopicUser {

    /// A connection with more topics counts as a user of all, and a further topic is sampled in place of an idle
    /// topic.
    private static final int MAX_TOPICS = 64;

    private final ClientIdentity client;
    private final ClientLibrary library;
    private final Set<Uuid> topics = new HashSet<>();
    private final SequencedMap<Uuid, TopicWriter> writers = new LinkedHashMap<>();
    private final RefusedBatches refused = new RefusedBatches();
    private boolean mustStayOpen;
    private long throttledUntilNs;

    TopicUser(ClientIdentity client, long nowNs) {
        this.client = client;
        this.library = ClientLibrary.of(client);
        this.mustStayOpen = !library.survivesDisconnect();
        this.throttledUntilNs = nowNs;
    }

    ClientIdentity client() {
        return client;
    }

    ClientLibrary library() {
        return library;
    }

    RefusedBatches refused() {
        return refused;
    }

    void onUsed(Uuid topic) {
        if (topics.size() <= MAX_TOPICS) topics.add(topic);
    }

    boolean uses(Uuid topic) {
        return topics.size() > MAX_TOPICS || topics.contains(topic);
    }

    /// Closing the connection would lose records or locks.
    void keepOpen() {
        mustStayOpen = true;
    }

    boolean mustStayOpen() {
        return mustStayOpen;
    }

    void setThrottledUntil(long timeNs) {
        throttledUntilNs = timeNs;
    }

    /// For how long a quota still keeps it from producing.
    long pauseNs(long nowNs) {
        return Math.max(0, throttledUntilNs - nowNs);
    }

    /// Null if the keys of this topic are not looked at.
    @Nullable
    TopicWriter writer(ClusterImage image, Topic topic, KeySamples samples, long nowNs) {
        var writer = writers.get(topic.id());
        if (writer != null) return writer;
        onUsed(topic.id());
        var layout = KeyLayout.of(image, topic);
        if (writers.size() == MAX_TOPICS) {
            var next = writers.pollFirstEntry();
            if (!layout.checksEveryKey() && !next.getValue().isIdle(nowNs)) {
                writers.putLast(next.getKey(), next.getValue());
                return null;
            }
        }
        writer = new TopicWriter(samples.create(client, layout, nowNs), layout, image.index());
        writers.put(topic.id(), writer);
        return writer;
    }
}
