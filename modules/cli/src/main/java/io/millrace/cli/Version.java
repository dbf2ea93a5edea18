package io.millrace.cli;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ConnectionOptions;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.RequestSender;
import io.millrace.client.cluster.ClusterBrokers;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.json.Json;
import io.millrace.wire.BuildInfo;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace version`: prints the versions of this program, of Java and of each node, and the feature levels of
/// the cluster.
@Command(
        name = "version",
        description =
                "Print the version of this program and, if the cluster responds, its nodes' versions and features.",
        footer = {"", "The exit code is 0 even if the cluster does not respond."})
final class Version extends CliCommand {

    @Mixin
    private final ConnectionOptions connectionOptions = new ConnectionOptions();

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    /// @param nodes      how many nodes serve clients
    /// @param registered all nodes, also the fenced nodes
    private record ClusterInfo(String clusterId, int nodes, Map<String, Short> features, List<NodeStatus> registered) {}

    @Override
    public int run() throws Exception {
        var program = BuildInfo.CURRENT;
        var java = Runtime.version().toString();
        CommandException failure = null;
        ClusterInfo info = null;
        try (var admin = connectionOptions.admin(context())) {
            info = describeCluster(ClusterAdmin.kafka(admin));
        } catch (Exception e) {
            failure = ErrorExplanation.ofCluster(e, connectionOptions, context());
            if (failure.exitCode() == ExitCode.USAGE) throw failure;
        }
        if (json) {
            print(Json.object(
                    "millrace", program.version(), "commit", program.commit(), "java", java, "cluster", toJson(info)));
        } else {
            out().println("millrace  " + program.format());
            out().println("java      " + java);
            if (info != null) info.registered().forEach(node -> out().println(format(node)));
            out().println("cluster   " + format(info, failure));
        }
        return ExitCode.OK;
    }

    private ClusterInfo describeCluster(RequestSender kafka) throws Exception {
        var cluster = ClusterBrokers.of(kafka);
        return new ClusterInfo(
                cluster.clusterId(),
                cluster.brokers().size(),
                ClusterFeatures.describe(kafka).levels(),
                registeredNodes(kafka));
    }

    /// Empty if the nodes cannot be asked; what is known about the cluster is printed anyway.
    private List<NodeStatus> registeredNodes(RequestSender kafka) throws InterruptedException {
        try {
            return NodeStatus.all(kafka);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            var failure = ErrorExplanation.ofCluster(e, connectionOptions, context());
            note("the versions of the nodes are unknown: " + failure.getMessage());
            return List.of();
        }
    }

    private @Nullable Object toJson(@Nullable ClusterInfo info) {
        if (info == null) return null;
        return Json.object(
                "bootstrap", connectionOptions.bootstrapAddresses(context()),
                "id", info.clusterId(),
                "nodes", info.nodes(),
                "features", info.features(),
                "versions", Json.array(info.registered(), Version::toJson));
    }

    private static Map<String, @Nullable Object> toJson(NodeStatus node) {
        return Json.object("node", node.id(), "version", node.version(), "commit", node.commit());
    }

    private static String format(NodeStatus node) {
        var build = node.build();
        return String.format(Locale.ROOT, "node %-4d %s", node.id(), build == null ? "unknown" : build.format());
    }

    private String format(@Nullable ClusterInfo info, @Nullable CommandException failure) {
        if (info == null) return failure == null ? "unknown" : String.valueOf(failure.getMessage());
        var addresses = connectionOptions.bootstrapAddresses(context());
        var text = new StringBuilder(
                "%s at %s, %s".formatted(info.clusterId(), addresses, CountFormat.format(info.nodes(), "node")));
        info.features().forEach((name, level) -> text.append(String.format(Locale.ROOT, ", %s %d", name, level)));
        return text.toString();
    }

    @Override
    public CommandException explain(Exception thrown) {
        return ErrorExplanation.ofCluster(thrown, connectionOptions, context());
    }

    /// Prints the version for `--version`.
    static final class ProgramVersion implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"millrace " + BuildInfo.CURRENT.format()};
        }
    }
}
