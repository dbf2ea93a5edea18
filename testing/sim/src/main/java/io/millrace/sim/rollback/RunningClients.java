package io.millrace.sim.rollback;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.ProducerSession;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Site;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Applications that run throughout, and remember what the cluster has told them.
final class RunningClients {

    private static final int PATIENCE_MS = 1_000;
    private static final int MAX_PAUSE_MS = 300;

    /// An acknowledged record. Its text is unique.
    record Written(String topic, int partition, String text) {}

    private final Site site;
    private final SiteClient client;
    private final SplittableRandom random;
    private final Set<String> producers = new HashSet<>();
    private final Map<PartitionId, Integer> epochs = new LinkedHashMap<>();
    private final List<Written> acknowledged = new ArrayList<>();
    private int count;
    private boolean isStopped;

    RunningClients(Site site, SplittableRandom random) {
        this.site = site;
        this.client = new SiteClient(site, PATIENCE_MS);
        this.random = random;
    }

    /// Writes to random partitions until [#stop].
    void write() {
        if (isStopped) return;
        client.kafka.loop().execute(() -> client.kafka.schedule(1 + random.nextInt(MAX_PAUSE_MS), this::write));
        var topics = Operator.topics(site.image());
        if (topics.isEmpty()) return;
        var topic = topics.get(random.nextInt(topics.size()));
        count++;
        var record = new Written(topic.name(), random.nextInt(topic.partitions().size()), "<#" + count + "#>");
        int epoch = topic.partitions().get(record.partition()).leaderEpoch();
        client.produce(
                        record.topic(),
                        record.partition(),
                        client.batch(record.text()).build(),
                        null,
                        false)
                .thenAccept(outcome -> {
                    if (!outcome.isOk()) return;
                    acknowledged.add(record);
                    epochs.merge(new PartitionId(topic.id(), record.partition()), epoch, Math::max);
                    site.simulation()
                            .trace(() ->
                                    record + " has offset " + outcome.value().baseOffset());
                });
    }

    void stop() {
        isStopped = true;
    }

    /// In their order.
    List<Written> acknowledged() {
        return List.copyOf(acknowledged);
    }

    /// Starts a producer, which must differ from all earlier producers (H1).
    void startProducer(@Nullable String transactionalId) {
        ProducerSession.open(client, transactionalId, PATIENCE_MS).thenAccept(outcome -> {
            if (outcome.isOk() && !producers.add(outcome.value().toString()))
                throw new InvariantViolation("H1", outcome.value() + " is issued again");
        });
    }

    /// Kafka's clients ignore metadata with an earlier leader epoch than they know (H2).
    void checkEpochs(ClusterImage image) {
        epochs.forEach((id, epoch) -> image.partition(id)
                .filter(state -> state.leaderEpoch() < epoch)
                .ifPresent(state -> {
                    throw new InvariantViolation(
                            "H2", "clients know epoch %d of %s, which has %s".formatted(epoch, id, state));
                }));
    }
}
