package io.millrace.broker.security;

import io.millrace.config.ConfigValues;
import io.millrace.config.OidcSettings;
import io.millrace.config.SaslSettings;
import io.millrace.config.TlsSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.quorum.peer.PeerAddresses;
import java.util.List;
import java.util.stream.Stream;

/// How the clients of a cluster log in, by the listeners of all nodes and the settings of this node.
public record Logins(ClusterImage image, ConfigValues values) {

    /// Whether any client can be somebody else than the anonymous user.
    public boolean exist() {
        return OidcSettings.isEnabled(values)
                || endpoints()
                        .anyMatch(endpoint -> isSasl(endpoint)
                                || (endpoint.protocol().equals("SSL") && asksForCertificate(endpoint.listener())));
    }

    /// Whether every client of Kafka's protocol logs in, and only users with a password in the metadata can.
    public boolean areOnlyStoredUsers() {
        return endpoints().allMatch(Logins::isSasl)
                && !existWithoutMetadata()
                && !OidcSettings.isEnabled(values)
                && !acceptsOthers(TlsSettings.HTTP)
                && !asksForCertificate(TlsSettings.HTTP);
    }

    /// Whether clients can log in with a token, a ticket, or as a user in the settings of a listener of this node.
    boolean existWithoutMetadata() {
        return saslListeners().stream().anyMatch(this::acceptsOthers);
    }

    /// The names of the listeners on which clients log in with SASL.
    List<String> saslListeners() {
        return endpoints()
                .filter(Logins::isSasl)
                .map(Endpoint::listener)
                .distinct()
                .toList();
    }

    /// Those for clients, of all nodes.
    Stream<Endpoint> endpoints() {
        return image.nodes().stream()
                .flatMap(node -> node.endpoints().stream())
                .filter(endpoint -> !endpoint.listener().equals(PeerAddresses.LISTENER));
    }

    private boolean acceptsOthers(String listener) {
        List<String> mechanisms = TlsSettings.get(values, listener, SaslSettings.MECHANISMS);
        return mechanisms.contains(SaslSettings.OAUTHBEARER)
                || mechanisms.contains(SaslSettings.GSSAPI)
                || !SaslSettings.plainLoginModule(values, listener).isEmpty();
    }

    private boolean asksForCertificate(String listener) {
        return !TlsSettings.get(values, listener, TlsSettings.CLIENT_AUTH).equals("none");
    }

    private static boolean isSasl(Endpoint endpoint) {
        return endpoint.protocol().startsWith("SASL_");
    }
}
