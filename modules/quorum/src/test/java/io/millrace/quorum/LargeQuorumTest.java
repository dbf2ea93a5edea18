package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.controller.SkippedEpochs;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.quorum.image.ImageWorker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// The controller and the loader with many partitions. The test decides when the worker runs.
class LargeQuorumTest {

    private static final Uuid INCARNATION = new Uuid(1, 1);

    private final ManualLoop loop = new ManualLoop();
    private final SimulatedMetadataLog.Agreement agreement = new SimulatedMetadataLog.Agreement(loop);
    private final SimulatedMetadataLog log = new SimulatedMetadataLog(agreement);
    private final ArrayDeque<Runnable> work = new ArrayDeque<>();
    private final ImageWorker worker = new ImageWorker(loop, work::add);
    private final List<ControllerResponse> responses = new ArrayList<>();

    @Test
    void aNodeWithMorePartitionsThanAnEntryHoldsIsFenced() throws IOException {
        var quorum = withPartitions(130_000, ClusterLevel.LARGE_CLUSTERS);
        long before = quorum.image().index();

        assertEquals(new Done(), loop.await(quorum.submit(new FenceNode(1, INCARNATION, "test"), loop)));

        assertEquals(130_000, quorum.image().partitionCounts().leaderless());
        assertTrue(
                Objects.requireNonNull(quorum.recentEntries()).after(before).isPresent(),
                "other nodes need no whole image");
    }

    @Test
    void commandsAreDecidedInTheirOrderOutsideTheLoop() throws IOException {
        var controller = controllerOf(withPartitions(3_000, ClusterLevel.NEWEST).image());
        controller.decide(new AllocateProducerIds(1), responses::add);
        controller.appendEmptyEntry();
        controller.decide(new AllocateProducerIds(1), responses::add);
        assertEquals(1, work.size());

        runWorker();
        controller.onCommitted(new MetadataLoader.Applied(ClusterImage.EMPTY, new EntryId(1, 3), List.of(), null));

        var first = assertInstanceOf(ControllerResponse.ProducerIds.class, responses.getFirst());
        assertEquals(List.of(first, new ControllerResponse.ProducerIds(first.first() + 1_000, 1_000)), responses);
    }

    @Test
    void theEndOfATermRefusesUndecidedCommandsOnce() throws IOException {
        var controller = controllerOf(withPartitions(3_000, ClusterLevel.NEWEST).image());
        controller.decide(new AllocateProducerIds(1), responses::add);
        controller.decide(new AllocateProducerIds(1), responses::add);

        controller.endTerm();
        runWorker();

        assertEquals(Collections.nCopies(2, LocalController.notController()), responses);
    }

    @Test
    void oneEntrySkipsTheEpochsOfAllPartitions() throws IOException {
        var image = withVoter(25_000);
        controllerOf(image).startTerm(101, false);

        assertEquals(2, runWorker(), "the records, and their entry");
        var skipped = image.after(SkippedEpochs.of(image, 0, 101), image.index());
        for (var state : skipped.topic("orders").orElseThrow().partitions())
            assertEquals((1 << 30) + 100, state.leaderEpoch());
    }

    @Test
    void epochsAreNotSkippedAgainIfAnEarlierAttemptIsCommittedMeanwhile() throws IOException {
        var image = withVoter(3_000);
        var controller = controllerOf(image);
        controller.startTerm(101, false);
        controller.onCommitted(new MetadataLoader.Applied(image, new EntryId(101, 1), List.of(), null));

        assertEquals(1, runWorker(), "the records, but no entry");
    }

    @Test
    void fetchesShareAnImageThatIsNotOlderThanTheirRequests() throws IOException {
        var images = new ArrayList<>(
                List.of(withPartitions(3_000, ClusterLevel.NEWEST).image()));
        var fullImages = new FullImages(images::getLast, () -> 1, worker);
        var first = fullImages.response();
        images.add(images.getLast().after(List.of(), 99));
        var second = fullImages.response();
        var third = fullImages.response();

        assertEquals(2, runWorker());
        assertEquals(
                images.getFirst().index(),
                QuorumMessages.FetchMetadataResponse.decode(first.value()).index());
        assertEquals(
                99, QuorumMessages.FetchMetadataResponse.decode(second.value()).index());
        assertEquals(
                99, QuorumMessages.FetchMetadataResponse.decode(third.value()).index());
    }

    @Test
    void olderReleasesGetAnImageThatTheyCanRead() throws IOException {
        var image = withPartitions(3_000, ClusterLevel.COMPLETE_CUTOVERS).image();
        var response = new FullImages(() -> image, () -> 1, worker).response();
        runWorker();

        assertEquals(
                ByteBuffer.wrap(new ImageSnapshot(EntryId.NONE, image).encode()),
                QuorumMessages.FetchMetadataResponse.decode(response.value()).bytes());
    }

    /// Returns the number of tasks.
    private int runWorker() {
        int count = 0;
        for (; !work.isEmpty(); count++) {
            work.remove().run();
            loop.runQueued();
        }
        return count;
    }

    private LocalController controllerOf(ClusterImage image) {
        agreement.hold();
        var controller = new LocalController(
                log, new Controller(new PermissiveConfigSchema()), loop, new RealClock(), worker, _ -> {});
        controller.onCommitted(new MetadataLoader.Applied(image, EntryId.NONE, List.of(), null));
        controller.startTerm(1, false);
        return controller;
    }

    private ClusterImage withVoter(int partitions) throws IOException {
        var image = withPartitions(partitions, ClusterLevel.NEWEST).image();
        return image.after(List.of(new MetadataRecord.VotersChanged(List.of(1))), image.index());
    }

    private Quorum withPartitions(int count, ClusterLevel level) throws IOException {
        var topic = new Uuid(2, 2);
        var records = new ArrayList<MetadataRecord>(List.of(
                new ClusterCreated("one"),
                new FeatureLevelSet(ClusterLevel.FEATURE, level.number()),
                new NodeRegistered(new Node(1, INCARNATION, Uuid.ONE_UUID, "", List.of(), NodeState.ACTIVE)),
                new TopicCreated(topic, "orders")));
        var state = PartitionState.ofReplicas(List.of(1)).inEpoch(1 << 30);
        for (int i = 0; i < count; i++) records.add(new PartitionCreated(topic, i, state));
        agreement.append(new LogEntry(new EntryId(0, 1), EntryId.NONE, records).encode());
        var quorum = Quorum.open(log, new Controller(new PermissiveConfigSchema()), "one", loop, new RealClock());
        loop.runQueued();
        return quorum;
    }
}
