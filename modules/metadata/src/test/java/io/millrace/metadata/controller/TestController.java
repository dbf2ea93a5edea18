package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RecordLevels;
import io.millrace.model.PartitionId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A controller with its metadata, for tests: executes commands one after the other.
final class TestController {

    private Controller controller = new Controller(new KafkaConfigSchema());
    private ClusterImage image = ClusterImage.EMPTY;

    /// A cluster with these nodes, all of them active.
    static TestController withNodes(int... ids) {
        var cluster = new TestController();
        for (int id : ids) cluster.start(id, new Uuid(id, 1));
        return cluster;
    }

    /// The same at the newest feature level, as a cluster that this release has created.
    static TestController createWithNodes(int... ids) {
        var cluster = new TestController();
        cluster.execute(new CreateCluster("c"));
        for (int id : ids) cluster.start(id, new Uuid(id, 1));
        return cluster;
    }

    /// The same at the last released level without a recorded history.
    static TestController withoutForks(int... ids) {
        var cluster = new TestController();
        cluster.apply(List.of(
                new ClusterCreated("c"),
                new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LARGE_CLUSTERS.number())));
        for (int id : ids) cluster.start(id, new Uuid(id, 1));
        return cluster;
    }

    /// Continues on a node that was started with these settings.
    void restartWith(Map<String, String> settings) {
        controller = new Controller(new KafkaConfigSchema(ConfigValues.of(settings)));
    }

    ClusterImage image() {
        return image;
    }

    /// Decides the command and applies the records. Registrations replace the current incarnation.
    /// Fails if the cluster's feature level does not allow a record.
    ControllerResponse execute(ControllerCommand command) {
        var decided = decide(command instanceof RegisterNode register ? register.replacingNodeIn(image) : command);
        apply(decided.records());
        for (var record : decided.records())
            assertTrue(
                    image.level().includes(RecordLevels.of(record)),
                    () -> "a cluster at level %s must not write %s".formatted(image.level(), record));
        return decided.response();
    }

    ControllerResult decide(ControllerCommand command) {
        return controller.decide(image, command, 0);
    }

    void apply(List<MetadataRecord> records) {
        image = image.after(records, image.index() + 1);
    }

    /// Registers and activates a node after a clean shutdown.
    void start(int id, Uuid incarnation) {
        start(id, incarnation, "");
    }

    void start(int id, Uuid incarnation, String rack) {
        execute(new RegisterNode(id, incarnation, directory(id), rack, List.of(), true));
        execute(new ActivateNode(id, incarnation));
    }

    static Uuid directory(int node) {
        return new Uuid(node, 100);
    }

    /// Fences the node.
    void fence(int id) {
        execute(new FenceNode(id, incarnation(id), "session timeout"));
    }

    /// Activates the same incarnation again.
    void activate(int id) {
        execute(new ActivateNode(id, incarnation(id)));
    }

    Uuid incarnation(int id) {
        return image.node(id).orElseThrow().incarnation();
    }

    /// Creates a topic with one partition on these nodes, which its leader confirms.
    void create(String name, Integer... replicas) {
        createUnconfirmed(name, replicas);
        if (state(name).isUnconfirmed()) changeIsr(name, replicas);
    }

    void createUnconfirmed(String name, Integer... replicas) {
        var assignment = new TopicCommand.Assignment(0, List.of(replicas));
        var topic = new NewTopic(name, id(name), -1, -1, List.of(assignment), List.of());
        execute(new CreateTopics(List.of(topic), new CreationDefaults(1, -1), 0, false));
    }

    /// The state of the first partition.
    PartitionState state(String topic) {
        return image.topic(topic).orElseThrow().partitions().getFirst();
    }

    /// Changes the ISR of the first partition, as its leader.
    AlteredIsr changeIsr(String topic, Integer... nodes) {
        var now = state(topic);
        var members =
                Arrays.stream(nodes).map(id -> new IsrMember(id, epoch(id))).toList();
        var change = new IsrChange(new PartitionId(id(topic), 0), now.leaderEpoch(), now.partitionEpoch(), members);
        var response = (IsrAltered) execute(new AlterIsr(now.leader(), List.of(change)));
        return response.partitions().getFirst();
    }

    long epoch(int id) {
        return image.node(id).map(Node::epoch).orElse(IsrMember.UNKNOWN_EPOCH);
    }

    /// Changes a setting; null removes it.
    ControllerResponse set(ConfigResource of, String name, @Nullable String value) {
        var edit = new ConfigEdit(name, value == null ? Op.DELETE : Op.SET, value);
        return execute(new AlterConfigs(List.of(new ConfigEdits(of, List.of(edit))), false));
    }

    static NewTopic topic(String name, int partitions, int replicationFactor) {
        return new NewTopic(name, id(name), partitions, replicationFactor, List.of(), List.of());
    }

    static Uuid id(String name) {
        return new Uuid(7, name.hashCode());
    }
}
