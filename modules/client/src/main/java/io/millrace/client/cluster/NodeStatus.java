package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.client.config.Setting;
import io.millrace.config.ServerSettings;
import io.millrace.model.LogDirStatus;
import io.millrace.model.NodeRoles;
import io.millrace.wire.BuildInfo;
import io.millrace.wire.BuildInfoField;
import io.millrace.wire.LogDirStatusField;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBrokerCollection;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.jspecify.annotations.Nullable;

/// A node of the cluster, as `millrace node list` shows it.
///
/// @param disks    empty if it does not respond, or if the client may not see them
/// @param settings by name; empty if it does not respond, or if the client may not see them
/// @param build    null if it does not respond, or if the client may not see it
/// @param isAddressSilent whether it was asked at its advertised address, and did not respond
public record NodeStatus(
        DescribeClusterBroker node,
        NodeState state,
        List<DescribeLogDirsResult> disks,
        Map<String, String> settings,
        @Nullable BuildInfo build,
        boolean isAddressSilent) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// A node with nothing known against its address.
    public NodeStatus(
            DescribeClusterBroker node,
            NodeState state,
            List<DescribeLogDirsResult> disks,
            Map<String, String> settings,
            @Nullable BuildInfo build) {
        this(node, state, disks, settings, build, false);
    }

    /// All nodes by id. Fenced nodes are asked too: they may say that their disk has failed.
    public static List<NodeStatus> all(RequestSender kafka) throws IOException, InterruptedException {
        var nodes = registered(kafka);
        var ids = nodes.stream().map(DescribeClusterBroker::brokerId).sorted().toList();
        return List.copyOf(
                NodeRequests.sendToAll(ids, id -> ask(kafka, nodes.find(id))).values());
    }

    /// @throws ClientException if no node has the id
    public static NodeStatus find(List<NodeStatus> nodes, int id) throws ClientException {
        for (var node : nodes) if (node.id() == id) return node;
        throw new ClientException(new Failure.NoSuchNode(
                Integer.toString(id), nodes.stream().map(NodeStatus::id).toList()));
    }

    /// All nodes, as the metadata of one node has them.
    public static DescribeClusterBrokerCollection registered(RequestSender kafka)
            throws IOException, InterruptedException {
        var request = PrivateTag.WITH_CONTROLLERS.add(new DescribeClusterRequestData());
        try {
            return kafka.send(Call.of(request.setIncludeFencedBrokers(true)), TIMEOUT)
                    .brokers();
        } catch (UnsupportedVersionException _) {
            return kafka.send(Call.of(request.setIncludeFencedBrokers(false)), TIMEOUT)
                    .brokers();
        }
    }

    private static NodeStatus ask(RequestSender kafka, DescribeClusterBroker node) throws InterruptedException {
        List<DescribeLogDirsResult> disks = List.of();
        Map<String, String> settings = Map.of();
        BuildInfo build = null;
        boolean isSilent = false;
        boolean isAddressSilent = false;
        try {
            var logDirs = kafka.send(node.brokerId(), Call.of(new DescribeLogDirsRequestData()), NodeRequests.TIMEOUT);
            disks = logDirs.results();
            build = BuildInfoField.read(logDirs).orElse(null);
            settings = Setting.values(Setting.ofNode(kafka, node.brokerId()).orElse(List.of()));
        } catch (IOException | ApiException e) {
            isSilent = true;
            // a client inside a node asks over the cluster port
            isAddressSilent =
                    e instanceof UnansweredException && kafka.localImage().isEmpty();
        }
        var mayLead = settings.getOrDefault(ServerSettings.LEADERSHIP_ALLOWED.name(), "");
        // Kafka's brokers report no build either, but lack a setting that all releases of Millrace have
        if (!settings.isEmpty() && mayLead.isEmpty()) build = null;
        var state =
                NodeState.ofRunning(disks.stream().map(LogDirStatusField::read).toList(), mayLead);
        boolean isWritable = state == NodeState.UP || state == NodeState.DRAINED;
        if (isWritable && PrivateTag.DEMOTION.isIn(node)) state = NodeState.DEMOTED;
        if (isSilent && state == NodeState.UP) state = NodeState.SILENT;
        return new NodeStatus(
                node, node.isFenced() ? NodeState.FENCED : state, disks, settings, build, isAddressSilent);
    }

    public int id() {
        return node.brokerId();
    }

    public NodeRoles roles() {
        return rolesOf(node);
    }

    /// Both roles for Kafka's brokers, which do not report theirs.
    public static NodeRoles rolesOf(DescribeClusterBroker node) {
        return PrivateTag.ONLY_ROLE
                .findText(node)
                .flatMap(name -> NodeRoles.of(List.of(name)))
                .orElse(NodeRoles.COMBINED);
    }

    /// All that is known to be wrong with it, in one line; null if nothing is.
    public @Nullable String problem() {
        var problems = new ArrayList<>(diskProblems());
        SickNodes.demotion(node).ifPresent(problems::add);
        SickNodes.clockSkewBesideDemotion(node).ifPresent(problems::add);
        SickNodes.cutOff(node).ifPresent(problems::add);
        silence().ifPresent(problems::add);
        return problems.isEmpty() ? null : String.join("; ", problems);
    }

    /// Whether the list of nodes is from this node, and may be outdated.
    public boolean isCutOff() {
        return PrivateTag.CUT_OFF.isIn(node);
    }

    /// Says that it does not respond, unless its state explains that.
    Optional<String> silence() {
        var silence = "node %d does not respond".formatted(id());
        if (isAddressSilent && state != NodeState.FENCED)
            return Optional.of("%s at its advertised address %s:%d".formatted(silence, node.host(), node.port()));
        return state == NodeState.SILENT ? Optional.of(silence) : Optional.empty();
    }

    /// What is wrong with its disks; empty if nothing is, or if that is not known.
    public List<String> diskProblems() {
        return disks.stream()
                .map(disk -> LogDirStatusField.read(disk).reason())
                .filter(reason -> !reason.isEmpty())
                .toList();
    }

    /// Whether it runs without one of its log directories, whose disk has failed or is not mounted.
    boolean lacksDisk() {
        if (!state.isRunning()) return false;
        return disks.stream()
                .map(LogDirStatusField::read)
                .anyMatch(disk -> disk.state() == LogDirStatus.State.FAILED
                        || (disk.isWritable() && !disk.reason().isEmpty()));
    }

    /// Whether it gets no new replicas; empty if that is not known.
    public Optional<Boolean> isCordoned() {
        return Optional.ofNullable(settings.get(ServerSettings.CORDONED_LOG_DIRS.name()))
                .map("*"::equals);
    }

    /// Where its replicas move: `any`, or a node id. Empty if they stay, or if that is not known.
    public String movesTo() {
        return settings.getOrDefault(ServerSettings.REPLICAS_MOVE_TO.name(), "");
    }

    /// Whether it gets new replicas now.
    public boolean takesReplicas() {
        return roles().isBroker()
                && state != NodeState.FENCED
                && !PrivateTag.DEMOTION.isIn(node)
                && !isCordoned().orElse(false)
                && movesTo().isEmpty();
    }

    /// For example `up, emptying`.
    public String describeState() {
        if (!movesTo().isEmpty()) return state.format() + ", emptying";
        return isCordoned().orElse(false) ? state.format() + ", cordoned" : state.format();
    }

    /// Null if the build is not known.
    public @Nullable String version() {
        return build == null ? null : build.version();
    }

    /// Null if the build is not known, or is of a release that does not report its commit.
    public @Nullable String commit() {
        return build == null ? null : build.commit();
    }

    /// How many of the partitions it leads.
    public long leads(List<MetadataResponsePartition> partitions) {
        return partitions.stream().filter(each -> each.leaderId() == id()).count();
    }
}
