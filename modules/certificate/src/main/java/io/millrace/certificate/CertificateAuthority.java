package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Issues certificates to servers and clients. Peers that trust [#certificate] accept them.
///
/// The authority of a cluster is computed from its join token. So every node has it from the moment when it joins,
/// nothing is stored, and no loss of a node can lose it. Its own certificate has the same bytes wherever it
/// is computed, and does not expire, so clients need it only once. Certificates can be issued and renewed wherever
/// the token is known:
///
/// ```java
/// var authority = CertificateAuthority.ofCluster(token);
/// var server = authority.issue(CertificateSubject.server("node 1", List.of("10.0.0.1")), now, VALIDITY);
/// var renewed = authority.issue(CertificateSubject.of(server.certificate()), later, VALIDITY);
/// ```
public final class CertificateAuthority {

    private static final String PURPOSE = "millrace certificate authority";
    private static final String NAME_PREFIX = "Millrace cluster ";
    private static final Instant START = Instant.parse("2025-01-01T00:00:00Z");
    /// The value for certificates that do not expire (RFC 5280, section 4.1.2.5).
    private static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");
    /// Certificates are valid from some time before they are issued, because the clock of a peer may be slow.
    public static final Duration CLOCK_DIFFERENCE = Duration.ofDays(1);

    private static final String SUBJECT_KEY_ID = "2.5.29.14";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";

    /// The bits of the key usage, with the number of unused bits behind them.
    private static final byte[] SIGNS_CONNECTIONS = Der.bitString(7, (byte) 0b1000_0000);
    private static final byte[] SIGNS_CERTIFICATES = Der.bitString(2, (byte) 0b0000_0100);

    private static final byte[] FOR_SERVERS = Der.objectIdentifier("1.3.6.1.5.5.7.3.1");
    private static final byte[] FOR_CLIENTS = Der.objectIdentifier("1.3.6.1.5.5.7.3.2");

    private static final int SERIAL_BITS = 120;
    private static final int KEY_ID_BYTES = 20;

    private final DerivedKey derived;
    private final SecureRandom random = new SecureRandom();

    /// Computed when it is first needed, because that loads Bouncy Castle. Guarded by this object: a node's main
    /// thread and the thread that renews its certificate share it.
    private @Nullable CertifiedKey own;

    private CertificateAuthority(DerivedKey derived) {
        this.derived = derived;
    }

    private synchronized CertifiedKey own() {
        try {
            if (own == null) own = certify(derived.keyPair());
            return own;
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /// An issuer and a serial number name one certificate (RFC 5280, section 4.1.2.2), and Firefox refuses a second
    /// one. So neither the content nor the signature has anything random.
    private static CertifiedKey certify(KeyPair keys) throws GeneralSecurityException {
        var keyId = keyId(keys.getPublic());
        var name = CertificateSubject.nameOf(NAME_PREFIX + HexFormat.of().formatHex(keyId, 0, 4));
        // it issues certificates, but no further authorities
        var constraints = Der.sequence(Der.bool(true), Der.integer(BigInteger.ZERO));
        var extensions = List.of(
                UnsignedCertificate.extension(BASIC_CONSTRAINTS, true, constraints),
                UnsignedCertificate.extension(KEY_USAGE, true, SIGNS_CERTIFICATES),
                UnsignedCertificate.extension(SUBJECT_KEY_ID, false, Der.octetString(keyId)));
        var unsigned = new UnsignedCertificate(
                name, name, keys.getPublic(), serialOf(keys.getPublic()), START, NEVER, extensions);
        var signature = BouncyCastleLoader.operations()
                .signRepeatably(((ECPrivateKey) keys.getPrivate()).getS(), unsigned.content());
        return new CertifiedKey(keys.getPrivate(), List.of(unsigned.withSignature(signature)));
    }

    /// The serial number of a certificate that its own key signs. It is never 1: clients trust certificates with
    /// that number and with random signatures, which release 0.2 has written.
    private static BigInteger serialOf(PublicKey key) throws GeneralSecurityException {
        return new BigInteger(1, keyId(key), 0, SERIAL_BITS / Byte.SIZE).setBit(SERIAL_BITS);
    }

    /// The authority of the cluster with this join token.
    public static CertificateAuthority ofCluster(String joinToken) {
        try {
            return new CertificateAuthority(new DerivedKey(joinToken.strip().getBytes(US_ASCII), PURPOSE));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /// A new key with a certificate that only it has signed: for servers that are authenticated in another way.
    /// The certificate does not expire.
    public static CertifiedKey selfSigned(String commonName) {
        try {
            var keys = generateKeys();
            var name = CertificateSubject.nameOf(commonName);
            var extensions = List.of(
                    UnsignedCertificate.extension(SUBJECT_KEY_ID, false, Der.octetString(keyId(keys.getPublic()))));
            var certificate = new UnsignedCertificate(
                            name, name, keys.getPublic(), serialOf(keys.getPublic()), START, NEVER, extensions)
                    .sign(keys.getPrivate());
            return new CertifiedKey(keys.getPrivate(), List.of(certificate));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /// The certificate of the authority itself, for those who are to trust it. It is no secret.
    public X509Certificate certificate() {
        return own().certificate();
    }

    /// The certificates of these authorities as text, for a trust store.
    public static String toPem(List<CertificateAuthority> authorities) {
        return authorities.stream()
                .map(authority -> CertifiedKey.toPem(authority.certificate()))
                .collect(Collectors.joining());
    }

    /// Whether a distinguished name is that of the authority of a cluster.
    public static boolean isOfCluster(String name) {
        return name.startsWith("CN=" + NAME_PREFIX);
    }

    /// Whether the certificate of an authority is the one that this release computes, and not one of release 0.2.
    public static boolean isCurrent(X509Certificate certificate) {
        try {
            return certificate.getSerialNumber().equals(serialOf(certificate.getPublicKey()));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /// Whether `other` is a certificate of this authority, also one that an older release has written. This is much
    /// cheaper than computing [#certificate].
    public boolean hasKeyOf(X509Certificate other) {
        try {
            return derived.hasPublicKey(other.getPublicKey());
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /// A trust store in memory with the certificate of the authority as its only entry.
    public KeyStore toTrustStore() {
        try {
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setCertificateEntry("authority", certificate());
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JDK cannot create a trust store", e);
        }
    }

    /// Issues a certificate for a new key. To renew one, issue another to the same subject
    /// ([CertificateSubject#of]).
    ///
    /// @param now      the wall clock
    /// @param validity for how long it can be used
    public CertifiedKey issue(CertificateSubject subject, Instant now, Duration validity) {
        return issue(subject, now.minus(CLOCK_DIFFERENCE), now.plus(validity));
    }

    /// The same for exactly this period.
    public CertifiedKey issue(CertificateSubject subject, Instant start, Instant end) {
        try {
            var keys = generateKeys();
            var issued = new UnsignedCertificate(
                            certificate().getSubjectX500Principal(),
                            subject.name(),
                            keys.getPublic(),
                            new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS),
                            start,
                            end,
                            extensions(subject, keys.getPublic()))
                    .sign(own().key());
            return new CertifiedKey(keys.getPrivate(), List.of(issued, certificate()));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /// A server may use its certificate as a client as well. A client must not be able to act as a server.
    private List<byte[]> extensions(CertificateSubject subject, PublicKey subjectKey) throws GeneralSecurityException {
        var extensions = new ArrayList<byte[]>();
        var issuerKeyId = Der.sequence(Der.implicit(0, keyId(certificate().getPublicKey())));
        extensions.add(UnsignedCertificate.extension(AUTHORITY_KEY_ID, false, issuerKeyId));
        extensions.add(UnsignedCertificate.extension(SUBJECT_KEY_ID, false, Der.octetString(keyId(subjectKey))));
        extensions.add(UnsignedCertificate.extension(KEY_USAGE, true, SIGNS_CONNECTIONS));
        if (subject.hosts().isEmpty()) {
            extensions.add(UnsignedCertificate.extension(EXTENDED_KEY_USAGE, false, Der.sequence(FOR_CLIENTS)));
        } else {
            var usages = Der.sequence(FOR_SERVERS, FOR_CLIENTS);
            extensions.add(UnsignedCertificate.extension(EXTENDED_KEY_USAGE, false, usages));
            extensions.add(UnsignedCertificate.extension(ALTERNATIVE_NAMES, false, subject.encodedHosts()));
        }
        return extensions;
    }

    private static KeyPair generateKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(DerivedKey.CURVE));
        return generator.generateKeyPair();
    }

    /// Tells keys apart; readers compare it, but do not compute it.
    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), KEY_ID_BYTES);
    }

    private static IllegalStateException unsupported(GeneralSecurityException e) {
        return new IllegalStateException("this JDK does not support elliptic curve keys", e);
    }
}
