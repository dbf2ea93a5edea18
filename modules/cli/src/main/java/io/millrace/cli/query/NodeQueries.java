package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.client.cluster.NodeState;
import io.millrace.config.ConfigKey;
import io.millrace.config.ServerSettings;
import io.millrace.wire.BuildInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/// Queries about the nodes of a cluster and their states.
public final class NodeQueries {

    /// Timeout for reading the settings of each node. Short, since the cluster has responded already.
    private static final int CONFIG_TIMEOUT_MS = 3_000;

    private NodeQueries() {}

    /// A registered node and its state.
    ///
    /// @param diskProblem why it cannot write to its disk; empty if it can, or if it does not respond
    /// @param isCordoned  whether it gets no new replicas; false if it does not respond
    /// @param movesTo     where its replicas move: `any`, or a node id; empty if they stay, or if it does not
    ///                    respond
    /// @param logDirs     its log directories; empty if it does not respond
    /// @param build       null if it does not respond, or if the user may not describe the cluster
    public record RegisteredNode(
            Node node,
            NodeState state,
            String diskProblem,
            boolean isCordoned,
            String movesTo,
            List<LogDir> logDirs,
            @Nullable BuildInfo build) {

        public RegisteredNode(Node node, NodeState state, String diskProblem) {
            this(node, state, diskProblem, false, "", List.of(), null);
        }

        /// For example `up, emptying`.
        public String describeState() {
            if (!movesTo.isEmpty()) return state.format() + ", emptying";
            return isCordoned ? state.format() + ", cordoned" : state.format();
        }

        /// Null if the build is not known.
        public @Nullable String version() {
            return build == null ? null : build.version();
        }

        /// Null if the build is not known, or is of a release that does not report its commit.
        public @Nullable String commit() {
            return build == null ? null : build.commit();
        }

        /// Whether the node gets new replicas now.
        public boolean takesReplicas() {
            return state != NodeState.FENCED && !isCordoned && movesTo.isEmpty();
        }

        public int id() {
            return node.id();
        }
    }

    /// All nodes, ordered by id. Fenced ones are missing if the cluster is too old to list them.
    public static List<RegisteredNode> describeAll(Admin admin) throws Exception {
        var nodes = new ArrayList<>(registeredNodes(admin));
        nodes.sort(Comparator.comparingInt(Node::id));
        var configs =
                configs(admin, nodes.stream().filter(node -> !node.isFenced()).toList());
        var disks = DiskQuery.askAll(admin, nodes);
        var all = new ArrayList<RegisteredNode>();
        for (var node : nodes) {
            var answer = disks.getOrDefault(node.id(), DiskQuery.Answer.NONE);
            var logDirs = answer.logDirs();
            var config = configs.get(node.id());
            var state = state(config, logDirs);
            var readable = state == NodeState.SILENT ? null : config;
            all.add(new RegisteredNode(
                    node,
                    state,
                    problem(logDirs),
                    readable != null && "*".equals(value(readable, ServerSettings.CORDONED_LOG_DIRS)),
                    readable == null ? "" : value(readable, ServerSettings.REPLICAS_MOVE_TO),
                    logDirs,
                    readable != null && isOfKafka(readable) ? null : answer.build()));
        }
        return all;
    }

    /// Finds a node by its id; fails with a hint if there is none.
    public static RegisteredNode find(Collection<RegisteredNode> all, int id) throws CommandException {
        for (var node : all) if (node.id() == id) return node;
        var ids = all.stream().map(RegisteredNode::id).toList();
        throw CommandException.notFound("the cluster has no node " + id, "its nodes: " + TopicQueries.formatIds(ids));
    }

    public static ConfigResource configResource(int id) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
    }

    public static boolean isLeader(int id, TopicPartitionInfo partition) {
        return TopicQueries.hasLeader(partition) && partition.leader().id() == id;
    }

    private static Collection<Node> registeredNodes(Admin admin) throws Exception {
        try {
            var withFenced = new DescribeClusterOptions().includeFencedBrokers(true);
            return AdminCommand.await(admin.describeCluster(withFenced).nodes());
        } catch (UnsupportedVersionException _) {
            // Older clusters list only nodes that are not fenced.
            return AdminCommand.await(admin.describeCluster().nodes());
        }
    }

    /// Requests the settings of each node, by node id.
    private static Map<Integer, KafkaFuture<Config>> configs(Admin admin, List<Node> nodes) {
        if (nodes.isEmpty()) return Map.of();
        var resources = nodes.stream().map(node -> configResource(node.id())).toList();
        var responses = admin.describeConfigs(resources, new DescribeConfigsOptions().timeoutMs(CONFIG_TIMEOUT_MS))
                .values();
        var configs = new HashMap<Integer, KafkaFuture<Config>>();
        responses.forEach((resource, config) -> configs.put(Integer.parseInt(resource.name()), config));
        return configs;
    }

    /// The value of a setting; empty if it is not set, or if the user is not authorized to read it.
    private static String value(KafkaFuture<Config> config, ConfigKey<?> key) throws Exception {
        try {
            var entry = AdminCommand.await(config).get(key.name());
            return entry == null || entry.value() == null ? "" : entry.value();
        } catch (ApiException _) {
            return "";
        }
    }

    /// Kafka's brokers report no build either, but they are not an older release of Millrace. They lack a setting
    /// that all releases have.
    private static boolean isOfKafka(KafkaFuture<Config> config) throws Exception {
        try {
            return AdminCommand.await(config).get(ServerSettings.LEADERSHIP_ALLOWED.name()) == null;
        } catch (ApiException _) {
            return false;
        }
    }

    /// The problems of all disks; empty if there are none.
    private static String problem(List<LogDir> logDirs) {
        return logDirs.stream()
                .map(logDir -> logDir.status().reason())
                .filter(reason -> !reason.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static NodeState state(@Nullable KafkaFuture<Config> config, List<LogDir> logDirs) throws Exception {
        if (config == null) return NodeState.FENCED;
        var disks = logDirs.stream().map(LogDir::status).toList();
        var byDisks = NodeState.ofRunning(disks, "");
        if (byDisks != NodeState.UP) return byDisks; // its settings may take long
        try {
            var mayLead = AdminCommand.await(config).get(ServerSettings.LEADERSHIP_ALLOWED.name());
            return NodeState.ofRunning(disks, mayLead == null || mayLead.value() == null ? "" : mayLead.value());
        } catch (RetriableException _) {
            return NodeState.SILENT;
        } catch (ApiException _) {
            // It responds, but the user is not authorized to read its settings.
            return NodeState.UP;
        }
    }
}
