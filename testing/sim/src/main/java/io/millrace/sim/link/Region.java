package io.millrace.sim.link;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.PartitionId;
import io.millrace.model.link.MirrorState;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.BatchLineage;
import io.millrace.sim.cluster.CompactedBatches;
import io.millrace.sim.cluster.InvariantChecker;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.cluster.SiteFaults;
import io.millrace.sim.host.Host;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// One of the two clusters of a [LinkSimulation], with all that it has ever committed.
final class Region implements InvariantChecker.Listener {

    /// Is told what the cluster does.
    interface Observer {

        void onImage(Region region, ClusterImage before);

        /// Called before the batch is added to its history.
        default void onCommitted(Region region, History history, RecordBatch batch) {}
    }

    /// The committed batches of a partition. A truncation or a new topic id begins another history.
    static final class History {

        final TopicPartition name;
        final PartitionId id;
        final BatchLineage lineage;

        /// By the text of each record but tombstones.
        final Map<String, Long> offsets = new HashMap<>();

        long endOffset;

        /// The highest of any replica.
        long highWatermark;

        History(TopicPartition name, PartitionId id, BatchLineage lineage) {
            this.name = name;
            this.id = id;
            this.lineage = lineage;
        }
    }

    final Site site;
    final SiteFaults faults;
    private final List<Observer> observers = new ArrayList<>();
    private final Map<PartitionId, History> histories = new LinkedHashMap<>();
    private final Set<String> everCommitted = new HashSet<>();
    private ClusterImage image = ClusterImage.EMPTY;

    Region(Site site, SplittableRandom random) {
        this.site = site;
        this.faults = new SiteFaults(site, this, random);
    }

    void addObserver(Observer observer) {
        observers.add(observer);
    }

    @Override
    public void onImage(ClusterImage newImage) {
        var before = image;
        image = newImage;
        for (var history : histories.values())
            history.lineage.onRemoteLog(image.remoteLogs().of(history.id));
        observers.forEach(observer -> observer.onImage(this, before));
    }

    @Override
    public void onReplica(Host host, Partition replica, @Nullable BatchLineage lineage) {
        if (lineage == null || replica.isOffline()) return;
        var history = histories.get(replica.id());
        if (history == null || history.lineage != lineage) {
            history =
                    new History(new TopicPartition(replica.topic(), replica.id().index()), replica.id(), lineage);
            histories.put(replica.id(), history);
        }
        history.highWatermark = Math.max(history.highWatermark, replica.highWatermark());
        if (replica.highWatermark() <= history.endOffset || !LinkRunSpec.TOPICS.contains(replica.topic())) return;
        for (var batch : lineage.committedFrom(history.endOffset)) add(history, batch);
    }

    private void add(History history, RecordBatch batch) {
        observers.forEach(observer -> observer.onCommitted(this, history, batch));
        history.endOffset = batch.endOffset();
        if (batch.isControl()) return;
        for (var record : CompactedBatches.records(batch).values())
            everCommitted.add(SiteClient.text(record) + "@" + record.offset());
    }

    /// The newest image that any node has had.
    ClusterImage image() {
        return image;
    }

    /// Null if no replica of the partition was open yet.
    @Nullable
    History history(TopicPartition partition) {
        return image.topic(partition.topic())
                .map(topic -> histories.get(new PartitionId(topic.id(), partition.partition())))
                .orElse(null);
    }

    long highWatermark(TopicPartition partition) {
        var history = history(partition);
        return history == null ? 0 : history.highWatermark;
    }

    boolean hasEverCommitted(String text, long offset) {
        return everCommitted.contains(text + "@" + offset);
    }

    List<TopicPartition> partitions(String topic) {
        int count = image.topic(topic).map(found -> found.partitions().size()).orElse(0);
        return IntStream.range(0, count)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    /// Of the topics that clients write.
    List<TopicPartition> partitions() {
        return LinkRunSpec.TOPICS.stream()
                .flatMap(topic -> partitions(topic).stream())
                .toList();
    }

    /// Whether the topics that clients write are mirrors in such states.
    boolean areMirrors(Predicate<MirrorState> states) {
        return LinkRunSpec.TOPICS.stream()
                .allMatch(name -> image.topic(name)
                        .map(topic -> image.links().mirror(topic.id()))
                        .map(Mirror::state)
                        .filter(states)
                        .isPresent());
    }

    /// Whether every node knows such a link.
    boolean hasLinkEverywhere(Predicate<Link> condition) {
        return site.knowsEverywhere(known -> known.links().all().stream().anyMatch(condition));
    }

    /// All topics that are or were mirrors.
    Stream<MirroredTopic> mirrors() {
        return image.links().mirrors().keySet().stream().flatMap(id -> MirroredTopic.find(image, id).stream());
    }

    MirrorPartition mirrorState(TopicPartition partition) {
        return image.links()
                .partition(new PartitionId(
                        image.topic(partition.topic()).orElseThrow().id(), partition.partition()));
    }

    void trace(Supplier<String> what) {
        site.simulation().trace(what);
    }

    @Override
    public String toString() {
        return "cluster " + site;
    }
}
