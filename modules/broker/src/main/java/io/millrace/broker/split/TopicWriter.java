package io.millrace.broker.split;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import java.time.Duration;

/// What is known of one connection's writes to one topic. Belongs to the connection's loop.
final class TopicWriter {

    /// These are all sampled, and later a batch in each interval.
    private static final int FIRST_BATCHES = 16;
    private static final long INTERVAL_NS = Duration.ofSeconds(5).toNanos();

    private static final long IDLE_NS = Duration.ofMinutes(1).toNanos();

    private final KeySample sample;
    private KeyLayout layout;
    private long imageIndex;
    private int sampledBatches;
    private long sampledNs;

    /// The number of partitions that the topic had when this connection was last refused.
    private int refusedAtCount;

    /// The client knows of at least so many partitions, or has been made to ask.
    private int knownCount;

    TopicWriter(KeySample sample, KeyLayout layout, long imageIndex) {
        this.sample = sample;
        this.layout = layout;
        this.imageIndex = imageIndex;
        this.knownCount = layout.count();
    }

    KeySample sample() {
        return sample;
    }

    KeyLayout layout(ClusterImage image, Topic topic) {
        if (imageIndex != image.index()) layout = KeyLayout.of(image, topic);
        imageIndex = image.index();
        return layout;
    }

    /// Whether the next batch is to be sampled, which it then counts as.
    boolean takeSample(long nowNs) {
        if (sampledBatches == FIRST_BATCHES && nowNs - sampledNs < INTERVAL_NS) return false;
        sampledBatches = Math.min(FIRST_BATCHES, sampledBatches + 1);
        sampledNs = nowNs;
        return true;
    }

    boolean isIdle(long nowNs) {
        return nowNs - sampledNs > IDLE_NS;
    }

    /// True once for each growth.
    boolean takeRefusal() {
        boolean isFirst = refusedAtCount != layout.count();
        refusedAtCount = layout.count();
        return isFirst;
    }

    void onKnown(int count) {
        knownCount = Math.max(knownCount, count);
    }

    /// Whether it has keys to keep in order, and has given no sign of knowing the last growth in key order.
    boolean isStale(Topic topic) {
        return knownCount < topic.partitions().size()
                && topic.splits().isGrowing()
                && knownCount <= topic.splits().growths().getLast().from()
                && sample.hasOrderedKeys();
    }
}
