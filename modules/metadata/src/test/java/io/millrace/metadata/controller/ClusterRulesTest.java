package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ClusterCommand.HashImage;
import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.ProducerIds;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ImageMismatchException;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.model.record.ProducerIdRanges;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ClusterRulesTest {

    private final TestController cluster = TestController.withNodes(1, 2, 3);

    @Test
    void aClusterIsCreatedOnce() {
        assertEquals(new Done(), cluster.execute(new CreateCluster("one")));
        assertEquals("one", cluster.image().clusterId());
        var refused = assertInstanceOf(Refused.class, cluster.execute(new CreateCluster("two")));
        assertEquals(Errors.INVALID_REQUEST, refused.code());
        assertEquals("one", cluster.image().clusterId());
    }

    @Test
    void aNewClusterIsAtTheNewestLevel() {
        assertEquals(ClusterLevel.INITIAL, cluster.image().level());
        cluster.execute(new CreateCluster("one"));
        assertEquals(ClusterLevel.NEWEST, cluster.image().level());
    }

    @Test
    void producerIdsAreAllocatedOnce() {
        assertEquals(new ProducerIds(0, 1000), cluster.execute(new AllocateProducerIds(1)));
        assertEquals(new ProducerIds(1000, 1000), cluster.execute(new AllocateProducerIds(2)));
        assertEquals(
                new Refused(Errors.BROKER_ID_NOT_REGISTERED, "Broker ID 9 is not currently registered"),
                cluster.execute(new AllocateProducerIds(9)));
    }

    @Test
    void anUpgradedClusterGoesOnToItsOwnProducerIdsAndRemembersTheSharedIds() {
        cluster.execute(new AllocateProducerIds(1));
        cluster.execute(new CreateCluster("one"));

        assertEquals(
                new ProducerIds(ProducerIdRanges.firstId("one") + 1000, 1000),
                cluster.execute(new AllocateProducerIds(1)));
        var fromSnapshot = ClusterImage.EMPTY.after(cluster.image().records(), 1);
        assertTrue(fromSnapshot.hasAssignedSharedId(999));
        assertFalse(fromSnapshot.hasAssignedSharedId(1000));
    }

    @Test
    void withoutForksTheSameImageGivesOutOtherProducerIdsLater() {
        cluster.execute(new CreateCluster("one"));
        cluster.apply(List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LARGE_CLUSTERS.number())));
        cluster.execute(new SetVoters(List.of(1, 2, 3)));
        long nowMs = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
        var command = new AllocateProducerIds(1);

        var lost = (ProducerIds) ClusterRules.allocateProducerIds(cluster.image(), command, nowMs)
                .response();
        var later = (ProducerIds) ClusterRules.allocateProducerIds(cluster.image(), command, nowMs + 1_000)
                .response();

        assertTrue(later.first() >= lost.first() + lost.count());
    }

    @Test
    void votersMustBeAnOddNumberOfKnownNodes() {
        assertEquals(new Done(), cluster.execute(new SetVoters(List.of(1, 2, 3))));
        assertEquals(List.of(1, 2, 3), cluster.image().properties().voters());
        assertEquals(List.of(), cluster.decide(new SetVoters(List.of(1, 2, 3))).records());
        for (var wrong : List.of(List.<Integer>of(), List.of(1, 2), List.of(1, 1, 2), List.of(9))) {
            assertInstanceOf(Refused.class, cluster.execute(new SetVoters(wrong)), wrong::toString);
        }
        assertEquals(List.of(1, 2, 3), cluster.image().properties().voters());
    }

    @Test
    void aDifferentImageIsDetectedByTheHash() {
        cluster.create("orders", 1, 2, 3);
        var hashed = cluster.decide(new HashImage()).records();
        assertEquals(
                cluster.image().hash(), cluster.image().after(hashed, 99).hash(), "the controller's image is its own");

        var bent = cluster.image().after(List.of(new TopicCreated(TestController.id("bills"), "bills")), 98);
        var mismatch = assertThrows(ImageMismatchException.class, () -> bent.after(hashed, 99));
        assertEquals(99, mismatch.index());
        assertEquals(cluster.image().hash(), mismatch.expected());
        assertEquals(bent.hash(), mismatch.actual());
    }

    @Test
    void theHashCoversOnlyTheRecordsBeforeIt() {
        var hashed = cluster.decide(new HashImage()).records().getFirst();
        var more = new TopicCreated(TestController.id("bills"), "bills");
        assertEquals(
                1, cluster.image().after(List.of(hashed, more), 99).topics().size());
        assertThrows(ImageMismatchException.class, () -> cluster.image().after(List.of(more, hashed), 99));
    }
}
