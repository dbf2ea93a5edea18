package io.millrace.cli.schema;

import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.cluster.ClusterBrokers;
import io.millrace.client.config.Setting;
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
        var config = admin instanceof ClusterAdmin own ? own.config() : null;
        if (given != null) return new RegistryConnection(List.of(parse(given)), null, config);
        var kafka = ClusterAdmin.kafka(admin);
        var cluster = ClusterBrokers.of(kafka);
        var urls = urlsOfNodes(kafka, cluster.brokers());
        if (urls.isEmpty())
            throw new CommandException(
                    ExitCode.UNREACHABLE,
                    "no node has an HTTP port that this machine can reach: see their setting http.listen",
                    "name another registry: --registry http://HOST:PORT");
        return new RegistryConnection(urls, cluster.clusterId(), config);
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
    private static List<URI> urlsOfNodes(RequestSender kafka, List<Node> nodes) throws Exception {
        var urls = new ArrayList<URI>();
        for (var node : nodes) {
            var settings = settingsOf(kafka, node);
            var listen = Setting.values(settings).get(LISTEN);
            if (listen == null || !isReachable(listen, node)) continue;
            boolean isEncrypted = settings.stream()
                    .anyMatch(setting ->
                            setting.name().equals(KEY_STORE) && (setting.value() != null || setting.isSecret()));
            urls.add(URI.create((isEncrypted ? "https://" : "http://") + address(listen, node)));
        }
        return urls;
    }

    /// The user has not asked about a node, so a refusal does not name it.
    private static List<Setting> settingsOf(RequestSender kafka, Node node) throws Exception {
        try {
            return Setting.require(kafka, new ConfigResource(ConfigResource.Type.BROKER, node.idString()));
        } catch (ClientException e) {
            if (!(e.failure() instanceof Failure.Refused(var code, var _, var reason, var right))) throw e;
            throw new ClientException(new Failure.Refused(code, Subject.NONE, reason, right));
        }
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
