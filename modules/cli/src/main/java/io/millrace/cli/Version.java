package io.millrace.cli;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ConnectionOptions;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.ClusterFeatures;
import io.millrace.json.Json;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace version`: prints the versions of this program and of Java, and the feature levels of the cluster.
@Command(
        name = "version",
        description = "Print the version of this program, and the id and features of the cluster if it responds.",
        footer = {"", "The exit code is 0 even if the cluster does not respond."})
final class Version extends CliCommand {

    @Mixin
    private final ConnectionOptions connectionOptions = new ConnectionOptions();

    @Option(names = "--json", description = "Print one JSON document instead of text.")
    private boolean json;

    /// Kafka's protocol does not report a broker's version, so the finalized feature levels are shown instead.
    private record ClusterInfo(String clusterId, int nodes, Map<String, Short> features) {}

    @Override
    public int run() throws Exception {
        var program = programVersion();
        var java = Runtime.version().toString();
        CommandException failure = null;
        ClusterInfo info = null;
        try (var admin = connectionOptions.admin(context())) {
            info = describeCluster(admin);
        } catch (Exception e) {
            failure = ErrorExplanation.ofCluster(e, connectionOptions, context());
            if (failure.exitCode() == ExitCode.USAGE) throw failure;
        }
        if (json) {
            out().println(Json.toJson(Json.object("millrace", program, "java", java, "cluster", toJson(info))));
        } else {
            out().println("millrace  " + program);
            out().println("java      " + java);
            out().println("cluster   " + format(info, failure));
        }
        return ExitCode.OK;
    }

    private static ClusterInfo describeCluster(Admin admin) throws Exception {
        var cluster = admin.describeCluster();
        return new ClusterInfo(
                AdminCommand.await(cluster.clusterId()),
                AdminCommand.await(cluster.nodes()).size(),
                ClusterFeatures.describe(admin).levels());
    }

    private @Nullable Object toJson(@Nullable ClusterInfo info) {
        if (info == null) return null;
        return Json.object(
                "bootstrap", connectionOptions.bootstrapAddresses(context()),
                "id", info.clusterId(),
                "nodes", info.nodes(),
                "features", info.features());
    }

    private String format(@Nullable ClusterInfo info, @Nullable CommandException failure) {
        if (info == null) return failure == null ? "unknown" : String.valueOf(failure.getMessage());
        var text = new StringBuilder("%s at %s, %s"
                .formatted(
                        info.clusterId(),
                        connectionOptions.bootstrapAddresses(context()),
                        CountFormat.format(info.nodes(), "node")));
        info.features().forEach((name, level) -> text.append(String.format(Locale.ROOT, ", %s %d", name, level)));
        return text.toString();
    }

    @Override
    public CommandException explain(Exception thrown) {
        return ErrorExplanation.ofCluster(thrown, connectionOptions, context());
    }

    /// The version of this program, from the build.
    static String programVersion() throws IOException {
        var properties = new Properties();
        try (var in = Objects.requireNonNull(Version.class.getResourceAsStream("version.properties"))) {
            properties.load(in);
        }
        return properties.getProperty("version", "unknown");
    }

    /// Prints the version for `--version`.
    static final class ProgramVersion implements IVersionProvider {
        @Override
        public String[] getVersion() throws IOException {
            return new String[] {"millrace " + programVersion()};
        }
    }
}
