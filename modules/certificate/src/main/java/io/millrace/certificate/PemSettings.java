package io.millrace.certificate;

import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Rewrites the TLS settings of a node or a client, so that Kafka's classes can use every form of PEM. By themselves
/// they need UTF-8, a key in PKCS #8, and its certificate before those of the issuers.
public final class PemSettings {

    private static final String KEY_STORE = "ssl.keystore.location";
    private static final String KEY = "ssl.keystore.key";
    private static final String CHAIN = "ssl.keystore.certificate.chain";
    private static final String KEY_PASSWORD = "ssl.key.password";
    private static final String TRUST_STORE = "ssl.truststore.location";
    private static final String TRUSTED = "ssl.truststore.certificates";

    /// Those that Kafka's classes read from PEM.
    private static final List<String> KEY_TYPES = List.of("RSA", "EC", "DSA");

    private PemSettings() {}

    /// The same settings with the contents of PEM files instead of their paths. The key is not encrypted, and
    /// belongs to the first certificate. Settings that contradict each other stay, for Kafka's classes to report.
    ///
    /// @throws IllegalArgumentException if a file or a key cannot be used; the message names it
    public static Map<String, String> normalize(Map<String, String> settings) {
        var result = new HashMap<>(settings);
        if (value(settings, "ssl.keystore.type").equals("PEM")) normalizeKey(result);
        boolean hasTrustFile = !value(settings, TRUST_STORE).isEmpty() && !settings.containsKey(TRUSTED);
        if (value(settings, "ssl.truststore.type").equals("PEM") && hasTrustFile) {
            result.put(TRUSTED, trusted(value(settings, TRUST_STORE)));
            result.remove(TRUST_STORE);
        }
        return result;
    }

    private static void normalizeKey(Map<String, String> settings) {
        var file = value(settings, KEY_STORE);
        var inline = value(settings, KEY) + "\n" + value(settings, CHAIN);
        if (file.isEmpty() == inline.isBlank()) return;
        var key = file.isEmpty()
                ? parse(KEY + " with " + CHAIN, inline, value(settings, KEY_PASSWORD))
                : parse(file, read(file), value(settings, KEY_PASSWORD));
        settings.put(KEY, key.keyPem());
        settings.put(CHAIN, key.chainPem());
        settings.remove(KEY_STORE);
        settings.remove(KEY_PASSWORD);
    }

    private static CertifiedKey parse(String source, String text, String password) {
        CertifiedKey key;
        try {
            key = CertifiedKey.parse(text, password);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(source + " " + e.getMessage(), e);
        }
        if (KEY_TYPES.contains(key.key().getAlgorithm())) return key;
        throw new IllegalArgumentException(
                "%s has a key of the type %s, which needs ssl.keystore.type=PKCS12; convert it: openssl pkcs12 -export"
                        .formatted(source, key.key().getAlgorithm()));
    }

    private static String trusted(String file) {
        var text = read(file);
        if (!text.contains("CERTIFICATE-----")) throw new IllegalArgumentException(file + " has no certificate");
        return text;
    }

    private static String read(String file) {
        try {
            return UserText.decode(Files.readAllBytes(Path.of(file)));
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException(file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException(file + " may not be read by this user", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " cannot be read as PEM: " + e.getMessage(), e);
        }
    }

    /// Without the blanks around it, as Kafka's classes read it.
    private static String value(Map<String, String> settings, String name) {
        return settings.getOrDefault(name, "").trim();
    }
}
