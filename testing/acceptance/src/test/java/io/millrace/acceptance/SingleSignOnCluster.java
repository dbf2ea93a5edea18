package io.millrace.acceptance;

import io.millrace.certificate.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Two nodes with single sign-on, their identity provider, and an nginx that sends requests to the nodes in turn.
final class SingleSignOnCluster implements AutoCloseable {

    final CertificateAuthority authority = CertificateAuthority.ofCluster("sso");
    final Path directory = TempDirectories.createTemporary("sso");
    final List<Integer> httpPorts = List.of(Ports.free(), Ports.free());
    final Nginx balancer = Nginx.balance(httpPorts, directory);
    final IdentityProvider provider;

    private final List<Integer> kafkaPorts = List.of(Ports.free(), Ports.free());
    private final List<Integer> peerPorts = List.of(Ports.free(), Ports.free());
    private final List<Integer> openPorts = List.of(Ports.free(), Ports.free());
    private final List<ChildProcess> nodes = new ArrayList<>();

    SingleSignOnCluster() throws Exception {
        provider = new IdentityProvider(SecureBroker.createServerCertificate(authority, directory), balancer.uri(""));
        start(0, "--new-cluster");
        start(1, "--join", "127.0.0.1:" + peerPorts.getFirst());
        for (var node : nodes) Millrace.awaitReady(node);
    }

    private void start(int index, String... options) throws IOException {
        var file = Files.writeString(directory.resolve(index + ".properties"), """
                listeners=PLAINTEXT://127.0.0.1:%d,SASL_SSL://127.0.0.1:%d
                cluster.listen=127.0.0.1:%d
                http.listen=127.0.0.1:%d
                log.dirs=data-%d
                ssl.keystore.type=PEM
                ssl.keystore.location=server.pem
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                authorizer.groups.claim=groups
                super.users=User:ANONYMOUS;Group:admins
                sasl.enabled.mechanisms=OAUTHBEARER
                sasl.oauthbearer.jwks.endpoint.url=%s/jwks
                sasl.oauthbearer.expected.issuer=%6$s
                sasl.oauthbearer.expected.audience=kafka
                sasl.oauthbearer.clock.skew.seconds=1
                http.oidc.issuer=%6$s
                http.oidc.client.id=console
                http.oidc.client.secret=console-secret
                http.oidc.redirect.url=%7$s
                """.formatted(
                        openPorts.get(index),
                        kafkaPorts.get(index),
                        peerPorts.get(index),
                        httpPorts.get(index),
                        index,
                        provider.issuer(),
                        balancer.uri("")));
        var environment = new HashMap<>(new Millrace().environment());
        environment.put("MILLRACE_TOKEN", "5".repeat(64));
        environment.merge(
                "MILLRACE_JVM_OPTS",
                " -Djavax.net.ssl.trustStore=ca.p12 -Djavax.net.ssl.trustStorePassword=changeit",
                String::concat);
        var command = new ArrayList<>(List.of(Millrace.launcher().toString(), "start", "--config", file.toString()));
        command.addAll(List.of(options));
        nodes.add(ChildProcess.start("node " + (index + 1), directory, command, environment));
    }

    /// The other node is left without a quorum.
    void killFirstNode() {
        nodes.getFirst().kill9();
    }

    void restartFirstNode() throws IOException {
        start(0);
        Millrace.awaitReady(nodes.getLast());
    }

    /// Where everybody may do everything.
    String openAddress() {
        return "127.0.0.1:" + openPorts.getFirst();
    }

    /// The settings of a Java client that fetches tokens as this application.
    Map<String, Object> clientSettings(String application) {
        return JavaLogins.withTokenFrom(
                IdentityProvider.tokenUrl(provider.issuer()),
                application,
                "127.0.0.1:" + kafkaPorts.getFirst(),
                directory);
    }

    /// What both nodes have logged.
    String log() {
        return nodes.stream().flatMap(node -> node.errorLines().stream()).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        nodes.forEach(ChildProcess::close);
        provider.close();
        balancer.close();
        TempDirectories.delete(directory);
    }
}
