package io.millrace.link.bridge.amqp;

import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import io.millrace.link.connection.TlsClients;
import io.millrace.model.link.SourceConfig;
import io.millrace.net.TlsClient;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Where a virtual host of RabbitMQ is, and how to log in there.
///
/// @param tls null for `amqp://`
public record AmqpEndpoint(
        String host,
        int port,
        String virtualHost,
        SourceConfig config,
        @Nullable TlsClient tls) {

    private static final int MAX_PORT = 65_535;

    /// Not [java.net.URI], which refuses the underscores in the names of containers.
    private static final Pattern ADDRESS = Pattern.compile(
            "amqp(?<tls>s)?://(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?(?:/(?<vhost>[^/?#@]*))?");

    /// Without a virtual host, or with an empty one, the address means `/`.
    ///
    /// @throws IllegalArgumentException with a message for the operator, which has no secrets
    public static AmqpEndpoint parse(String uri, SourceConfig config) {
        var parts = ADDRESS.matcher(uri);
        if (!parts.matches())
            throw new IllegalArgumentException(
                    "the address of RabbitMQ is amqp://HOST[:PORT][/VHOST] or amqps://..., with %2F for a slash in VHOST");
        boolean hasTls = parts.group("tls") != null;
        for (var name : config.values().keySet()) {
            if (name.startsWith("ssl.") && !hasTls)
                throw new IllegalArgumentException(name + " needs an address with amqps://");
            if (!name.startsWith("ssl.") && !name.equals("username") && !name.equals("password"))
                throw new IllegalArgumentException(
                        "a bridge has the settings username, password and ssl.*, but not " + name);
        }
        int port = Integer.parseInt(Objects.requireNonNullElse(parts.group("port"), hasTls ? "5671" : "5672"));
        if (port > MAX_PORT) throw new IllegalArgumentException(port + " is not a port");
        var path = Objects.requireNonNullElse(parts.group("vhost"), "");
        var virtualHost = path.isEmpty() ? "/" : URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
        var tls = hasTls ? TlsClients.of(config, parts.group("host")) : null;
        return new AmqpEndpoint(parts.group("host"), port, virtualHost, config, tls);
    }

    /// A factory whose connections go here, and log in.
    ConnectionFactory newFactory() {
        var settings = config.values();
        var factory = WrappingFrameHandler.newFactory();
        factory.setHost(host);
        factory.setPort(port);
        factory.setVirtualHost(virtualHost);
        factory.setUsername(settings.getOrDefault("username", ConnectionFactory.DEFAULT_USER));
        factory.setPassword(settings.getOrDefault("password", ConnectionFactory.DEFAULT_PASS));
        if (!settings.containsKey("username") && settings.containsKey("ssl.keystore.key"))
            factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
        if (tls != null) {
            factory.setSocketFactory(tls.context().getSocketFactory());
            factory.setSocketConfigurator(factory.getSocketConfigurator()
                    .andThen(socket -> configure((SSLSocket) socket, Objects.requireNonNull(tls))));
        }
        return factory;
    }

    private static void configure(SSLSocket socket, TlsClient tls) {
        var parameters = socket.getSSLParameters();
        parameters.setProtocols(tls.protocols().toArray(String[]::new));
        if (!tls.cipherSuites().isEmpty())
            parameters.setCipherSuites(tls.cipherSuites().toArray(String[]::new));
        if (tls.checksHostName()) parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
    }

    @Override
    public String toString() {
        return "RabbitMQ at " + host + ":" + port;
    }
}
