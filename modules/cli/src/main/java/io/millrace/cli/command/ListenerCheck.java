package io.millrace.cli.command;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// Finds out whether a listener needs TLS or a login that the client's settings do not have. The listener closes
/// the connection then, and the Kafka client would try again until its timeout.
///
/// @param address       a listener that accepts connections
/// @param commandConfig the file with the client's settings; null if there is none
/// @param timeoutMs     a listener that does not respond in this time is left to the Kafka client
record ListenerCheck(InetSocketAddress address, @Nullable Path commandConfig, int timeoutMs) {

    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    /// Every broker since Kafka 0.11 supports this version. The request is for no topics.
    private static final AbstractRequest METADATA =
            new MetadataRequest(new MetadataRequestData().setTopics(List.of()), (short) 4);

    /// Allowed before the login.
    private static final AbstractRequest API_VERSIONS = new ApiVersionsRequest.Builder().build((short) 0);

    /// @param properties the settings of the client
    /// @throws CommandException when they lack TLS or a login
    void requireAccess(Map<String, Object> properties) throws CommandException {
        var protocol = new AdminClientConfig(properties).getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG);
        switch (SecurityProtocol.forName(protocol)) {
            case PLAINTEXT -> {
                if (!refuses(METADATA, properties, protocol)) return;
                if (speaksTls()) throw missing("uses TLS", "security.protocol=SSL, or SASL_SSL if clients log in");
                if (!refuses(API_VERSIONS, properties, protocol))
                    throw missing("needs a login", "security.protocol=SASL_PLAINTEXT");
            }
            case SSL -> {
                if (refuses(METADATA, properties, protocol) && !refuses(API_VERSIONS, properties, protocol))
                    throw missing("needs a login", "security.protocol=SASL_SSL");
            }
            case SASL_PLAINTEXT -> {
                if (refuses(API_VERSIONS, properties, SecurityProtocol.PLAINTEXT.name) && speaksTls())
                    throw missing("uses TLS", "security.protocol=SASL_SSL");
            }
            case SASL_SSL -> {} // the client reports at once what is wrong
        }
    }

    /// Whether the listener closes the connection because of this request.
    private boolean refuses(AbstractRequest request, Map<String, Object> properties, String protocol) {
        var withProtocol = new HashMap<>(properties);
        withProtocol.put(AdminClientConfig.SECURITY_PROTOCOL_CONFIG, protocol);
        try (var connection = new NodeConnection(new AdminClientConfig(withProtocol), address, MAX_RESPONSE_BYTES)) {
            connection.send(request.apiKey(), request.version(), request.data(), timeoutMs);
            return false;
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    private boolean speaksTls() {
        try (var plain = new Socket()) {
            plain.connect(address, timeoutMs);
            plain.setSoTimeout(timeoutMs);
            var factory = (SSLSocketFactory) SSLSocketFactory.getDefault();
            try (var socket =
                    (SSLSocket) factory.createSocket(plain, address.getHostString(), address.getPort(), true)) {
                socket.startHandshake();
                return true;
            }
        } catch (SSLHandshakeException e) {
            // a certificate of the cluster's own authority is not trusted here, but it is one
            return !(e.getCause() instanceof EOFException);
        } catch (IOException _) {
            return false;
        }
    }

    private CommandException missing(String need, String setting) {
        var listener = "%s:%d %s, and ".formatted(address.getHostString(), address.getPort(), need);
        if (commandConfig != null)
            return new CommandException(
                    ExitCode.UNREACHABLE, listener + commandConfig + " lacks that", "add to the file: " + setting);
        var hint = administratorSettings(Path.of(""))
                .map(file -> "for the administrator: --command-config " + file)
                .orElse("name a file with the settings of a Java client, such as admin.properties in the data "
                        + "directory of the node: --command-config FILE");
        return new CommandException(ExitCode.UNREACHABLE, listener + "--command-config is missing", hint);
    }

    /// The file that a node writes for its administrator, if it is in one of the usual places and this user can
    /// read it.
    static Optional<Path> administratorSettings(Path workingDirectory) {
        return Stream.of("data", "", "/var/lib/millrace")
                .map(directory -> workingDirectory.resolve(directory).resolve("admin.properties"))
                .filter(Files::isReadable)
                .findFirst();
    }
}
