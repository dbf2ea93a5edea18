package io.millrace.metadata.controller;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.balance.StoreHealth;
import io.millrace.metadata.command.ControllerResponse.ElectedLeader;
import io.millrace.metadata.command.ControllerResponse.LeadersElected;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.metadata.placement.NodeFitness;
import io.millrace.metadata.placement.TargetSelection;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides requested leader elections, with the error codes of Kafka's ElectLeaders.
///
/// Unlike Kafka, it takes into account what the nodes report about their replicas: one on a full disk does not
/// become the leader again, and one without records leads after an unclean election only if no other replica is
/// live.
public final class LeaderElections {

    private final ClusterImage image;
    private final LeaderAndIsrRules isrRules;
    private final LeaderEligibility eligibility;
    private final Map<Integer, NodeLoad> loads;

    /// All nodes with their replicas. Null until a partition starts over, since counting the replicas takes time.
    private @Nullable List<PlacementNode> nodes;

    private LeaderElections(ClusterImage image, Map<Integer, NodeLoad> loads) {
        this.image = image;
        this.isrRules = new LeaderAndIsrRules(image);
        this.eligibility = isrRules.eligibility();
        this.loads = loads;
    }

    /// The partitions with replicas in the ISR that are on a full disk, while enough others have space. In a
    /// preferred election they leave the ISR, so that no commit waits for them, and another replica leads. Also
    /// the tiered partitions whose leader cannot use the object store, while another replica can.
    ///
    /// @param loads what the nodes report, by id
    public static List<TopicPartitionRef> findImpairedReplicas(ClusterImage image, Map<Integer, NodeLoad> loads) {
        var elections = new LeaderElections(image, loads);
        return partitionsWhere(image, _ -> true).stream()
                .filter(elections::canRelieve)
                .toList();
    }

    private boolean canRelieve(TopicPartitionRef partition) {
        var topic = image.topic(partition.topic()).orElseThrow();
        var state = topic.partitions().get(partition.partition());
        var reports = new Reports(new PartitionId(topic.id(), partition.partition()));
        return !relieved(topic, state, reports).equals(state);
    }

    static ControllerResult elect(ClusterImage image, ElectLeaders command) {
        var elections = new LeaderElections(image, command.loads());
        var requested = command.partitions();
        var records = new ArrayList<MetadataRecord>();
        var results = new ArrayList<ElectedLeader>();
        var partitions = requested == null ? partitionsWhere(image, state -> mayNeed(command, state)) : requested;
        var duplicates = DuplicateItems.find(partitions);
        for (var partition : partitions) {
            if (duplicates.contains(partition)) continue;
            var result = elections.elect(command.kind(), partition, records);
            // As in Kafka, a request for all partitions gets no results for those that need no election.
            if (requested != null || result.code() != Errors.ELECTION_NOT_NEEDED) results.add(result);
        }
        duplicates.forEach(
                partition -> results.add(new ElectedLeader(partition, Errors.INVALID_REQUEST, "Duplicate partition.")));
        return new ControllerResult(records, new LeadersElected(results));
    }

    /// Without reports of impaired replicas, a partition with its preferred leader needs no election of any kind.
    private static boolean mayNeed(ElectLeaders election, PartitionState state) {
        return !election.loads().isEmpty() || state.leader() != state.replicas().getFirst();
    }

    private static List<TopicPartitionRef> partitionsWhere(ClusterImage image, Predicate<PartitionState> condition) {
        var partitions = new ArrayList<TopicPartitionRef>();
        image.topics().stream().sorted(Comparator.comparing(Topic::name)).forEach(topic -> {
            for (int i = 0; i < topic.partitions().size(); i++)
                if (condition.test(topic.partitions().get(i))) partitions.add(new TopicPartitionRef(topic.name(), i));
        });
        return partitions;
    }

    /// What the nodes report about their replicas of one partition.
    private final class Reports {

        private final PartitionId id;

        Reports(PartitionId id) {
            this.id = id;
        }

        private @Nullable PartitionLoad of(int node) {
            return loads.getOrDefault(node, NodeLoad.UNKNOWN).partitions().get(id);
        }

        boolean isOnFullDisk(int node) {
            var load = of(node);
            return load != null && load.isDiskFull();
        }

        StoreHealth store(int node) {
            var load = of(node);
            return load == null ? StoreHealth.UNKNOWN : load.store();
        }

        /// False also if the node has not reported the replica: one that lost its disk is not open without a
        /// leader.
        boolean hasRecords(int node) {
            return sizeBytes(node) > 0;
        }

        long sizeBytes(int node) {
            var load = of(node);
            return load == null ? 0 : load.sizeBytes();
        }
    }

    private ElectedLeader elect(Election kind, TopicPartitionRef partition, List<MetadataRecord> records) {
        var topic = image.topic(partition.topic()).orElse(null);
        if (topic == null) return unknownPartition(partition, "No such topic as " + partition.topic());
        var state = topic.partition(partition.partition()).orElse(null);
        if (state == null)
            return unknownPartition(
                    partition, "No such partition as " + partition.topic() + "-" + partition.partition());
        var reports = new Reports(new PartitionId(topic.id(), partition.partition()));
        var relieved = kind == Election.PREFERRED ? relieved(topic, state, reports) : state;
        boolean needsRelief = !relieved.equals(state);
        boolean isNotNeeded = kind != Election.PREFERRED
                ? state.hasLeader()
                : state.leader() == state.replicas().getFirst() && !reports.isOnFullDisk(state.leader());
        if (isNotNeeded && !needsRelief) return failed(partition, Errors.ELECTION_NOT_NEEDED);
        if (ReservedTopics.contains(image, topic.id()))
            return new ElectedLeader(partition, Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, "The topic is being restored.");
        if (image.remoteLogs().awaitingBackup().contains(topic.id()))
            return new ElectedLeader(
                    partition,
                    Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                    "The recovered cluster has not read the newest backup in its object store yet;"
                            + " the logs of the nodes say why");
        if (kind != Election.PREFERRED && state.eligibleLeaders().stream().anyMatch(eligibility::isLive))
            return new ElectedLeader(
                    partition,
                    Errors.ELECTION_NOT_NEEDED,
                    "The partition gets a leader as soon as its logs are compared; see election.restart.wait.ms."
                            + " If a node cannot open its log, stop that node");
        var next = switch (kind) {
            case PREFERRED -> electPreferred(state, relieved, reports);
            case UNCLEAN -> electUnclean(topic, state, reports);
            case RECOVERY -> recover(topic, state, reports);
        };
        if (next == null) return withoutCandidate(kind, partition);
        records.add(new PartitionChanged(topic.id(), partition.partition(), next));
        return new ElectedLeader(partition, Errors.NONE, null);
    }

    /// Null if nothing can change: the preferred leader cannot lead, or the leader is on a full disk and too few
    /// others are in sync.
    ///
    /// @param relieved see [#relieved]
    private @Nullable PartitionState electPreferred(PartitionState state, PartitionState relieved, Reports reports) {
        int first = state.replicas().getFirst();
        boolean isElected = relieved.leader() != first
                && relieved.inSync().contains(first)
                && eligibility.fitness(first) == NodeFitness.AVAILABLE
                && !reports.isOnFullDisk(first)
                && reports.store(first) != StoreHealth.FAILED
                && !reports.isOnFullDisk(relieved.leader());
        if (isElected) return relieved.withLeader(first).asSuccessorOf(state);
        return relieved.equals(state) ? null : relieved;
    }

    /// The partition [#withoutFullDisks], and with a leader that can use the object store if there is such a
    /// replica.
    private PartitionState relieved(Topic topic, PartitionState state, Reports reports) {
        var next = withoutFullDisks(topic, state, reports);
        if (reports.store(next.leader()) != StoreHealth.FAILED) return next;
        return next.inSync().stream()
                .filter(id -> reports.store(id) == StoreHealth.WORKING && !reports.isOnFullDisk(id))
                .filter(id -> eligibility.fitness(id) == NodeFitness.AVAILABLE)
                .findFirst()
                .map(id -> next.withLeader(id).asSuccessorOf(state))
                .orElse(next);
    }

    /// The partition without the replicas in the ISR that are on a full disk. The same state if there are none, or
    /// if too few others are in sync: then those could not commit anything.
    private PartitionState withoutFullDisks(Topic topic, PartitionState state, Reports reports) {
        if (state.inSync().stream().noneMatch(reports::isOnFullDisk)) return state;
        var next = isrRules.withoutReplicas(topic, state, reports::isOnFullDisk);
        if (next.equals(state) || next.leaderEpoch() > state.leaderEpoch()) return next;
        // In the same epoch, the leader would add the follower again, because it knows that it has caught up. Followers
        // of older releases report that in a new epoch, too.
        return image.level().includes(ClusterLevel.ISR_WITHOUT_FULL_DISKS) ? next.inNewEpochAfter(state) : state;
    }

    /// A replica without records is the last choice, because the others would delete theirs to become like it. One
    /// that a reassignment adds may have few records.
    private @Nullable PartitionState electUnclean(Topic topic, PartitionState state, Reports reports) {
        Predicate<Integer> isAdding = state.adding()::contains;
        Predicate<Integer> hasRecords = reports::hasRecords;
        int leader = PartitionState.NO_LEADER;
        for (var choice : List.of(isAdding.negate().and(hasRecords), hasRecords, isAdding.negate(), isAdding)) {
            if (leader != PartitionState.NO_LEADER) break;
            leader = eligibility.bestLeader(
                    state.replicas().stream().filter(choice).toList(), PartitionState.NO_LEADER);
        }
        return leader == PartitionState.NO_LEADER ? null : isrRules.withUncleanLeader(topic, state, leader);
    }

    /// Null if no replica is live, and no node can get a new one.
    private @Nullable PartitionState recover(Topic topic, PartitionState state, Reports reports) {
        var live = state.replicas().stream().filter(eligibility::isLive).toList();
        if (live.isEmpty()) return startOver(topic, state);
        long largestBytes = live.stream().mapToLong(reports::sizeBytes).max().orElseThrow();
        var largest = live.stream()
                .filter(id -> reports.sizeBytes(id) == largestBytes)
                .toList();
        return isrRules.withUncleanLeader(topic, state, eligibility.bestLeader(largest, PartitionState.NO_LEADER));
    }

    /// No lost replica stays in the partition, even if there are too few other nodes: producers would wait for it.
    private @Nullable PartitionState startOver(Topic topic, PartitionState state) {
        if (nodes == null) nodes = PlacementNode.withReplicas(image);
        var active = nodes.stream().filter(PlacementNode::isActive).toList();
        var chosen = new ArrayList<PlacementNode>();
        while (chosen.size() < state.target().size()) {
            var node = TargetSelection.select(active, chosen, 0);
            if (node.isEmpty()) break;
            node.get().addReplica();
            chosen.add(node.get());
        }
        if (chosen.isEmpty()) return null;
        return isrRules.withNewReplicas(
                topic, state, chosen.stream().map(PlacementNode::id).toList());
    }

    private static ElectedLeader withoutCandidate(Election kind, TopicPartitionRef partition) {
        return switch (kind) {
            case PREFERRED -> failed(partition, Errors.PREFERRED_LEADER_NOT_AVAILABLE);
            case UNCLEAN -> failed(partition, Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE);
            case RECOVERY ->
                new ElectedLeader(
                        partition,
                        Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                        "No node that is up takes replicas; see: millrace node list");
        };
    }

    private static ElectedLeader unknownPartition(TopicPartitionRef partition, String message) {
        return new ElectedLeader(partition, Errors.UNKNOWN_TOPIC_OR_PARTITION, message);
    }

    private static ElectedLeader failed(TopicPartitionRef partition, Errors code) {
        return new ElectedLeader(partition, code, code.message());
    }
}
