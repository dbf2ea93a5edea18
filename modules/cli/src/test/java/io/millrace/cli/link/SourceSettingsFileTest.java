package io.millrace.cli.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertifiedKey;
import io.millrace.cli.command.CommandException;
import io.millrace.model.link.SourceConfig;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceSettingsFileTest {

    private static final CertifiedKey KEY = CertificateAuthority.selfSigned("link");

    private final Path directory;

    SourceSettingsFileTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private Map<String, String> read(String... lines) throws Exception {
        return SourceSettingsFile.read(Files.write(directory.resolve("client.properties"), List.of(lines)));
    }

    private void writeStore(String type) throws Exception {
        var store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry("link", KEY.key(), "key-secret".toCharArray(), new X509Certificate[] {KEY.certificate()});
        try (var out = Files.newOutputStream(directory.resolve("store"))) {
            store.store(out, "store-secret".toCharArray());
        }
    }

    private static void assertInline(Map<String, String> settings) {
        var certificate = CertifiedKey.toPem(KEY.certificate());
        assertEquals(
                Map.of(
                        "ssl.truststore.certificates",
                        certificate,
                        "ssl.keystore.certificate.chain",
                        certificate,
                        "ssl.keystore.key",
                        KEY.toPem().replace(certificate, "")),
                settings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    void storesBecomePem(String type) throws Exception {
        writeStore(type);

        assertInline(read(
                "ssl.truststore.location=store",
                "ssl.truststore.password=store-secret ",
                "ssl.keystore.type=JKS",
                "ssl.keystore.location=" + directory.resolve("store"),
                "ssl.keystore.password=store-secret",
                "ssl.key.password=key-secret"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void pemFilesAreReadByTheNamesOfBothClients(String encoding) throws Exception {
        Files.writeString(directory.resolve("all.pem"), KEY.toPem().replace("\n", "\r\n"), Charset.forName(encoding));

        assertInline(read("ssl.truststore.location=all.pem", "ssl.keystore.location=all.pem"));
        assertInline(read("ssl.ca.location=all.pem", "ssl.key.location=all.pem", "ssl.certificate.location=all.pem"));
    }

    @ParameterizedTest
    @CsvSource({
        "store, wrong-secret, the password of",
        "store, store-secret, ssl.key.password is wrong",
        "store, '', needs ssl.keystore.password",
        "missing, store-secret, no such file",
        "client.properties, store-secret, is not in the format"
    })
    void anUnusableStoreIsExplainedWithoutItsPassword(String file, String password, String reason) throws Exception {
        writeStore("PKCS12");

        var refusal = assertThrows(
                        CommandException.class,
                        () -> read("ssl.keystore.location=" + file, "ssl.keystore.password=" + password))
                .toString();

        assertTrue(refusal.contains(reason), refusal);
        assertFalse(refusal.contains("-secret"), refusal);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sasl.kerberos.keytab=link.keytab", "sasl.jaas.config=M required keyTab=\"link.keytab\";"})
    void aKeytabIsSentAlong(String setting) throws Exception {
        assertThrows(CommandException.class, () -> read(setting));
        Files.write(directory.resolve("link.keytab"), new byte[] {5, 2});

        assertEquals("BQI=", read(setting).get(SourceConfig.KEYTAB));
    }

    @Test
    void referencesAreResolved() throws Exception {
        var secrets = Files.writeString(directory.resolve("secrets"), "link=secret");

        var settings = read(
                "config.providers=file",
                "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider",
                "sasl.password=${file:%s:link}".formatted(secrets));

        assertEquals("secret", settings.get("sasl.password"));
    }
}
