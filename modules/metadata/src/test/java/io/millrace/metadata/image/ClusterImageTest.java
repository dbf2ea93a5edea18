package io.millrace.metadata.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Images built from explicit records, and from random histories whose seed is in the failure message.
class ClusterImageTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final Uuid BILLS = new Uuid(2, 2);
    private static final PartitionState ON_ONE = PartitionState.ofReplicas(List.of(1));

    private final ClusterImage twoTopics = ClusterImage.EMPTY.after(
            List.of(
                    new TopicCreated(ORDERS, "orders"),
                    new PartitionCreated(ORDERS, 0, ON_ONE),
                    new PartitionCreated(ORDERS, 1, ON_ONE),
                    new TopicCreated(BILLS, "bills"),
                    new PartitionCreated(BILLS, 0, ON_ONE),
                    new ConfigSet(ConfigResource.topic("orders"), "retention.ms", "5")),
            7);

    @Test
    void aSnapshotAndTheFollowingRecordsEqualTheWholeHistory() {
        for (int round = 0; round < 30; round++) {
            long seed = new Random().nextLong();
            var cluster = new RandomCluster(seed);
            for (int i = 0; i < 100; i++) cluster.step();
            var snapshot = cluster.image();
            var tail = new ArrayList<MetadataRecord>();
            for (int i = 0; i < 50; i++) tail.addAll(cluster.step());

            var restored = ClusterImage.EMPTY.after(snapshot.records(), snapshot.index());
            assertEquals(snapshot.records(), restored.records(), () -> "seed " + seed);
            assertEquals(snapshot.hash(), restored.hash(), () -> "seed " + seed);

            var now = cluster.image();
            assertEquals(now.records(), restored.after(tail, now.index()).records(), () -> "seed " + seed);
            var replayed = ClusterImage.EMPTY.after(cluster.history(), now.index());
            assertEquals(now.records(), replayed.records(), () -> "seed " + seed);
            assertEquals(
                    ClusterImage.EMPTY.after(now.records(), 1).settingsBytes(),
                    now.settingsBytes(),
                    () -> "seed " + seed);
            assertEquals(now.hash(), replayed.hash(), () -> "seed " + seed);
        }
    }

    @Test
    void theHashDependsOnTheContentsAlone() {
        var later = twoTopics.after(List.of(), 8);
        assertEquals(twoTopics.hash(), later.hash());
        assertNotEquals(
                twoTopics.hash(),
                twoTopics
                        .after(List.of(new PartitionChanged(ORDERS, 1, ON_ONE.nextEpoch())), 8)
                        .hash());
    }

    @Test
    void anImageIsImmutable() {
        var before = twoTopics.records();
        var after = twoTopics.after(
                List.of(
                        new TopicDeleted(BILLS),
                        new PartitionChanged(ORDERS, 0, ON_ONE.nextEpoch()),
                        new ConfigUnset(ConfigResource.topic("orders"), "retention.ms")),
                8);
        assertEquals(before, twoTopics.records());
        assertEquals(8, after.index());
        assertTrue(after.topic("bills").isEmpty());
        assertTrue(after.topic(BILLS).isEmpty());
        assertTrue(after.config(ConfigResource.topic("orders")).isEmpty());
        assertEquals(1, after.topic(ORDERS).orElseThrow().partitions().get(0).leaderEpoch());
        assertThrows(UnsupportedOperationException.class, () -> after.topics().clear());
    }

    @Test
    void unchangedTopicsAreSharedBetweenImages() {
        var after = twoTopics.after(List.of(new PartitionChanged(ORDERS, 0, ON_ONE.nextEpoch())), 8);
        assertSame(twoTopics.topic("bills").orElseThrow(), after.topic("bills").orElseThrow());
    }

    @Test
    void deletingATopicDeletesItsSettings() {
        var after = twoTopics.after(List.of(new TopicDeleted(ORDERS)), 8);
        assertTrue(after.config(ConfigResource.Kind.TOPIC, "orders").isEmpty());
        assertTrue(after.configuredResources().isEmpty());
    }

    @Test
    void aRecreatedTopicHasAnotherId() {
        var again = new Uuid(3, 3);
        var after = twoTopics.after(
                List.of(
                        new TopicDeleted(ORDERS),
                        new TopicCreated(again, "orders"),
                        new PartitionCreated(again, 0, ON_ONE)),
                8);
        assertEquals(again, after.topic("orders").orElseThrow().id());
        assertTrue(after.topic(ORDERS).isEmpty());

        var delta = after.deltaSince(twoTopics);
        assertEquals(List.of(again), delta.created().stream().map(Topic::id).toList());
        assertEquals(List.of(ORDERS), delta.deleted().stream().map(Topic::id).toList());
    }

    @Test
    void aTopicCreatedAndDeletedInOneBatchIsRememberedAsDeleted() {
        var id = new Uuid(4, 4);
        var created = new TopicCreated(id, "brief");
        var deleted = new TopicDeleted(id);
        var atOnce = twoTopics.after(List.of(created, deleted), 9);
        assertEquals(
                twoTopics.after(List.of(created), 8).after(List.of(deleted), 9).records(), atOnce.records());
        assertTrue(atOnce.topic("brief").isEmpty());
        assertTrue(atOnce.wasDeleted(id));
    }

    @Test
    void onlyRecentDeletionsAreRemembered() {
        var image = twoTopics.after(List.of(new TopicDeleted(BILLS)), 8);
        assertTrue(image.wasDeleted(BILLS));
        assertFalse(image.wasDeleted(ORDERS));
        var again = ClusterImage.EMPTY.after(image.records(), 8);
        assertTrue(again.wasDeleted(BILLS), "a snapshot knows");
        assertEquals(image.hash(), again.hash());

        for (int i = 0; i < Tombstones.MAX_SIZE; i++) {
            var id = new Uuid(77, i);
            image = image.after(List.of(new TopicCreated(id, "brief"), new TopicDeleted(id)), 9 + i);
        }
        assertFalse(image.wasDeleted(BILLS), "not for ever");
        assertTrue(image.wasDeleted(new Uuid(77, 0)));
    }

    @Test
    void aDeltaContainsExactlyTheChanges() {
        var after = twoTopics.after(
                List.of(
                        new PartitionChanged(ORDERS, 1, ON_ONE.nextEpoch()),
                        new PartitionCreated(ORDERS, 2, ON_ONE),
                        new ConfigSet(ConfigResource.topic("bills"), "retention.ms", "9")),
                8);
        var delta = after.deltaSince(twoTopics);
        assertEquals(List.of(), delta.created());
        assertEquals(List.of(), delta.deleted());
        assertEquals(1, delta.changed().size());
        assertEquals(List.of(1, 2), delta.changed().get(0).partitions());
        assertEquals("orders", delta.changed().get(0).now().name());
        assertEquals(List.of(ConfigResource.topic("bills")), List.copyOf(delta.configs()));
        assertFalse(delta.nodesChanged());

        assertTrue(twoTopics.deltaSince(after).changed().get(0).partitions().contains(1));
        assertEquals(List.of(), List.copyOf(after.deltaSince(after).configs()));
    }

    @Test
    void aDeltaFromTheEmptyImageCreatesEverything() {
        var node = new Node(1, new Uuid(9, 9), new Uuid(9, 10), "", List.of(), NodeState.ACTIVE);
        var delta = twoTopics.after(List.of(new NodeRegistered(node)), 8).deltaSince(ClusterImage.EMPTY);
        assertEquals(2, delta.created().size());
        assertTrue(delta.nodesChanged());
        assertEquals(List.of(ConfigResource.topic("orders")), List.copyOf(delta.configs()));
    }

    @Test
    void contradictingRecordsAreRejected() {
        for (var wrong : List.<MetadataRecord>of(
                new TopicCreated(ORDERS, "other"),
                new TopicCreated(new Uuid(5, 5), "orders"),
                new TopicDeleted(new Uuid(5, 5)),
                new PartitionCreated(ORDERS, 3, ON_ONE),
                new PartitionChanged(ORDERS, 2, ON_ONE),
                new PartitionChanged(new Uuid(5, 5), 0, ON_ONE),
                new ProducerIdsAllocated(1, 0))) {
            assertThrows(IllegalArgumentException.class, () -> twoTopics.after(List.of(wrong), 8), wrong::toString);
        }
    }

    @Test
    void theCountsAndTheHashOfPartitionsFollowEveryChange() {
        var cluster = new RandomCluster(1);
        for (int i = 0; i < 500; i++) {
            cluster.step();
            var all = cluster.image().topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .toList();
            int leaderless =
                    (int) all.stream().filter(state -> !state.hasLeader()).count();
            int reassigning =
                    (int) all.stream().filter(PartitionState::isReassigning).count();
            assertEquals(
                    new PartitionCounts(
                            all.size(),
                            leaderless,
                            reassigning,
                            all.stream()
                                    .flatMap(state -> state.replicas().stream())
                                    .collect(Collectors.toMap(node -> node, _ -> 1, Integer::sum))),
                    cluster.image().partitionCounts());
            var restored = ClusterImage.EMPTY.after(cluster.image().records(), 1);
            assertEquals(
                    restored.topicsImage().totals(),
                    cluster.image().topicsImage().totals());
        }
    }

    @Test
    void replicasKeepTheirIdsWhetherTheyArePackedOrNot() {
        for (var ids : List.of(List.of(0), List.of(3, 0, 1, 65_534), List.of(1, 65_535), List.of(1, 2, 3, 4, 5))) {
            var replicas = PartitionState.ofReplicas(ids).replicas();
            assertEquals(ids, replicas);
            assertEquals(ids.hashCode(), replicas.hashCode());
            assertTrue(replicas.containsAll(ids));
            assertFalse(replicas.contains(PartitionState.NO_LEADER));
        }
    }

    @Test
    void theHashOfLargeClustersCoversEveryFieldOfAPartition() {
        var one = List.of(1);
        var none = List.<Integer>of();
        var states = List.of(
                new PartitionState(none, none, none, 0, 0, 0),
                new PartitionState(one, none, none, 0, 0, 0),
                new PartitionState(none, one, none, 0, 0, 0),
                new PartitionState(none, none, one, 0, 0, 0),
                new PartitionState(none, none, none, 1, 0, 0),
                new PartitionState(none, none, none, 0, 1, 0),
                new PartitionState(none, none, none, 0, 0, 1),
                new PartitionState(none, none, none, 0, 0, 0, new ReplicaMove(one, none)),
                new PartitionState(none, none, none, 0, 0, 0, new ReplicaMove(one, one)),
                new PartitionState(none, none, none, 0, 0, 0, ReplicaMove.NONE, new Verification(one, none, -1)),
                new PartitionState(none, none, none, 0, 0, 0, ReplicaMove.NONE, new Verification(none, one, -1)),
                new PartitionState(none, none, none, 0, 0, 0, ReplicaMove.NONE, new Verification(none, none, 0)));
        var level = new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LARGE_CLUSTERS.number());
        var hashes = states.stream()
                .map(state -> twoTopics
                        .after(List.of(level, new PartitionChanged(ORDERS, 0, state)), 8)
                        .hash())
                .toList();

        assertEquals(states.size(), Set.copyOf(hashes).size());
        assertEquals(858037515502081485L, hashes.getLast(), "nodes of different releases compare this hash");
    }

    @Test
    void aNameCollidesWithATopicOrAViewUntilItsDeletion() {
        var id = new Uuid(5, 1);
        var view = new TopicView("a_v", new Uuid(5, 2), id, TopicViewTest.filter("a = 'b'"));
        var image = ClusterImage.EMPTY.after(
                List.of(new TopicCreated(id, "a.b_c"), new MetadataRecord.ViewCreated(view)), 1);
        assertEquals(Optional.of("a.b_c"), image.findCollision("a_b.c"));
        assertEquals(Optional.of("a_v"), image.findCollision("a.v"));
        assertEquals(Optional.empty(), image.findCollision("a.b_c"));

        var later = image.after(List.of(new TopicDeleted(id)), 2);
        assertEquals(Optional.empty(), later.findCollision("a_b.c"));
        assertEquals(Optional.empty(), later.findCollision("a.v"));
    }
}
