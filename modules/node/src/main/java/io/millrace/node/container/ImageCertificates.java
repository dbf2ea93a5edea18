package io.millrace.node.container;

import io.millrace.config.AccessSettings;
import io.millrace.config.ListenerSpec;
import io.millrace.config.ListenerSpec.Protocol;
import io.millrace.config.SaslSettings;
import io.millrace.config.TlsSettings;
import io.millrace.node.startup.Administrator;
import io.millrace.node.startup.SettingsFile;
import io.millrace.node.startup.StartupException;
import io.millrace.node.tls.OwnCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Finds the key stores where Kafka's images expect them. Without any, the node may issue its own certificate.
final class ImageCertificates {

    private static final String SECRETS = "/etc/kafka/secrets/";
    private static final List<String> BITNAMI_DIRECTORIES =
            List.of("/opt/bitnami/kafka/config/certs", "/bitnami/kafka/config/certs");
    private static final List<String> STORES = List.of("keystore", "truststore");

    private final Container container;
    private final DraftSettings draft;
    private final MountedFiles files;

    ImageCertificates(Container container, DraftSettings draft, MountedFiles files) {
        this.container = container;
        this.draft = draft;
        this.files = files;
    }

    /// Sets the `ssl.*` settings for these listeners.
    void configure(List<ListenerSpec> listeners, Path dataDir) throws StartupException {
        readSecretsDirectory();
        if (listeners.stream().noneMatch(listener -> listener.protocol().isEncrypted())) return;
        if (container.isBitnami()) readBitnamiVariables(listeners);
        boolean hasCertificate = draft.names().stream()
                .anyMatch(name -> name.contains("ssl.keystore.")
                        && !name.startsWith(ContainerListeners.prefixOf(TlsSettings.HTTP)));
        // the administrator's files name the first listener
        if (hasCertificate || listeners.getFirst().protocol() != Protocol.SASL_SSL) return;
        draft.set(TlsSettings.KEYSTORE_TYPE.name(), "PEM");
        draft.set(
                TlsSettings.KEYSTORE_LOCATION.name(),
                OwnCertificate.file(dataDir).toString());
        draft.setDefault(SaslSettings.MECHANISMS.name(), ImageUsers.PASSWORD_MECHANISMS);
        draft.setDefault(AccessSettings.SUPER_USERS.name(), "User:" + Administrator.NAME);
    }

    /// Apache's and Confluent's variables name files, also for the passwords.
    private void readSecretsDirectory() throws StartupException {
        for (var store : STORES) {
            var name = "ssl." + store + ".filename";
            var source = draft.source(name);
            if (draft.has(name))
                draft.override(
                        "ssl." + store + ".location",
                        container.file(SECRETS + draft.take(name)).toString(),
                        source);
        }
        for (var secret : List.of("ssl.keystore", "ssl.truststore", "ssl.key")) {
            var name = secret + ".credentials";
            if (!draft.has(name)) continue;
            var source = draft.source(name);
            var file = container.file(SECRETS + draft.take(name));
            // the value may be the password itself, by mistake
            if (!Files.isReadable(file))
                throw StartupException.usage(source + " must name a readable file in " + SECRETS);
            draft.override(secret + ".password", SettingsFile.read(file, source).strip(), source);
        }
    }

    private void readBitnamiVariables(List<ListenerSpec> listeners) throws StartupException {
        renameUnlessSet("tls.client.auth", TlsSettings.CLIENT_AUTH.name());
        renameUnlessSet("tls.truststore.file", "ssl.truststore.location");
        // unlike Kafka, Bitnami's image requires client certificates by default
        if (listeners.stream().anyMatch(listener -> listener.protocol() == Protocol.SSL))
            draft.setDefault(TlsSettings.CLIENT_AUTH.name(), "required");
        var directory = BITNAMI_DIRECTORIES.stream()
                .map(container::file)
                .filter(Files::isDirectory)
                .findFirst();
        if (directory.isEmpty()) return;
        files.markUsed(directory.get());
        var password = draft.take("certificate.password");
        if (!password.isEmpty()) draft.setDefault("ssl.key.password", password);
        if (draft.take("tls.type").equalsIgnoreCase("PEM")) {
            readPemFiles(directory.get());
            return;
        }
        for (var store : STORES) {
            draft.setDefault(
                    "ssl." + store + ".location",
                    directory.get().resolve("kafka." + store + ".jks").toString());
            if (!password.isEmpty()) draft.setDefault("ssl." + store + ".password", password);
        }
    }

    private void renameUnlessSet(String name, String setting) {
        if (draft.has(setting)) draft.ignore(name, draft.source(setting) + " overrides it");
        else draft.rename(name, setting);
    }

    private void readPemFiles(Path directory) throws StartupException {
        for (var store : STORES) draft.setDefault("ssl." + store + ".type", "PEM");
        draft.setDefault("ssl.keystore.key", SettingsFile.read(directory.resolve("kafka.keystore.key"), "the key"));
        draft.setDefault(
                "ssl.keystore.certificate.chain",
                SettingsFile.read(directory.resolve("kafka.keystore.pem"), "the certificate"));
        draft.setDefault(
                "ssl.truststore.location",
                directory.resolve("kafka.truststore.pem").toString());
    }
}
