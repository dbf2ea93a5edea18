package io.millrace.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/// Sends requests to the schema registry, with the name, password and certificates of the Kafka client.
public final class RegistryConnection implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern USER = Pattern.compile("\\busername=\"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern PASSWORD = Pattern.compile("\\bpassword=\"((?:[^\"\\\\]|\\\\.)*)\"");

    private final List<URI> urls;
    private final HttpClient http;
    private final @Nullable String login;

    /// The cluster that the registry must belong to; null if any will do, or when it is checked.
    private @Nullable String expectedCluster;

    /// @param urls      of the nodes; the first one that accepts a connection is used
    /// @param clusterId of the cluster whose nodes they should be; null if the user has named the registry
    /// @param config    of the Kafka client; null if there is none
    RegistryConnection(List<URI> urls, @Nullable String clusterId, @Nullable AdminClientConfig config) {
        this.urls = new ArrayList<>(urls);
        this.expectedCluster = clusterId;
        this.login = config == null ? null : login(config);
        var builder = HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT);
        boolean isEncrypted = urls.stream().anyMatch(url -> "https".equals(url.getScheme()));
        if (isEncrypted && config != null) {
            try (var tls = new DefaultSslEngineFactory()) {
                tls.configure(config.values());
                builder.sslContext(tls.sslContext());
            }
        }
        this.http = builder.build();
    }

    private static @Nullable String login(AdminClientConfig config) {
        var module = config.getPassword(SaslConfigs.SASL_JAAS_CONFIG);
        if (module == null) return null;
        var user = USER.matcher(module.value());
        var password = PASSWORD.matcher(module.value());
        if (!user.find() || !password.find()) return null;
        var text = unescape(user.group(1)) + ":" + unescape(password.group(1));
        return "Basic " + Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static String unescape(String quoted) {
        return quoted.replaceAll("\\\\(.)", "$1");
    }

    /// A subject as a part of a path.
    public static String encode(String subject) {
        return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }

    public Object get(String path) throws CommandException {
        return send("GET", path, null);
    }

    /// Sends a request, and returns the response as JSON; an empty object if there is none.
    ///
    /// @param body a tree for [Json]; null without a body
    /// @throws CommandException when the registry cannot be reached, or refuses the request
    public Object send(String method, String path, @Nullable Object body) throws CommandException {
        var failures = new ArrayList<String>();
        while (!urls.isEmpty()) {
            var url = urls.getFirst();
            try {
                if (expectedCluster != null) checkCluster(url, expectedCluster);
                expectedCluster = null;
                return result(exchange(url, method, path, body, login));
            } catch (java.net.ConnectException | java.net.http.HttpConnectTimeoutException e) {
                failures.add(url + ": " + (e.getMessage() == null ? "no connection" : e.getMessage()));
                urls.removeFirst(); // nothing was sent, so the next node can be asked
            } catch (IOException e) {
                throw new CommandException(ExitCode.UNREACHABLE, url + " does not answer: " + e.getMessage(), null, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CommandException(ExitCode.INTERRUPTED, "interrupted", null, e);
            }
        }
        throw new CommandException(
                ExitCode.UNREACHABLE,
                "cannot connect to the schema registry: " + String.join("; ", failures),
                "name an address that this machine can reach: --registry http://HOST:PORT");
    }

    /// The address that a node reports can lead to another cluster here, such as one for development on this machine.
    /// That one must get neither the login nor the request.
    private void checkCluster(URI url, String expected) throws CommandException, IOException, InterruptedException {
        if (login != null && !hidesLogin(url))
            throw CommandException.failed(
                    url + " is not encrypted: the network could read the password",
                    "to send it nevertheless: --registry " + url);
        var response = exchange(url, "GET", "/v1/metadata/id", null, null);
        if (response.statusCode() == 401 && login != null)
            response = exchange(url, "GET", "/v1/metadata/id", null, login);
        boolean isExpected = result(response) instanceof Map<?, ?> answer
                && answer.get("scope") instanceof Map<?, ?> scope
                && scope.get("clusters") instanceof Map<?, ?> clusters
                && expected.equals(clusters.get("kafka-cluster"));
        if (!isExpected)
            throw CommandException.failed(
                    "the schema registry at " + url + " belongs to another cluster",
                    "name the right one: --registry http://HOST:PORT");
    }

    /// Whether only the registry can read what is sent there.
    static boolean hidesLogin(URI url) {
        return "https".equals(url.getScheme()) || isLocal(url.getHost());
    }

    /// Whether a host is this machine.
    static boolean isLocal(String host) {
        try {
            var address = InetAddress.getByName(host);
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException _) {
            return false; // no such host
        }
    }

    private HttpResponse<byte[]> exchange(
            URI url, String method, String path, @Nullable Object body, @Nullable String authorization)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url + path)).timeout(TIMEOUT);
        if (authorization != null) request.header("Authorization", authorization);
        if (body != null) request.header("Content-Type", "application/json");
        request.method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(Json.toJson(body)));
        return http.send(request.build(), BodyHandlers.ofByteArray());
    }

    private static Object result(HttpResponse<byte[]> response) throws CommandException {
        int status = response.statusCode();
        var body = response.body();
        Object tree;
        try {
            var parsed = body.length == 0 ? null : Json.parse(body);
            tree = parsed == null ? Map.of() : parsed;
        } catch (IllegalArgumentException e) {
            throw CommandException.failed("the response is no JSON, status " + status, null, e);
        }
        if (status < 300) return tree;
        var message = tree instanceof Map<?, ?> error ? error.get("message") : null;
        throw new CommandException(
                status == 404 ? ExitCode.NOT_FOUND : ExitCode.FAILED,
                message == null ? "the registry answers with status " + status : message.toString(),
                status == 401 ? "log in with: --command-config FILE" : null);
    }

    @Override
    public void close() {
        http.close();
    }
}
