package io.millrace.broker.split;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.activity.ClientIdentity;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The topics that a connection has used. Belongs to the connection's loop.
final class TopicUser {

    /// A connection with more topics counts as a user of all, and a further topic is sampled in place of an idle
    /// topic.
    private static final int MAX_TOPICS = 64;

    /// librdkafka asks for the metadata of its topics every five minutes, on any of its connections.
    private static final long REFRESH_INTERVAL_NS = Duration.ofSeconds(305).toNanos();

    private final ClientIdentity client;
    private final ClientLibrary library;
    private final long createdNs;
    private final Set<Uuid> topics = new HashSet<>();
    private final SequencedMap<Uuid, TopicWriter> writers = new LinkedHashMap<>();
    private final RefusedBatches refused = new RefusedBatches();
    private boolean mustStayOpen;
    private boolean isClosed;
    private long throttledUntilNs;
    private @Nullable Long refreshedNs;

    TopicUser(ClientIdentity client, long nowNs) {
        this.client = client;
        this.library = ClientLibrary.of(client);
        this.mustStayOpen = !library.survivesDisconnect();
        this.createdNs = nowNs;
        this.throttledUntilNs = nowNs;
    }

    ClientIdentity client() {
        return client;
    }

    ClientLibrary library() {
        return library;
    }

    long ageNs(long nowNs) {
        return nowNs - createdNs;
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

    /// The client gets the metadata of the topics that `isAsked`.
    void onMetadata(ClusterImage image, Predicate<Uuid> isAsked, long nowNs) {
        refreshedNs = nowNs;
        writers.forEach((id, writer) -> {
            if (isAsked.test(id))
                image.topic(id)
                        .ifPresent(topic -> writer.onKnown(topic.partitions().size()));
        });
    }

    /// Whether the client may have used this connection for its last refresh.
    boolean hasRefreshedHere(long nowNs) {
        return refreshedNs != null && nowNs - refreshedNs < REFRESH_INTERVAL_NS;
    }

    /// Whether it is among the [StaleWriters] of a topic.
    boolean isStale(Topic topic) {
        var writer = library.missesGrowthWhenIdle() ? writers.get(topic.id()) : null;
        return writer != null && writer.isStale(topic);
    }

    /// The connection is closed, or takes no more records until it is.
    void onClosed() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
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
