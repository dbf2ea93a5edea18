package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ClusterCommand.HashImage;
import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AssignedNodeId;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.ControllerResponse.LeadersElected;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.AllocateNodeId;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.command.ReplicaCommand;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.controller.SimulatedNode.Written;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Simulates a cluster with random steps: nodes start, stop, lose their disks, write, replicate and commit, each
/// with its own, possibly outdated image; operators change settings, drain and remove nodes, and request
/// elections.
///
/// After each step the image must satisfy [ImageInvariants], and every eligible leader must have all committed
/// records.
final class SimulatedCluster {

    private static final int MAX_NODES = 7;
    private static final int MAX_TOPICS = 4;

    private final Random random;
    private final Controller controller = new Controller(new KafkaConfigSchema());

    /// By log index.
    private final List<ClusterImage> images = new ArrayList<>(List.of(ClusterImage.EMPTY));

    private final List<List<MetadataRecord>> entries = new ArrayList<>();
    private final Map<Integer, SimulatedNode> nodes = new TreeMap<>();
    private final Map<PartitionId, Written> committed = new HashMap<>();

    /// The leader epochs of unclean elections. Records that leaders of earlier epochs still commit are ignored.
    private final Map<PartitionId, Integer> minLeaderEpochs = new HashMap<>();

    private final List<AlterIsr> pendingIsrChanges = new ArrayList<>();

    private final ArrayDeque<String> recentSteps = new ArrayDeque<>();

    SimulatedCluster(long seed) {
        this.random = new Random(seed);
        execute(new CreateCluster("simulated"));
        addNode();
    }

    /// The most recent steps, for failure messages.
    String recentSteps() {
        return String.join("\n", recentSteps);
    }

    void step() {
        var node = any(List.copyOf(nodes.values()));
        int drawn = random.nextInt(100);
        if (drawn < 30) write(node);
        else if (drawn < 50) updateImage(node);
        else if (drawn < 60) requestIsrChange(node);
        else if (drawn < 70) deliverIsrChange();
        else if (drawn < 80) activate(node);
        else if (drawn < 88) injectFault(node);
        else if (drawn < 90) heal();
        else operate(node);
        committed.forEach(this::checkEligibleLeaders);
    }

    /// Injects a fault into a node.
    private void injectFault(SimulatedNode node) {
        switch (random.nextInt(7)) {
            case 0, 1 -> fence(node);
            case 2 -> node.stop();
            case 6 -> corruptReplica(node);
            case 3, 4 -> restart(node);
            default -> shutDown(node);
        }
    }

    /// Restarts all nodes and updates their images.
    private void heal() {
        for (var node : nodes.values()) {
            if (!node.isRunning() || !image().node(node.id()).orElseThrow().isActive()) restart(node);
            activate(node);
        }
        for (var node : nodes.values()) node.updateImage(image());
    }

    /// An operator's action.
    private void operate(SimulatedNode node) {
        switch (random.nextInt(14)) {
            case 0 -> addNode();
            case 1, 2 -> createTopic();
            case 3 -> changeTopic();
            case 4, 5 -> set();
            case 6 -> elect();
            case 7 -> remove(node);
            case 8 -> setVoters(node);
            case 9, 10, 11, 12 -> reassign();
            default -> execute(new HashImage());
        }
    }

    private void checkEligibleLeaders(PartitionId partition, Written log) {
        var state = state(partition);
        if (state == null) return;
        for (int id : LeaderAndIsrRules.completeReplicas(state)) {
            assertTrue(
                    node(id).log(partition).startsWith(log),
                    () -> "node %d may lead %s, but lacks committed records: %s".formatted(id, partition, state));
        }
    }

    /// Checks that a snapshot with the following records equals the whole history, and that every record is
    /// decoded as encoded.
    void replay() {
        int middle = random.nextInt(images.size());
        var restored = ClusterImage.EMPTY.after(images.get(middle).records(), middle);
        var replayed = ClusterImage.EMPTY;
        for (int i = 0; i < entries.size(); i++) {
            var records = MetadataRecordCodec.decode(ByteBuffer.wrap(MetadataRecordCodec.encode(entries.get(i))));
            replayed = replayed.after(records, i + 1);
            if (i >= middle) restored = restored.after(records, i + 1);
        }
        assertEquals(image().hash(), replayed.hash());
        assertEquals(image().hash(), restored.hash());
    }

    private ClusterImage image() {
        return images.getLast();
    }

    private SimulatedNode node(int id) {
        var node = nodes.get(id);
        if (node == null) throw new AssertionError("there is no node " + id);
        return node;
    }

    private @Nullable PartitionState state(PartitionId partition) {
        return image().topic(partition.topicId())
                .flatMap(topic -> topic.partition(partition.index()))
                .orElse(null);
    }

    private ControllerResponse execute(ControllerCommand command) {
        var before = image();
        var decided = controller.decide(before, command, 0);
        entries.add(decided.records());
        images.add(before.after(decided.records(), images.size()));
        recentSteps.add(images.size() - 1 + ": " + command + "\n    " + decided);
        if (recentSteps.size() > 40) recentSteps.removeFirst();
        ImageInvariants.check(before, image(), command);
        return decided.response();
    }

    // ---- nodes

    private void addNode() {
        if (nodes.size() == MAX_NODES) return;
        var directory = uuid();
        int id = assertInstanceOf(AssignedNodeId.class, execute(new AllocateNodeId(directory)))
                .id();
        var node = new SimulatedNode(id);
        assertNull(nodes.put(id, node), "an id is allocated twice");
        assertTrue(register(node, directory, true));
        activate(node);
    }

    private boolean register(SimulatedNode node, Uuid directory, boolean endedCleanly) {
        var incarnation = uuid();
        var rack = any(List.of("", "a", "b"));
        var command = new RegisterNode(node.id(), incarnation, directory, rack, List.of(), endedCleanly)
                .replacingNodeIn(image());
        if (execute(command) instanceof Refused) return false;
        node.start(incarnation, image());
        return true;
    }

    private void restart(SimulatedNode node) {
        node.stop();
        var directory = image().node(node.id()).orElseThrow().directoryId();
        switch (random.nextInt(6)) {
            case 0 -> loseDisk(node);
            case 1 -> failPower(node, directory);
            default -> assertTrue(register(node, directory, random.nextBoolean()));
        }
    }

    private void loseDisk(SimulatedNode node) {
        var other = uuid();
        if (!register(node, other, false)) {
            fence(node);
            assertTrue(register(node, other, false));
        }
        node.partitions().forEach(partition -> node.setLog(partition, Written.EMPTY));
    }

    /// The disk loses a part of a replica. The node resets the replica if another node has all records.
    private void corruptReplica(SimulatedNode node) {
        if (!node.isRunning() || node.partitions().isEmpty()) return;
        var partition = any(node.partitions().stream()
                .sorted((one, other) -> one.toString().compareTo(other.toString()))
                .toList());
        var response =
                assertInstanceOf(IsrAltered.class, execute(new ResetCorruptReplicas(node.id(), List.of(partition))));
        if (response.partitions().getFirst().code() != Errors.NONE) return;
        node.updateImage(image());
        node.setLog(
                partition,
                node.log(partition).prefix(random.nextInt(node.log(partition).length() + 1)));
    }

    /// A power failure loses data in the page cache, which is detected after the restart. If no other replica is
    /// complete, committed records are lost.
    private void failPower(SimulatedNode node, Uuid directory) {
        var cut = node.partitions().stream().filter(this::isInPageCache).toList();
        var alone = cut.stream()
                .filter(partition -> isOnlyCompleteReplica(partition, node))
                .toList();
        for (var partition : cut) {
            var log = node.log(partition);
            node.setLog(partition, log.prefix(random.nextInt(log.length() + 1)));
        }
        assertTrue(register(node, directory, false));
        alone.forEach(partition -> loseRecords(partition, node));
    }

    /// Whether no other replica is complete.
    private boolean isOnlyCompleteReplica(PartitionId partition, SimulatedNode node) {
        var state = state(partition);
        return state != null && LeaderAndIsrRules.completeReplicas(state).equals(Set.of(node.id()));
    }

    private boolean isInPageCache(PartitionId partition) {
        var topic = image().topic(partition.topicId());
        if (topic.isEmpty()) return false;
        var topicValue =
                image().config(ConfigResource.topic(topic.get().name())).get("durability");
        var server = image().config(ConfigResource.ALL_BROKERS).get("log.durability");
        return "page-cache".equals(topicValue == null ? server : topicValue);
    }

    /// Limits the committed records to those that this node still has.
    private void loseRecords(PartitionId partition, SimulatedNode node) {
        committed.computeIfPresent(partition, (_, log) -> log.commonPrefix(node.log(partition)));
    }

    private void activate(SimulatedNode node) {
        if (node.isRunning()) execute(new ActivateNode(node.id(), node.incarnation()));
        for (var topic : image().topics().stream()
                .sorted(Comparator.comparing(Topic::id))
                .toList())
            for (int i = 0; i < topic.partitions().size(); i++) compareReplicas(new PartitionId(topic.id(), i));
    }

    /// These logs have no epochs, so only the eligible leaders take part.
    private void compareReplicas(PartitionId partition) {
        if (!ReplicaComparison.isNeeded(image(), partition, false)) return;
        var logs = new HashMap<Integer, LogPosition>();
        for (int id : image().partition(partition).orElseThrow().eligibleLeaders()) {
            var node = nodes.get(id);
            if (node != null && !image().node(id).orElseThrow().isFenced())
                logs.put(id, new LogPosition(0, node.log(partition).length(), -1, 0, true));
        }
        var result = new ReplicaComparison(image(), partition, logs).decide(false, true);
        execute(new ReplicaCommand.ElectByLogs(List.of(result.orElseThrow())));
        assertTrue(image().partition(partition).orElseThrow().hasLeader());
    }

    private void shutDown(SimulatedNode node) {
        if (node.isRunning()) execute(new ResignNode(node.id(), node.incarnation(), true));
    }

    /// Fences the node, whether it is running or not.
    private void fence(SimulatedNode node) {
        execute(new FenceNode(node.id(), node.incarnation(), "session timeout"));
    }

    private void remove(SimulatedNode node) {
        if (nodes.size() > 1 && execute(new UnregisterNode(node.id())) instanceof Done) nodes.remove(node.id());
    }

    private void setVoters(SimulatedNode leader) {
        boolean isHandingOver = NodeSettings.of(image(), leader.id()).isEmptied();
        if (isHandingOver) return;
        var current = new TreeSet<>(image().properties().voters());
        current.add(leader.id());
        var voters = VoterSteps.from(image(), List.copyOf(current), leader.id()).getLast();
        if (voters.size() % 2 == 0) {
            // as in VoterReconfiguration, a handover is not recorded; it may only wait for a voter that can lead
            assertEquals(List.of(), successorsOf(leader, voters), () -> "the handover does not end: " + voters);
            return;
        }
        assertEquals(new Done(), execute(new SetVoters(voters)));
        assertTrue(voters.size() <= nodes.size(), voters::toString);
        assertTrue(List.of(1, 3, 5).contains(voters.size()), voters::toString);
    }

    private List<Integer> successorsOf(SimulatedNode leader, List<Integer> voters) {
        return voters.stream()
                .filter(id -> id != leader.id() && VoterSelection.isCandidate(image(), id))
                .filter(id -> image().node(id).filter(Node::isActive).isPresent())
                .toList();
    }

    private void updateImage(SimulatedNode node) {
        int seen = (int) node.image().index();
        if (node.isRunning()) node.updateImage(images.get(seen + random.nextInt(images.size() - seen)));
    }

    // ---- partitions

    private void write(SimulatedNode node) {
        var partition = anyLedPartition(node);
        if (partition == null) return;
        if (random.nextBoolean()) node.setLog(partition, node.log(partition).append());
        var log = node.commit(partition, nodes);
        int epoch = node.epoch(partition);
        if (log == null || epoch < minLeaderEpochs.getOrDefault(partition, 0)) return;
        var before = committed.getOrDefault(partition, Written.EMPTY);
        assertTrue(log.startsWith(before) || before.startsWith(log), () -> "two histories of " + partition);
        if (log.startsWith(before)) committed.put(partition, log);
        recentSteps.add("node %d committed %d of %s in epoch %d".formatted(node.id(), log.length(), partition, epoch));
    }

    private void requestIsrChange(SimulatedNode node) {
        var partition = anyLedPartition(node);
        if (partition == null) return;
        var change = node.requestIsrChange(partition, nodes, random);
        if (change != null) pendingIsrChanges.add(new AlterIsr(node.id(), List.of(change)));
    }

    /// Delivers a pending ISR change once, twice or never.
    private void deliverIsrChange() {
        if (pendingIsrChanges.isEmpty()) return;
        var command = pendingIsrChanges.get(random.nextInt(pendingIsrChanges.size()));
        if (random.nextInt(4) > 0) pendingIsrChanges.remove(command);
        if (random.nextInt(8) == 0) return;
        var response = assertInstanceOf(IsrAltered.class, execute(command));
        var node = nodes.get(command.leader());
        if (node != null)
            node.onIsrChangeResponse(
                    command.partitions().getFirst(), response.partitions().getFirst());
    }

    /// A partition that the node believes it leads.
    private @Nullable PartitionId anyLedPartition(SimulatedNode node) {
        var led = new ArrayList<PartitionId>();
        for (var topic : node.image().topics()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var partition = new PartitionId(topic.id(), i);
                if (node.isLeader(partition)) led.add(partition);
            }
        }
        led.sort((one, other) -> one.toString().compareTo(other.toString()));
        return led.isEmpty() ? null : any(led);
    }

    private void elect() {
        var partition = new TopicPartitionRef(topic(), random.nextInt(2));
        boolean unclean = random.nextInt(3) == 0;
        var command = unclean
                ? new ElectLeaders(Election.UNCLEAN, List.of(partition))
                : new ElectLeaders(Election.PREFERRED, random.nextBoolean() ? null : List.of(partition));
        var response = assertInstanceOf(LeadersElected.class, execute(command));
        if (!unclean || response.partitions().getFirst().code() != Errors.NONE) return;
        var id = new PartitionId(image().topic(partition.topic()).orElseThrow().id(), partition.partition());
        var state = state(id);
        if (state == null) throw new AssertionError("no such partition: " + partition);
        loseRecords(id, node(state.leader()));
        minLeaderEpochs.put(id, state.leaderEpoch());
    }

    // ---- topics and settings

    private String topic() {
        return "topic-" + random.nextInt(MAX_TOPICS);
    }

    /// Moves a partition to random nodes, or cancels that.
    private void reassign() {
        var target = new ArrayList<>(nodes.keySet());
        Collections.shuffle(target, random);
        var replicas =
                random.nextInt(4) == 0 ? null : target.subList(0, Math.min(target.size(), 1 + random.nextInt(4)));
        var partition = new TopicPartitionRef(topic(), random.nextInt(2));
        execute(new ReassignPartitions(List.of(new Reassignment(partition, replicas))));
    }

    private void createTopic() {
        var topic = new NewTopic(
                topic(), uuid(), 1 + random.nextInt(2), any(List.of(-1, 1, 2, 3, 3, 4, 5)), List.of(), List.of());
        execute(new CreateTopics(List.of(topic), new CreationDefaults(1, -1), random.nextInt(), false));
    }

    private void changeTopic() {
        if (random.nextInt(3) == 0) execute(new DeleteTopics(List.of(new TopicRef.ByName(topic()))));
        else execute(new CreatePartitions(List.of(new NewPartitions(topic(), 2, null)), random.nextInt(), false));
    }

    private void set() {
        var topic = ConfigResource.topic(topic());
        var node = ConfigResource.broker(any(List.copyOf(nodes.keySet())));
        switch (random.nextInt(8)) {
            case 0, 1 -> set(topic, "min.insync.replicas", "1", "2", "3");
            case 2 -> set(ConfigResource.ALL_BROKERS, "min.insync.replicas", "1", "2", "3");
            case 3 -> set(random.nextInt(5) == 0 ? ConfigResource.ALL_BROKERS : node, "leadership.allowed", "false");
            case 4 -> set(topic, "durability", "page-cache", "fsync");
            case 5 -> set(node, "cordoned.log.dirs", "*");
            case 6 -> set(node, "replicas.move.to", "any", "1");
            default -> set(ConfigResource.ALL_BROKERS, "log.durability", "page-cache");
        }
    }

    /// Sets one of the values, or removes the setting.
    private void set(ConfigResource of, String name, String... values) {
        var edit = random.nextInt(3) == 0
                ? new ConfigEdit(name, Op.DELETE, null)
                : new ConfigEdit(name, Op.SET, any(List.of(values)));
        execute(new AlterConfigs(List.of(new ConfigEdits(of, List.of(edit))), false));
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private Uuid uuid() {
        return new Uuid(random.nextLong(), random.nextLong());
    }
}
