package io.millrace.node.startup;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.SecretFile;
import io.millrace.config.HostPort;
import io.millrace.metadata.command.AccessCommand.ScramChange;
import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// The files in a data directory with which clients trust the cluster and log in as the [Administrator], and the
/// password in them. Operators may have edited the files, so a change replaces only its own part.
public record AdministratorFiles(Path dataDir) {

    private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_512;
    private static final ScramUser USER = new ScramUser(Administrator.NAME, MECHANISM.mechanismName());
    private static final int ITERATIONS = 8_192;

    private static final Pattern JAVA_PASSWORD = Pattern.compile("(?<=password=\")[^\"]*");
    private static final Pattern LIBRDKAFKA_PASSWORD = Pattern.compile("(?m)(?<=^sasl\\.password=).*");
    private static final Pattern TRUSTED =
            Pattern.compile("(?s)(?<=ssl\\.truststore\\.certificates=)-----BEGIN.*END CERTIFICATE-----");

    /// Whether this node has ever had the cluster's own authority. Only such a cluster creates the administrator.
    public boolean hasAuthority() {
        return Files.exists(Administrator.authority(dataDir));
    }

    /// The password in `admin.properties`; empty if there is no such file.
    public Optional<String> password() throws IOException {
        var file = Administrator.javaSettings(dataDir);
        if (!Files.exists(file)) return Optional.empty();
        return JAVA_PASSWORD
                .matcher(Files.readString(file))
                .results()
                .findFirst()
                .map(found -> found.group());
    }

    /// Whether `ca.pem` has the authority of another token.
    public boolean trustsOtherThan(CertificateAuthority current) throws IOException {
        if (!hasAuthority()) return false;
        try (var in = Files.newInputStream(Administrator.authority(dataDir))) {
            return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast)
                    .filter(trusted -> CertificateAuthority.isOfCluster(
                            trusted.getSubjectX500Principal().getName()))
                    .anyMatch(trusted -> !current.hasKeyOf(trusted));
        } catch (CertificateException _) {
            return true; // a damaged file is of no use to clients
        }
    }

    /// Makes `ca.pem` have these authorities.
    ///
    /// @param isInUse whether the node's certificate is from one of them, so that the administrator has to trust
    ///                them
    public void trust(List<CertificateAuthority> authorities, boolean isInUse) throws IOException {
        SecretFile.replace(Administrator.authority(dataDir), CertificateAuthority.toPem(authorities));
        if (isInUse) replace(Administrator.javaSettings(dataDir), TRUSTED, asProperty(authorities));
    }

    /// Puts a password into the files, and creates those that are missing.
    ///
    /// @param address where clients connect
    public void setPassword(Endpoint address, List<CertificateAuthority> authorities, String password)
            throws IOException {
        if (!replace(Administrator.javaSettings(dataDir), JAVA_PASSWORD, password))
            writeJavaSettings(address, authorities, password);
        if (!replace(Administrator.librdkafkaSettings(dataDir), LIBRDKAFKA_PASSWORD, password))
            writeLibrdkafkaSettings(address, password);
    }

    /// Writes both files of settings anew.
    void write(Endpoint address, List<CertificateAuthority> authorities, String password) throws IOException {
        writeJavaSettings(address, authorities, password);
        writeLibrdkafkaSettings(address, password);
    }

    private void writeJavaSettings(Endpoint address, List<CertificateAuthority> authorities, String password)
            throws IOException {
        SecretFile.write(Administrator.javaSettings(dataDir), """
                # Java clients log in with these settings as the administrator of the cluster: keep them secret.
                bootstrap.servers=%s
                security.protocol=SASL_SSL
                sasl.mechanism=%s
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
                  username="%s" password="%s";
                ssl.truststore.type=PEM
                ssl.truststore.certificates=%s
                """.formatted(
                        serverOf(address), USER.mechanism(), USER.name(), password, asProperty(authorities)));
    }

    private void writeLibrdkafkaSettings(Endpoint address, String password) throws IOException {
        SecretFile.write(Administrator.librdkafkaSettings(dataDir), """
                # librdkafka logs in with these settings as the administrator of the cluster: keep them secret.
                bootstrap.servers=%s
                security.protocol=sasl_ssl
                sasl.mechanism=PLAIN
                sasl.username=%s
                sasl.password=%s
                ssl.ca.location=%s
                """.formatted(
                        serverOf(address), USER.name(), password, Administrator.authority(dataDir)));
    }

    private static HostPort serverOf(Endpoint address) {
        return new HostPort(address.host(), address.port());
    }

    private static String asProperty(List<CertificateAuthority> authorities) {
        return CertificateAuthority.toPem(authorities).strip().replace("\n", "\\n\\\n  ");
    }

    /// Returns whether the file exists.
    private static boolean replace(Path file, Pattern part, String text) throws IOException {
        if (!Files.exists(file)) return false;
        SecretFile.replace(file, part.matcher(Files.readString(file)).replaceFirst(Matcher.quoteReplacement(text)));
        return true;
    }

    /// The change that gives the administrator this password. Takes milliseconds.
    public static ScramChange change(String password) {
        try {
            var credential = new ScramFormatter(MECHANISM).generateCredential(password, ITERATIONS);
            return new ScramChange(
                    USER,
                    ScramCredential.of(
                            credential.salt(),
                            credential.storedKey(),
                            credential.serverKey(),
                            credential.iterations()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support " + USER.mechanism(), e);
        }
    }

    /// Whether the administrator can log in with this password. Takes milliseconds.
    public static boolean isPassword(String password, AccessControlImage users) {
        var stored = users.scramCredentials().get(USER);
        if (stored == null || password.isEmpty()) return false;
        try {
            var formatter = new ScramFormatter(MECHANISM);
            var salted =
                    formatter.saltedPassword(password, Base64.getDecoder().decode(stored.salt()), stored.iterations());
            return Base64.getEncoder()
                    .encodeToString(formatter.serverKey(salted))
                    .equals(stored.serverKey());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support " + USER.mechanism(), e);
        }
    }
}
