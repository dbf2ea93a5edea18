package io.millrace.coordinator.group.streams;

import static io.millrace.coordinator.group.GroupStateMachineHost.GROUP;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.config.ConfigValues;
import io.millrace.coordinator.group.GroupStateMachineHost;
import io.millrace.coordinator.group.TestClusterView;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Listed;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.TasksAssigned;
import io.millrace.coordinator.group.state.StreamsGroupCommand.ProfileUpdate;
import io.millrace.coordinator.group.state.StreamsGroupCommand.StreamsHeartbeat;
import io.millrace.coordinator.group.state.StreamsGroupCommand.TaskReport;
import io.millrace.coordinator.group.state.StreamsGroupMember.QueryEndpoint;
import io.millrace.coordinator.topology.MemberTasks;
import io.millrace.coordinator.topology.StreamsStatus;
import io.millrace.coordinator.topology.StreamsTask;
import io.millrace.coordinator.topology.StreamsTopology;
import io.millrace.coordinator.topology.StreamsTopology.InternalTopic;
import io.millrace.coordinator.topology.StreamsTopology.Subtopology;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/// A coordinator, and two members of a streams group that tests drive.
abstract class StreamsGroupFixture {

    static final StreamsTask FIRST = new StreamsTask("0", 0);
    static final StreamsTask SECOND = new StreamsTask("0", 1);

    TestClusterView cluster = TestClusterView.NOTHING.with("in", 2).with("log", 2);
    GroupCoordinatorConfig config = config(Map.of());
    GroupStateMachineHost host = new GroupStateMachineHost(config);

    /// A member that adopts its tasks at once, and reports them with its next heartbeat.
    final class StreamThread {
        final String id;
        String process;

        @Nullable
        String instance;

        StreamsTopology topology = topology(0, "in");
        int epoch;
        long connection = 1;
        int endpointsEpoch;
        boolean canWarmUp = true;
        boolean wantsShutdown;
        MemberTasks owned = MemberTasks.NONE;
        Map<StreamsTask, Long> offsets = Map.of();

        StreamThread(String id) {
            this.id = id;
            process = id;
        }

        /// Sends a heartbeat without acting on the response.
        GroupResponse send(int inEpoch) {
            var profile = new ProfileUpdate(
                    new GroupCommand.Client("app", "/10.0.0.1"),
                    null,
                    10_000,
                    inEpoch == 0 ? topology : null,
                    process,
                    new QueryEndpoint(process, 80),
                    null);
            var report = new TaskReport(
                    connection, canWarmUp, owned, offsets, Map.of(SECOND, 50_000L), endpointsEpoch, wantsShutdown);
            return host.call(token -> new StreamsHeartbeat(
                    token, GROUP, new GroupCommand.MemberRef(id, instance), inEpoch, profile, report));
        }

        TasksAssigned beat() {
            var assigned = assertInstanceOf(TasksAssigned.class, send(epoch));
            epoch = assigned.epoch();
            endpointsEpoch = assigned.routes().epoch();
            owned = Objects.requireNonNullElse(assigned.tasks(), owned);
            return assigned;
        }

        List<StreamsStatus.Code> statuses() {
            return beat().statuses().stream().map(StreamsStatus::code).toList();
        }
    }

    final StreamThread a = new StreamThread("a");
    final StreamThread b = new StreamThread("b");

    @BeforeEach
    void failOver() {
        host = host.successor(config);
        host.submit(new GroupCommand.Loaded(cluster));
    }

    static void settle(StreamThread... threads) {
        for (int round = 0; round < 4; round++) for (var thread : threads) thread.beat();
    }

    String state() {
        return host.call(Listed.class, token -> new GroupCommand.ListAll(token, Set.of(), Set.of("Streams")))
                .groups()
                .getFirst()
                .state();
    }

    Errors commit(String member, int epoch, int partition, @Nullable ProducerIdAndEpoch producer) {
        var offsets = List.of(new GroupCommand.OffsetToCommit("in", cluster.id("in"), partition, 5, -1, null));
        return code(host.call(token -> new GroupCommand.CommitOffsets(
                token,
                GROUP,
                epoch,
                GroupStateMachineHost.memberRef(member),
                offsets,
                Errors.GROUP_ID_NOT_FOUND,
                -1,
                producer)));
    }

    static Errors code(GroupResponse response) {
        return response instanceof Refused refused ? refused.code() : Errors.NONE;
    }

    void resize(int partitions) {
        cluster = cluster.with("in", partitions).with("log", partitions);
        host.submit(new GroupCommand.MetadataChanged(cluster, Set.of("in", "log")));
    }

    void configure(String name, String value) {
        config = config(Map.of("group.streams." + name, value));
        failOver();
    }

    static GroupCoordinatorConfig config(Map<String, String> settings) {
        var usual = GroupCoordinatorConfig.defaults();
        var atOnce = ConfigValues.of(
                Map.of("group.streams.initial.rebalance.delay.ms", "0", "group.streams.assignment.interval.ms", "0"));
        return new GroupCoordinatorConfig(
                usual.sessions(),
                usual.sizes(),
                usual.retention(),
                usual.consumers(),
                usual.shareGroups(),
                atOnce.overriddenBy(settings),
                usual.commitTimeoutMs());
    }

    static StreamsTopology topology(int epoch, String... sources) {
        var changelogs = List.of(new InternalTopic("log", 0, 0, Map.of()));
        return new StreamsTopology(
                epoch,
                List.of(new Subtopology(
                        "0", List.of(sources), List.of(), changelogs, List.of(), List.of(), List.of())));
    }
}
