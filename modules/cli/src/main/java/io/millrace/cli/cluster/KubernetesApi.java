package io.millrace.cli.cluster;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// The Kubernetes API as a pod reaches it: at the address in its environment, with the files of its service account.
final class KubernetesApi implements AutoCloseable {

    /// Where Kubernetes mounts the files of the service account.
    static final Path SERVICE_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// For how long a request is repeated while the API cannot be reached or is overloaded.
    private static final Duration RETRY_TIME = Duration.ofSeconds(30);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final long MAX_RESPONSE_BYTES = 4L << 20;

    private final URI url;
    private final Path serviceAccount;
    private final Duration retryTime;
    private final HttpClient http;

    /// The pods that a StatefulSet is to have, by their ordinals: `first` is inclusive, `end` exclusive.
    record Ordinals(long first, long end) {

        boolean isEmpty() {
            return first == end;
        }

        boolean contains(long ordinal) {
            return first <= ordinal && ordinal < end;
        }
    }

    private KubernetesApi(URI url, Path serviceAccount, Duration retryTime, HttpClient http) {
        this.url = url;
        this.serviceAccount = serviceAccount;
        this.retryTime = retryTime;
        this.http = http;
    }

    static KubernetesApi ofPod(Map<String, String> environment) throws CommandException {
        return open(environment, SERVICE_ACCOUNT, RETRY_TIME);
    }

    /// @param environment    has the address of the API
    /// @param serviceAccount a directory with `token`, `ca.crt` and `namespace`
    static KubernetesApi open(Map<String, String> environment, Path serviceAccount, Duration retryTime)
            throws CommandException {
        var host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        var port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        if (host.isEmpty())
            throw CommandException.failed("this is no pod of Kubernetes: KUBERNETES_SERVICE_HOST is not set", null);
        try {
            var url = URI.create("https://%s:%s".formatted(host.contains(":") ? "[" + host + "]" : host, port));
            var http = HttpClient.newBuilder()
                    .connectTimeout(TIMEOUT)
                    .sslContext(trusting(serviceAccount.resolve("ca.crt")))
                    .build();
            return new KubernetesApi(url, serviceAccount, retryTime, http);
        } catch (IOException | IllegalArgumentException e) {
            throw ErrorExplanation.ofFile(e, serviceAccount);
        }
    }

    private static SSLContext trusting(Path certificates) throws IOException {
        try (var in = Files.newInputStream(certificates)) {
            var authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(in))
                authorities.setCertificateEntry("authority-" + authorities.size(), certificate);
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(authorities);
            var context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("%s has no valid certificate: %s".formatted(certificates, e.getMessage()), e);
        }
    }

    /// The pods that a StatefulSet in the namespace of this pod is to have; empty if it was deleted.
    ///
    /// @throws CommandException when the API refuses the request, or cannot be reached for some time
    Optional<Ordinals> ordinals(String statefulSet) throws CommandException, InterruptedException {
        var found = find(
                "/apis/apps/v1/namespaces/%s/statefulsets/%s".formatted(namespace(), statefulSet), "get statefulsets");
        if (found.isEmpty()) return Optional.empty();
        var tree = found.get();
        if (!(tree.at("spec", "replicas") instanceof Long replicas))
            throw CommandException.failed("the response of the Kubernetes API has no spec.replicas", null);
        long first = tree.at("spec", "ordinals", "start") instanceof Long start ? start : 0;
        return Optional.of(new Ordinals(first, first + replicas));
    }

    /// The names of Millrace's pods that began to terminate before `pod`, and still exist. All pods find the same
    /// order. A `pod` that is not terminating comes last.
    List<String> terminatingBefore(String pod) throws CommandException, InterruptedException {
        var path =
                "/api/v1/namespaces/%s/pods?labelSelector=app.kubernetes.io/part-of%%3Dmillrace".formatted(namespace());
        Function<KubernetesObject, String> name = item -> item.text("metadata", "name");
        Function<KubernetesObject, String> deadline = item -> item.text("metadata", "deletionTimestamp");
        return find(path, "list pods").stream()
                .flatMap(pods -> pods.list("items").stream())
                .filter(item -> !deadline.apply(item).isEmpty())
                .sorted(Comparator.comparing(deadline).thenComparing(name))
                .map(name)
                .takeWhile(other -> !other.equals(pod))
                .toList();
    }

    /// A Service in the namespace of this pod; empty if it does not exist.
    Optional<KubernetesObject> service(String name) throws CommandException, InterruptedException {
        return find("/api/v1/namespaces/%s/services/%s".formatted(namespace(), name), "get services");
    }

    /// A machine, which Kubernetes calls a node.
    KubernetesObject machine(String name) throws CommandException, InterruptedException {
        return find("/api/v1/nodes/" + name, "get nodes")
                .orElseThrow(
                        () -> CommandException.notFound("Kubernetes has no node " + name, "see: kubectl get nodes"));
    }

    /// @param action the verb and the resource, as a Role names them
    private Optional<KubernetesObject> find(String path, String action) throws CommandException, InterruptedException {
        var response = getUntilAnswered(path);
        if (response.statusCode() == 404) return Optional.empty();
        var body = new KubernetesObject(parse(response.body()));
        if (response.statusCode() == 200) return Optional.of(body);
        var reason = body.at("message") instanceof String message ? message : "status " + response.statusCode();
        var failure = "cannot %s from the Kubernetes API: %s".formatted(action, reason);
        if (isOverloaded(response)) throw CommandException.failed(failure, null, new IOException(reason));
        throw CommandException.failed(
                failure, response.statusCode() == 403 ? "the service account needs permission to " + action : null);
    }

    /// Whether a request has failed because the API is unreachable or overloaded, and not because it was refused.
    static boolean isOutage(CommandException failure) {
        return failure.getCause() instanceof IOException;
    }

    private static boolean isOverloaded(HttpResponse<?> response) {
        return response.statusCode() == 429 || response.statusCode() >= 500;
    }

    private String namespace() throws CommandException {
        var file = serviceAccount.resolve("namespace");
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        }
    }

    private HttpResponse<byte[]> getUntilAnswered(String path) throws CommandException, InterruptedException {
        long startNs = System.nanoTime();
        while (true) {
            boolean isLast = System.nanoTime() - startNs >= retryTime.toNanos();
            try {
                var response = get(path);
                if (!isOverloaded(response) || isLast) return response;
            } catch (IOException e) {
                if (isLast)
                    throw new CommandException(
                            ExitCode.UNREACHABLE,
                            "the Kubernetes API at %s does not respond: %s".formatted(url, e.getMessage()),
                            null,
                            e);
            }
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    /// Reads the token each time, because Kubernetes replaces it.
    private HttpResponse<byte[]> get(String path) throws IOException, InterruptedException {
        var token = Files.readString(serviceAccount.resolve("token")).strip();
        var request = HttpRequest.newBuilder(url.resolve(path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token)
                .header("Accept", "application/json")
                .build();
        return http.send(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES));
    }

    /// A proxy may respond with something else than JSON; then the status says enough.
    private static Map<?, ?> parse(byte[] body) {
        try {
            return Json.parse(body) instanceof Map<?, ?> tree ? tree : Map.of();
        } catch (IllegalArgumentException _) {
            return Map.of();
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
