package io.millrace.node.tls;

import io.millrace.certificate.KeyMatch;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The certificates with which a listener identifies itself, and the reasons for which clients would refuse them. The
/// JDK loads such a key store without complaint, and then every handshake fails.
///
/// @param chains for each private key its certificate, followed by those of the issuers
record ServerKeys(List<List<X509Certificate>> chains) {

    /// Of a listener without a key store.
    static final ServerKeys NONE = new ServerKeys(List.of());

    /// The extended key usages with which a certificate can be a server's.
    private static final List<String> SERVER_USAGES = List.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

    /// @param password of the keys; null if they are known to belong to their certificates
    /// @throws GeneralSecurityException if there is no key, or a key is not that of its certificate
    static ServerKeys of(KeyStore store, @Nullable String password) throws GeneralSecurityException {
        var chains = new ArrayList<List<X509Certificate>>();
        for (var alias : Collections.list(store.aliases())) {
            var certificates = store.getCertificateChain(alias);
            if (certificates == null) continue; // a trusted certificate, or a secret key
            var chain = Stream.of(certificates).map(X509Certificate.class::cast).toList();
            if (password != null
                    && store.getKey(alias, password.toCharArray()) instanceof PrivateKey key
                    && !KeyMatch.matches(key, chain.getFirst().getPublicKey()))
                throw new GeneralSecurityException("the private key '%s' does not belong to its certificate, %s"
                        .formatted(alias, name(chain.getFirst())));
            chains.add(chain);
        }
        if (chains.isEmpty()) throw new GeneralSecurityException("the key store has no private key");
        return new ServerKeys(List.copyOf(chains));
    }

    /// Why no certificate is valid at this time; empty if one is.
    Optional<String> periodProblem(Instant now) {
        var problems = chains.stream()
                .flatMap(chain -> periodProblem(chain, now).stream())
                .toList();
        return problems.size() < chains.size()
                ? Optional.empty()
                : problems.stream().findFirst();
    }

    /// Clients have their own copy of a root, and often another path to it than the rest of the chain. So only the
    /// certificate and an intermediate issuer count.
    private static Optional<String> periodProblem(List<X509Certificate> chain, Instant now) {
        var issuer = chain.stream().skip(1).limit(1).filter(other -> !isRoot(other));
        for (var certificate :
                Stream.concat(Stream.of(chain.getFirst()), issuer).toList()) {
            var start = certificate.getNotBefore().toInstant();
            var end = certificate.getNotAfter().toInstant();
            if (now.isAfter(end))
                return Optional.of("the certificate %s has expired at %s".formatted(name(certificate), end));
            if (now.isBefore(start))
                return Optional.of("the certificate %s is not valid before %s".formatted(name(certificate), start));
        }
        return Optional.empty();
    }

    /// Whether one of the certificates may be used by a server.
    boolean isForServers() {
        return chains.stream().anyMatch(chain -> isForServers(chain.getFirst()));
    }

    private static boolean isForServers(X509Certificate certificate) {
        try {
            var usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.stream().anyMatch(SERVER_USAGES::contains);
        } catch (CertificateParsingException _) {
            return false; // clients cannot read the usages either
        }
    }

    private static boolean isRoot(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static String name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName();
    }
}
