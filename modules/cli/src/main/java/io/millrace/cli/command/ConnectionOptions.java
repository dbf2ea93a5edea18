package io.millrace.cli.command;

import io.millrace.model.activity.ClientIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options of all commands that connect to a cluster, and the client properties that follow from them.
public final class ConnectionOptions {

    public static final String DEFAULT_BOOTSTRAP = "127.0.0.1:9092";
    private static final int DEFAULT_PORT = 9092;
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    private static final int LISTENER_CHECK_TIMEOUT_MS = 1_000;
    private static final Pattern PROTOCOL = Pattern.compile("^(?!https?:)[\\w.-]+://");
    private static final Pattern USER_IN_LOGIN = Pattern.compile("\\busername=\"([^\"]+)\"");

    @Option(
            names = "--bootstrap",
            paramLabel = "HOST:PORT",
            description = "Brokers to connect to, with commas. Default: MILLRACE_BOOTSTRAP, else 127.0.0.1:9092.")
    @Nullable
    String bootstrap;

    @Option(names = "--bootstrap-server", hidden = true, description = "What Kafka's tools call --bootstrap.")
    void bootstrapServer(@Nullable String servers) {
        if (servers != null) bootstrap = servers;
    }

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "Properties for the Kafka client, such as security.protocol.")
    @Nullable
    Path commandConfig;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationFormat.Converter.class,
            description = "How long to wait for a response: 500ms, 10s, 2m. Default: 15s.")
    @Nullable
    Duration timeout;

    /// The addresses in `--command-config`; null if it names none, or was not read yet.
    private @Nullable String configuredBootstrap;

    /// The user in the login module of `--command-config`; null if there is none, or the file was not read yet.
    private @Nullable String user;

    private boolean usesKerberos;

    /// The default options, for the nodes at these addresses.
    public static ConnectionOptions of(String bootstrap) {
        var options = new ConnectionOptions();
        options.bootstrap = bootstrap;
        return options;
    }

    public Duration timeout() {
        return timeoutOr(DEFAULT_TIMEOUT);
    }

    /// The timeout, for a command with another default.
    public Duration timeoutOr(Duration defaultTimeout) {
        return timeout == null ? defaultTimeout : timeout;
    }

    /// The bootstrap addresses as the user gave them, for messages; else the default.
    public String bootstrapAddresses(CommandContext context) {
        if (bootstrap != null) return bootstrap;
        return configuredBootstrap != null
                ? configuredBootstrap
                : context.environment().getOrDefault("MILLRACE_BOOTSTRAP", DEFAULT_BOOTSTRAP);
    }

    /// The user that the client logs in as; `USER` if that is unknown.
    public String user() {
        return user == null ? "USER" : user;
    }

    /// The file of `--command-config`, if it has the name and password of a user.
    public Optional<Path> loginSettings() {
        return user == null ? Optional.empty() : Optional.ofNullable(commandConfig);
    }

    /// Whether `--command-config` was read, and names a Kerberos service.
    boolean usesKerberos() {
        return usesKerberos;
    }

    public Admin admin(CommandContext context) throws CommandException {
        return new ClusterAdmin(properties(context), timeout);
    }

    /// A client for one of many queries: it waits for responses as by default, however long the command waits.
    public Admin adminForPolling(CommandContext context) throws CommandException {
        var properties = properties(context);
        int timeoutMs = Math.toIntExact(DEFAULT_TIMEOUT.toMillis());
        properties.put("default.api.timeout.ms", timeoutMs);
        properties.put("request.timeout.ms", timeoutMs);
        return new ClusterAdmin(properties);
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /// Whether a bootstrap node responds to DescribeCluster. Every node can do that, even without a controller.
    boolean isReachable(CommandContext context) {
        int timeoutMs = Math.toIntExact(shorter(timeout(), PROBE_TIMEOUT).toMillis());
        try (var admin = admin(context)) {
            var cluster = admin.describeCluster(new DescribeClusterOptions().timeoutMs(timeoutMs));
            return AdminCommand.await(cluster.clusterId()) != null;
        } catch (Exception _) {
            // Any failure means "no". The error that is reported to the user is the earlier one.
            return false;
        }
    }

    /// Client properties: our defaults, overridden by `--command-config`, overridden by the flags.
    ///
    /// Fails at once if no bootstrap address accepts a connection, or if it needs TLS or a login that the
    /// properties lack. The client would retry until its timeout.
    public Map<String, Object> properties(CommandContext context) throws CommandException {
        var properties = new HashMap<String, Object>();
        int timeoutMs = Math.toIntExact(timeout().toMillis());
        properties.put("client.id", ClientIdentity.COMMAND_LINE_ID);
        properties.put("default.api.timeout.ms", timeoutMs);
        properties.put("request.timeout.ms", Math.min(30_000, timeoutMs));
        properties.put("socket.connection.setup.timeout.ms", Math.min(10_000, timeoutMs));
        properties.put("metric.reporters", "");
        properties.put("enable.metrics.push", "false");
        // Kafka's default validator delegates to this class, but cannot be loaded without the library jose4j
        properties.put(SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS, ClientJwtValidator.class.getName());
        ClientSettings.override(properties, readCommandConfig(context));

        var addresses = parseAddresses(bootstrapAddresses(context));
        properties.put("bootstrap.servers", String.join(",", addresses));
        new ListenerCheck(reachable(addresses), commandConfig, LISTENER_CHECK_TIMEOUT_MS).requireAccess(properties);
        return properties;
    }

    /// Parses addresses that are separated by commas into HOST:PORT each; a missing port is 9092. As in Kafka, a
    /// prefix such as `SASL_SSL://` has no meaning.
    public static List<String> parseAddresses(String text) throws CommandException {
        var addresses = new ArrayList<String>();
        for (var part : text.split(",", -1)) {
            var address = PROTOCOL.matcher(part.strip()).replaceFirst("");
            if (address.isEmpty()) continue;
            addresses.add(hasPort(address) ? address : address + ":" + DEFAULT_PORT);
        }
        for (var address : addresses) parseAddress(address);
        if (addresses.isEmpty()) throw CommandException.usage("--bootstrap names no HOST:PORT: '" + text + "'");
        return addresses;
    }

    private static boolean hasPort(String address) {
        int colon = address.lastIndexOf(':');
        return colon >= 0 && !address.endsWith("]") && (address.indexOf(':') == colon || address.startsWith("["));
    }

    static InetSocketAddress parseAddress(String address) throws CommandException {
        int colon = address.lastIndexOf(':');
        var host = address.substring(0, colon);
        try {
            int port = Integer.parseInt(address.substring(colon + 1));
            if (host.isEmpty() || port < 1) throw new IllegalArgumentException("no host, or port 0");
            return InetSocketAddress.createUnresolved(host, port);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(
                    "'" + address + "' is not HOST:PORT", "for example: --bootstrap 127.0.0.1:9092", e);
        }
    }

    /// The first of the addresses that accepts a connection. If there is none, fails with the error of each.
    private InetSocketAddress reachable(List<String> addresses) throws CommandException {
        var connectTimeout = shorter(timeout(), PROBE_TIMEOUT);
        var failures = new ArrayList<String>();
        for (var address : addresses) {
            var unresolved = parseAddress(address);
            var resolved =
                    new InetSocketAddress(unresolved.getHostString().replaceAll("[\\[\\]]", ""), unresolved.getPort());
            if (resolved.isUnresolved()) {
                failures.add(address + ": unknown host name");
                continue;
            }
            try (var socket = new Socket()) {
                socket.connect(resolved, Math.toIntExact(Math.max(1, connectTimeout.toMillis())));
                return resolved;
            } catch (IOException e) {
                var reason = e.getMessage() == null
                        ? "no connection, " + e.getClass().getSimpleName()
                        : e.getMessage();
                failures.add(address + ": " + reason.toLowerCase(Locale.ROOT));
            }
        }
        throw new CommandException(
                ExitCode.UNREACHABLE, "cannot connect to " + String.join("; ", failures), unreachableHint(addresses));
    }

    /// A node that listens on a network address has written the address into the settings of its administrator.
    private String unreachableHint(List<String> addresses) {
        boolean isDefaultAddress = commandConfig == null && addresses.equals(List.of(DEFAULT_BOOTSTRAP));
        var file = isDefaultAddress ? ListenerCheck.administratorSettings(Path.of("")) : Optional.<Path>empty();
        return file.isPresent()
                ? "to connect to the node that has written this file: --command-config " + file.get()
                : "is a broker running? start one with: millrace start   (if one runs, its log says what it waits for; "
                        + "if other nodes of a cluster run: "
                        + "--bootstrap HOST:PORT,..., or MILLRACE_BOOTSTRAP for all commands)";
    }

    /// `--bootstrap` may name another cluster, which must not get the password from the default file.
    private Map<String, String> readCommandConfig(CommandContext context) throws CommandException {
        var defaultFile = context.environment().getOrDefault("MILLRACE_COMMAND_CONFIG", "");
        if (commandConfig == null && bootstrap == null && !defaultFile.isEmpty()) commandConfig = Path.of(defaultFile);
        if (commandConfig == null) return Map.of();
        var properties = ClientSettingsFile.read(commandConfig);
        configuredBootstrap = properties.containsKey("bootstrap.servers")
                ? ClientSettings.resolve(properties, "bootstrap.servers")
                : null;

        usesKerberos = properties.containsKey("sasl.kerberos.service.name");
        user = userIn(properties.getOrDefault("sasl.jaas.config", "")).orElse(null);
        return properties;
    }

    static Optional<String> userIn(String jaasConfig) {
        return USER_IN_LOGIN.matcher(jaasConfig).results().findFirst().map(login -> login.group(1));
    }
}
