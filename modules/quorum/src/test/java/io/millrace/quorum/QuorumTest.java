package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.PartitionsCreated;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.quorum.log.MetadataLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// One or two quorums on a simulated log that delays and loses proposals and changes leaders on request.
class QuorumTest {

    private final ManualLoop loop = new ManualLoop();
    private final SimulatedMetadataLog.Agreement agreement = new SimulatedMetadataLog.Agreement(loop);
    private final SimulatedMetadataLog log = new SimulatedMetadataLog(agreement);

    @Test
    void aNewLogStartsWithTheClusterId() throws Exception {
        var quorum = start(log, "one");
        assertEquals("one", quorum.image().clusterId());
        assertEquals(1, quorum.image().index());
        quorum.close();

        var again = start(new SimulatedMetadataLog(agreement), "one");
        assertEquals(1, again.image().index());
    }

    @Test
    void theLogOfAnotherClusterIsRejected() throws Exception {
        start(log, "one").close();
        var refused = assertThrows(IOException.class, () -> start(new SimulatedMetadataLog(agreement), "two"));
        assertEquals("the metadata log is that of cluster one, not of two", refused.getMessage());
    }

    @Test
    void theStartTimesOutWithoutALeader() throws Exception {
        start(log, "one");
        var second = new SimulatedMetadataLog(agreement);
        var refused = assertThrows(
                IOException.class,
                () -> loop.whileBlocked(() -> Quorum.start(
                        second,
                        new Controller(new PermissiveConfigSchema()),
                        "one",
                        loop,
                        new RealClock(),
                        Duration.ofMillis(10))));
        assertEquals(
                "no controller was elected within 0.01 s: more than half of the voters must be running; start the other nodes",
                refused.getMessage());
    }

    @Test
    void aLogOfANewerReleaseIsRejectedWithAClearMessage() {
        agreement.append(new byte[] {99});
        agreement.append(new byte[64]);
        var refused = assertThrows(IOException.class, () -> start(log, "one"));
        assertTrue(String.valueOf(refused.getMessage()).contains("metadata log failed"), refused::toString);
    }

    /// Skipping the record would give this node another image than the others.
    @Test
    void anUnknownRecordIsRefusedWithTheReleaseToStart() {
        byte[] listWithUnknownRecord = {1, 99, 1, 0};
        agreement.append(ByteBuffer.allocate(37)
                .put((byte) 1)
                .putLong(1)
                .putLong(1)
                .putLong(0)
                .putLong(0)
                .put(listWithUnknownRecord)
                .array());
        var refused = assertThrows(IOException.class, () -> start(log, "one"));
        assertTrue(
                String.valueOf(refused.getMessage())
                        .endsWith("start this node with the newest release that its cluster has run"),
                refused::toString);
    }

    @Test
    void aResponseWaitsForTheCommit() throws Exception {
        var quorum = withNode();
        agreement.hold();
        var answer = quorum.submit(create("orders"), loop);
        loop.runQueued();
        assertFalse(answer.isDone());
        assertTrue(quorum.image().topic("orders").isEmpty());

        agreement.release();
        assertEquals(Errors.NONE, code(loop.await(answer)));
        assertTrue(quorum.image().topic("orders").isPresent());
    }

    /// Event loops get the image before the response is sent, so the next request of the client finds its change.
    @Test
    void theImageIsPublishedBeforeTheResponse() throws Exception {
        var quorum = withNode();
        var image = quorum.imageAfter(quorum.image().index(), loop);
        var isThere = new ArrayList<Boolean>();
        loop.await(quorum.submit(create("orders"), loop).map(answer -> isThere.add(image.isDone())));
        assertEquals(List.of(true), isThere);
    }

    @Test
    void aRefusalWaitsForTheEntriesItDependsOn() throws Exception {
        var quorum = withNode();
        agreement.hold();
        var first = quorum.submit(create("orders"), loop);
        var second = quorum.submit(create("orders"), loop);
        loop.runQueued();
        assertFalse(second.isDone());
        agreement.release();
        assertEquals(Errors.NONE, code(loop.await(first)));
        assertEquals(Errors.TOPIC_ALREADY_EXISTS, code(loop.await(second)));
    }

    /// Otherwise a deposed controller that does not know it yet could return outdated state.
    @Test
    void aCommandWithoutChangesAlsoWaitsForACommit() throws Exception {
        var quorum = withNode();
        assertEquals(Errors.NONE, code(loop.await(quorum.submit(create("orders"), loop))));
        agreement.hold();
        var again = quorum.submit(create("orders"), loop);
        loop.runQueued();
        assertFalse(again.isDone());
        agreement.release();
        assertEquals(Errors.TOPIC_ALREADY_EXISTS, code(loop.await(again)));
    }

    /// The other voters may commit an earlier proposal although they follow another controller by now.
    @Test
    void anEarlierCommitDoesNotReleaseALaterResponse() throws Exception {
        var quorum = withNode();
        agreement.hold();
        var made = quorum.submit(create("orders"), loop);
        var again = quorum.submit(create("orders"), loop);
        loop.runQueued();
        agreement.commitNext();
        assertEquals(Errors.NONE, code(loop.await(made)));
        assertFalse(again.isDone());
        agreement.stepDown();
        assertEquals(Errors.NOT_CONTROLLER, code(loop.await(again)));
    }

    @Test
    void aCommandIsDecidedOnUncommittedState() throws Exception {
        var quorum = withNode();
        agreement.hold();
        var made = quorum.submit(create("orders"), loop);
        var grown = quorum.submit(new CreatePartitions(List.of(new NewPartitions("orders", 9, null)), 0, false), loop);
        loop.runQueued();
        agreement.release();
        assertEquals(Errors.NONE, code(loop.await(made)));
        var answer = assertInstanceOf(PartitionsCreated.class, loop.await(grown));
        assertEquals(Errors.NONE, answer.topics().get(0).code());
        assertEquals(
                9, quorum.image().topic("orders").orElseThrow().partitions().size());
    }

    @Test
    void commandsBasedOnALostEntryAreRefused() throws Exception {
        var quorum = withNode();
        agreement.hold();
        var lost = quorum.submit(create("lost"), loop);
        var onIt = quorum.submit(create("later"), loop);
        loop.runQueued();
        agreement.loseNext(1);
        agreement.release();
        assertEquals(Errors.NOT_CONTROLLER, code(loop.await(lost)));
        assertEquals(Errors.NOT_CONTROLLER, code(loop.await(onIt)));
        assertTrue(quorum.image().topics().isEmpty());

        assertEquals(Errors.NONE, code(loop.await(quorum.submit(create("fine"), loop))));
        assertEquals(List.of("fine"), names(quorum));
    }

    @Test
    void aNodeThatIsNotTheControllerRefusesCommands() throws Exception {
        var quorum = withNode();
        agreement.hold();
        var waiting = quorum.submit(create("orders"), loop);
        loop.runQueued();
        agreement.stepDown();
        assertEquals(Errors.NOT_CONTROLLER, code(loop.await(waiting)));
        assertEquals(Errors.NOT_CONTROLLER, code(loop.await(quorum.submit(create("orders"), loop))));

        agreement.release();
        agreement.elect(log);
        loop.runQueued();
        assertEquals(Errors.NONE, code(loop.await(quorum.submit(create("orders"), loop))));
    }

    @Test
    void anotherNodeContinuesWithTheSameImage() throws Exception {
        var quorum = withNode();
        var log2 = new SimulatedMetadataLog(agreement);
        var second = Quorum.open(log2, new Controller(new PermissiveConfigSchema()), "one", loop, new RealClock());
        loop.await(quorum.submit(create("orders"), loop));
        agreement.elect(log2);
        loop.runQueued();
        assertEquals(Errors.NOT_CONTROLLER, code(loop.await(quorum.submit(create("bills"), loop))));
        assertEquals(Errors.NONE, code(loop.await(second.submit(create("bills"), loop))));
        loop.runQueued();
        assertEquals(second.image().index(), quorum.image().index());
        assertEquals(second.image().hash(), quorum.image().hash());
        assertEquals(List.of("bills", "orders"), names(quorum));
    }

    @Test
    void aRestartFromASnapshotGivesTheSameImage() throws Exception {
        var quorum = withNode();
        for (int i = 0; i < 10; i++) loop.await(quorum.submit(create("topic-" + i), loop));
        loop.runQueued();
        agreement.compact(log);
        loop.await(quorum.submit(create("tail"), loop));
        var before = quorum.image();
        quorum.close();

        var again = start(new SimulatedMetadataLog(agreement), "one");
        assertEquals(before.index(), again.image().index());
        assertEquals(before.records(), again.image().records());
        assertEquals(Errors.NONE, code(loop.await(again.submit(create("more"), loop))));
    }

    @Test
    void aPromiseForANewerImageCompletes() throws Exception {
        var quorum = withNode();
        long now = quorum.image().index();
        assertTrue(quorum.imageAfter(now - 1, loop).isDone());
        var next = quorum.imageAfter(now, loop);
        var much = quorum.imageAfter(now + 1, loop);
        loop.runQueued();
        assertFalse(next.isDone());
        loop.await(quorum.submit(create("orders"), loop));
        assertEquals(now + 1, loop.await(next).index());
        assertFalse(much.isDone());
        loop.await(quorum.submit(create("bills"), loop));
        assertEquals(now + 2, loop.await(much).index());
    }

    @Test
    void tooManyCommandsAreRefused() throws Exception {
        var quorum = withNode();
        agreement.hold();
        var answers = IntStream.range(0, LocalController.MAX_PENDING_RESPONSES + 1)
                .mapToObj(i -> quorum.submit(create("topic-" + i), loop))
                .toList();
        loop.runQueued();
        assertEquals(Errors.REQUEST_TIMED_OUT, code(answers.getLast().value()));
        assertFalse(answers.getFirst().isDone());
        agreement.release();
        assertEquals(Errors.NONE, code(loop.await(answers.get(LocalController.MAX_PENDING_RESPONSES - 1))));
    }

    @Test
    void anEntryThatIsTooLargeIsRefused() throws Exception {
        var quorum = withNode();
        var configs = List.of(new ConfigEntry("any", "x".repeat(32_000)));
        var topics = IntStream.range(0, 200)
                .mapToObj(i -> new NewTopic("topic-" + i, new Uuid(1, i), 1, 1, List.of(), configs))
                .toList();
        var refused = quorum.submit(new CreateTopics(topics, new CreationDefaults(1, 1), 0, false), loop);
        assertEquals(Errors.POLICY_VIOLATION, code(loop.await(refused)));
        assertEquals(Errors.NONE, code(loop.await(quorum.submit(create("small"), loop))));
    }

    @Test
    void aCommandWithRetriesSurvivesTheLossOfItsEntry() throws Exception {
        var quorum = withNode();

        agreement.loseNext(1);
        assertEquals(Errors.NONE, code(loop.await(quorum.submitWithRetries(create("orders"), loop))));
        assertTrue(quorum.image().topic("orders").isPresent());
    }

    @Test
    void retriesEndWhenThereIsNoController() throws Exception {
        var quorum = withNode();

        agreement.stepDown();
        assertEquals(Errors.NOT_CONTROLLER, code(loop.await(quorum.submitWithRetries(create("orders"), loop))));
    }

    @Test
    void closingRefusesPendingCommands() throws Exception {
        var quorum = withNode();
        agreement.hold();
        var waiting = quorum.submit(create("orders"), loop);
        loop.runQueued();
        quorum.close();
        assertEquals(Errors.NOT_CONTROLLER, code(loop.await(waiting)));
    }

    /// Two nodes with leader changes, losses and delays: every acknowledged change is on both nodes, every other
    /// command got a retriable error, and both images are equal.
    @Test
    void responsesAreCorrectUnderRandomFaults() throws Exception {
        for (int round = 0; round < 20; round++) runRandomFaults(new Random().nextLong());
    }

    private void runRandomFaults(long seed) throws Exception {
        var random = new Random(seed);
        var shared = new SimulatedMetadataLog.Agreement(loop);
        var logs = List.of(new SimulatedMetadataLog(shared), new SimulatedMetadataLog(shared));
        var quorums = new ArrayList<Quorum>();
        for (var one : logs)
            quorums.add(Quorum.open(one, new Controller(new PermissiveConfigSchema()), "c", loop, new RealClock()));
        loop.runQueued();
        var incarnation = new Uuid(1, 1);
        loop.await(quorums.get(0).submit(new RegisterNode(1, incarnation, Uuid.ONE_UUID, "", List.of(), true), loop));
        loop.await(quorums.get(0).submit(new ActivateNode(1, incarnation), loop));
        var asked = new LinkedHashMap<String, Promise<ControllerResponse>>();
        int leader = 0;
        for (int step = 0; step < 300; step++) {
            switch (random.nextInt(16)) {
                case 0, 1 -> shared.hold();
                case 2, 3 -> shared.release();
                case 4, 5 -> shared.loseNext(random.nextInt(4));
                case 6 -> {
                    leader = random.nextInt(2);
                    shared.elect(logs.get(leader));
                }
                case 7 -> shared.stepDown();
                case 8 -> loop.runQueued();
                default -> {
                    var name = "topic-" + step;
                    var whom = quorums.get(random.nextInt(5) == 0 ? 1 - leader : leader);
                    asked.put(name, whom.submit(create(name), loop));
                    var more = new NewPartitions(name, 3, null);
                    if (random.nextBoolean()) {
                        var _ = whom.submit(new CreatePartitions(List.of(more), 0, false), loop);
                    }
                }
            }
        }
        shared.release();
        shared.loseNext(0);
        shared.elect(logs.get(0));
        loop.runQueued();
        assertEquals(
                Errors.NONE, code(loop.await(quorums.get(0).submit(create("at-last"), loop))), () -> "seed " + seed);
        loop.runQueued();

        var one = quorums.get(0).image();
        var other = quorums.get(1).image();
        assertEquals(one.index(), other.index(), () -> "seed " + seed);
        assertEquals(one.hash(), other.hash(), () -> "seed " + seed);
        var there = new HashSet<>(names(quorums.get(0)));
        asked.forEach((name, answer) -> {
            var code = code(loop.await(answer));
            if (code == Errors.NONE) assertTrue(there.contains(name), () -> name + " is lost, seed " + seed);
            else assertEquals(Errors.NOT_CONTROLLER, code, () -> "seed " + seed);
        });
        quorums.forEach(Quorum::close);
    }

    private Quorum withNode() throws Exception {
        var quorum = start(log, "one");
        var incarnation = new Uuid(1, 1);
        loop.await(quorum.submit(new RegisterNode(1, incarnation, Uuid.ONE_UUID, "", List.of(), true), loop));
        loop.await(quorum.submit(new ActivateNode(1, incarnation), loop));
        return quorum;
    }

    private Quorum start(MetadataLog over, String cluster) throws Exception {
        return loop.whileBlocked(() -> Quorum.start(
                over,
                new Controller(new PermissiveConfigSchema()),
                cluster,
                loop,
                new RealClock(),
                Duration.ofSeconds(20)));
    }

    static ControllerCommand create(String name) {
        var topic = new NewTopic(name, new Uuid(7, name.hashCode()), 1, 1, List.of(), List.of());
        return new CreateTopics(List.of(topic), new CreationDefaults(1, 1), 0, false);
    }

    private static Errors code(ControllerResponse answer) {
        return switch (answer) {
            case Refused refused -> refused.code();
            case TopicsCreated(var topics) -> topics.get(0).code();
            default -> Errors.NONE;
        };
    }

    private static List<String> names(Quorum quorum) {
        return quorum.image().topics().stream().map(Topic::name).sorted().collect(Collectors.toList());
    }
}
