package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.net.IDN;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/// Whom a certificate is for.
///
/// @param name  the distinguished name; for a client, Kafka makes its principal from it
/// @param hosts the host names and IP addresses of a server, as clients connect to it. Without any, the
///              certificate is for a client, and no client accepts it from a server
public record CertificateSubject(X500Principal name, List<String> hosts) {

    private static final String COMMON_NAME = "2.5.4.3";
    private static final Pattern IP_LITERAL = Pattern.compile("[0-9.]+|.*:.*");

    /// The types of alternative names in a certificate.
    private static final int DNS_NAME = 2;

    private static final int IP_ADDRESS = 7;

    public CertificateSubject {
        hosts = List.copyOf(hosts);
    }

    /// A server with these host names and IP addresses, at least one.
    public static CertificateSubject server(String commonName, List<String> hosts) {
        if (hosts.isEmpty()) throw new IllegalArgumentException("a server without a host name or address");
        return new CertificateSubject(nameOf(commonName), hosts);
    }

    /// A client, for example a user: Kafka's principal is `User:CN=NAME`.
    public static CertificateSubject client(String commonName) {
        return new CertificateSubject(nameOf(commonName), List.of());
    }

    /// The subject of a certificate, to renew it.
    public static CertificateSubject of(X509Certificate certificate) {
        var hosts = new ArrayList<String>();
        try {
            var names = certificate.getSubjectAlternativeNames();
            for (var name : names == null ? List.<List<?>>of() : names) {
                if (name.getFirst() instanceof Integer type
                        && (type == DNS_NAME || type == IP_ADDRESS)
                        && name.getLast() instanceof String host) hosts.add(host);
            }
        } catch (CertificateParsingException e) {
            throw new IllegalArgumentException("the alternative names of a certificate cannot be read", e);
        }
        return new CertificateSubject(certificate.getSubjectX500Principal(), hosts);
    }

    /// The alternative names in a certificate: DNS names and IP addresses.
    ///
    /// @throws IllegalArgumentException when a host is neither
    byte[] encodedHosts() {
        return Der.sequence(hosts.stream().map(CertificateSubject::encodedHost).toArray(byte[][]::new));
    }

    private static byte[] encodedHost(String host) {
        return IP_LITERAL.matcher(host).matches()
                ? Der.implicit(IP_ADDRESS, InetAddress.ofLiteral(host).getAddress())
                : Der.implicit(DNS_NAME, IDN.toASCII(host).getBytes(US_ASCII));
    }

    static X500Principal nameOf(String commonName) {
        return new X500Principal(
                Der.sequence(Der.set(Der.sequence(Der.objectIdentifier(COMMON_NAME), Der.utf8String(commonName)))));
    }
}
