package io.millrace.sim.link;

import io.millrace.model.Promise;
import io.millrace.sim.client.SiteAdmin;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.link.LinkRunSpec.Feature;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Deletes records and adds partitions where the topics are written, and moves partitions in both clusters.
final class TopicChanges {

    private static final int MAX_PARTITIONS = 3;

    private final LinkRun run;
    private final SplittableRandom random;
    private final Function<Region, SiteClient> clients;

    TopicChanges(LinkRun run, SplittableRandom random) {
        this.run = run;
        this.random = random;
        clients = run.newClients(1_000);
    }

    void start() {
        if (run.spec.has(Feature.DELETED_RECORDS)) run.repeat(random, 4_000, this::deleteRecords);
        if (run.spec.has(Feature.ADDED_PARTITIONS)) run.repeat(random, 8_000, this::addPartition);
        if (run.spec.has(Feature.MOVED_PARTITIONS)) run.repeat(random, 4_000, this::movePartition);
    }

    private Promise<?> deleteRecords() {
        var region = run.primary();
        var partition = anyOf(region.partitions(LinkRunSpec.EVENTS));
        long before = Math.max(0, region.highWatermark(partition) - random.nextInt(12));
        region.trace(() -> "the records of %s before %d are to be deleted".formatted(partition, before));
        run.ledger.onDeleting(partition, before);
        return admin(region).deleteRecords(partition.topic(), partition.partition(), before);
    }

    private Promise<?> addPartition() {
        var region = run.primary();
        int count = region.partitions(LinkRunSpec.EVENTS).size() + 1;
        if (count > MAX_PARTITIONS) return Promise.completed(true);
        region.trace(() -> "%s is to get %d partitions".formatted(LinkRunSpec.EVENTS, count));
        return admin(region).setPartitionCount(LinkRunSpec.EVENTS, count);
    }

    private Promise<?> movePartition() {
        var region = anyOf(run.regions);
        int size = region.site.size();
        if (size == 1 || region.partitions().isEmpty()) return Promise.completed(true);
        var partition = anyOf(region.partitions());
        int first = random.nextInt(size);
        var replicas =
                IntStream.range(0, 3).mapToObj(i -> 1 + (first + i) % size).toList();
        region.trace(() -> "%s is to move to %s".formatted(partition, replicas));
        return admin(region).move(partition.topic(), partition.partition(), replicas);
    }

    private SiteAdmin admin(Region region) {
        return new SiteAdmin(clients.apply(region));
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
