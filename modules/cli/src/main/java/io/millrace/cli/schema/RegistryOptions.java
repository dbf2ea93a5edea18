package io.millrace.cli.schema;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Where the schema registry is.
public final class RegistryOptions {

    private static final String LISTEN = "http.listen";

    /// Set if the HTTP port has HTTPS.
    private static final String KEY_STORE = "listener.name.http.ssl.keystore.location";

    @Option(
            names = "--registry",
            paramLabel = "URL",
            description = "The schema registry. Default: MILLRACE_REGISTRY, else the HTTP port of a node.")
    @Nullable
    String registry;

    /// A connection with the login of the Admin client.
    public RegistryConnection connect(CommandContext context, Admin admin) throws Exception {
        var given = registry != null ? registry : context.environment().get("MILLRACE_REGISTRY");
        var urls = given == null ? urlsOfNodes(admin) : List.of(parse(given));
        if (urls.isEmpty())
            throw new CommandException(
                    ExitCode.UNREACHABLE,
                    "no node has an HTTP port that this machine can reach: see their setting http.listen",
                    "name another registry: --registry http://HOST:PORT");
        var clusterId =
                given == null ? AdminCommand.await(admin.describeCluster().clusterId()) : null;
        return new RegistryConnection(urls, clusterId, admin instanceof ClusterAdmin own ? own.config() : null);
    }

    private static URI parse(String url) throws CommandException {
        try {
            var uri = URI.create(url.replaceAll("/+$", ""));
            if (uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme())))
                return uri;
        } catch (IllegalArgumentException _) {
            // refused below
        }
        throw CommandException.usage("'" + url + "' is not a URL", "for example: --registry http://127.0.0.1:9644");
    }

    /// The HTTP ports of all nodes. A port on all interfaces has the host of the Kafka port.
    private static List<URI> urlsOfNodes(Admin admin) throws Exception {
        var urls = new ArrayList<URI>();
        for (var node : AdminCommand.await(admin.describeCluster().nodes())) {
            var resource = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
            var config = AdminCommand.await(
                            admin.describeConfigs(List.of(resource)).all())
                    .get(resource);
            if (config == null) continue;
            var listen = config.get(LISTEN);
            if (listen == null || listen.value() == null || !isReachable(listen.value(), node)) continue;
            var keyStore = config.get(KEY_STORE);
            boolean isEncrypted = keyStore != null && (keyStore.value() != null || keyStore.isSensitive());
            urls.add(URI.create((isEncrypted ? "https://" : "http://") + address(listen.value(), node)));
        }
        return urls;
    }

    /// Whether other machines can reach the port, or the node is on this one.
    static boolean isReachable(String listen, Node node) {
        if (listen.equals("off")) return false;
        var address = address(listen, node);
        boolean isForItsMachine = RegistryConnection.isLocal(address.substring(0, address.lastIndexOf(':')));
        return !isForItsMachine || RegistryConnection.isLocal(node.host());
    }

    static String address(String listen, Node node) {
        int colon = listen.lastIndexOf(':');
        var host = colon < 0 ? "" : listen.substring(0, colon);
        boolean isAny = host.isEmpty() || host.equals("0.0.0.0") || host.equals("[::]");
        return (isAny ? node.host() : host) + ":" + listen.substring(colon + 1);
    }
}
