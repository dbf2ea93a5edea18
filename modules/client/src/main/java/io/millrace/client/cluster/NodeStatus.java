package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.NodeRequests;
import io.millrace.client.config.Setting;
import io.millrace.config.ServerSettings;
import io.millrace.model.LogDirStatus;
import io.millrace.wire.BuildInfo;
import io.millrace.wire.BuildInfoField;
import io.millrace.wire.LogDirStatusField;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.jspecify.annotations.Nullable;

/// A node of the cluster, as `millrace node list` shows it.
///
/// @param disks    empty if it does not respond, or if the client may not see them
/// @param settings by name; empty if it does not respond, or if the client may not see them
/// @param build    null if it does not respond, or if the client may not see it
public record NodeStatus(
        DescribeClusterBroker node,
        NodeState state,
        List<DescribeLogDirsResult> disks,
        Map<String, String> settings,
        @Nullable BuildInfo build) {

    /// What a node says of itself.
    private record Response(DescribeLogDirsResponseData logDirs, Map<String, String> settings) {}

    /// All nodes by id.
    public static List<NodeStatus> all(KafkaSession kafka) throws IOException, InterruptedException {
        var response = kafka.send(
                Call.of(new DescribeClusterRequestData().setIncludeFencedBrokers(true)), NodeRequests.TIMEOUT);
        var nodes = response.brokers().stream()
                .sorted(Comparator.comparingInt(DescribeClusterBroker::brokerId))
                .toList();
        var ids = nodes.stream().map(DescribeClusterBroker::brokerId).toList();
        var answers =
                NodeRequests.sendToAll(ids, node -> new Response(logDirsOf(kafka, node), settingsOf(kafka, node)));
        return nodes.stream()
                .map(node -> of(node, Optional.ofNullable(answers.get(node.brokerId()))))
                .toList();
    }

    private static NodeStatus of(DescribeClusterBroker node, Optional<Response> response) {
        var state = node.isFenced()
                ? NodeState.FENCED
                : response.map(NodeStatus::stateOf).orElse(NodeState.SILENT);
        if (response.isEmpty()) return new NodeStatus(node, state, List.of(), Map.of(), null);
        var logDirs = response.get().logDirs();
        return new NodeStatus(
                node,
                state,
                logDirs.results(),
                response.get().settings(),
                BuildInfoField.read(logDirs).orElse(null));
    }

    private static NodeState stateOf(Response response) {
        return NodeState.ofRunning(
                response.logDirs().results().stream()
                        .map(LogDirStatusField::read)
                        .toList(),
                response.settings().getOrDefault(ServerSettings.LEADERSHIP_ALLOWED.name(), ""));
    }

    /// The disks without the partitions on them.
    private static DescribeLogDirsResponseData logDirsOf(KafkaSession kafka, int node)
            throws IOException, InterruptedException {
        return kafka.send(
                node,
                Call.of(new DescribeLogDirsRequestData().setTopics(new DescribableLogDirTopicCollection())),
                NodeRequests.TIMEOUT);
    }

    private static Map<String, String> settingsOf(KafkaSession kafka, int node)
            throws IOException, InterruptedException {
        return Setting.ofNode(kafka, node).orElse(List.of()).stream()
                .filter(setting -> setting.value() != null)
                .collect(Collectors.toMap(Setting::name, setting -> String.valueOf(setting.value())));
    }

    public int id() {
        return node.brokerId();
    }

    /// What is wrong with its disk; empty if nothing is, or if that is not known.
    String diskProblem() {
        return disks.stream()
                .map(disk -> LogDirStatusField.read(disk).reason())
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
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
}
