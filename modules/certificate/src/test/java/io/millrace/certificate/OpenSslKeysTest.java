package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Keys as the program `openssl` writes them.
@Tag("full")
class OpenSslKeysTest {

    private static final String PASSWORD = "geheim-größe";

    @TempDir
    private static Path dir;

    @BeforeAll
    static void createKeys() throws Exception {
        Files.writeString(dir.resolve("password"), PASSWORD + "\n");
        openssl("genrsa -out rsa.key 2048");
        openssl("ecparam -genkey -name secp384r1 -out ec.key");
        openssl("genpkey -algorithm ed25519 -out ed.key");
        for (var type : List.of("rsa", "ec", "ed"))
            openssl("req -x509 -subj /CN=node -key %s.key -out %1$s.crt".formatted(type));
    }

    private static String openssl(String arguments) throws IOException, InterruptedException {
        var process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    private static String read(String name) throws IOException {
        return Files.readString(dir.resolve(name));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            rsa, pkey -traditional
            ec,  pkey -traditional
            rsa, pkey -traditional -aes256
            ec,  pkey -traditional -aes128
            rsa, pkey -traditional -des3
            rsa, pkcs8 -topk8
            ec,  pkcs8 -topk8 -v2 des3
            ec,  pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA1
            ec,  pkcs8 -topk8 -v1 PBE-SHA1-3DES
            ec,  pkcs8 -topk8 -scrypt
            """)
    void everyFormIsTheSameKey(String type, String command) throws Exception {
        var certificate = read(type + ".crt");
        var expected = CertifiedKey.parse(openssl("pkey -in %s.key".formatted(type)) + certificate);
        var key = openssl("%s -in %s.key -passout file:password".formatted(command, type));
        // in a setting, blanks stand for line breaks
        for (var text : List.of(key + certificate, certificate + key, (key + certificate).replace('\n', ' ')))
            assertEquals(expected.chain(), CertifiedKey.parse(text, PASSWORD).chain());
        if (!key.contains("ENCRYPTED")) return;
        assertEquals("has an encrypted private key; set ssl.key.password", refusal(key + certificate, ""));
        assertEquals("has a private key that ssl.key.password does not decrypt", refusal(key + certificate, "wrong"));
    }

    @Test
    void theParametersOfACurveMayPrecedeItsKey() throws Exception {
        assertTrue(read("ec.key").startsWith("-----BEGIN EC PARAMETERS-----"));
        assertEquals(
                "EC", CertifiedKey.parse(read("ec.key") + read("ec.crt")).key().getAlgorithm());
    }

    @ParameterizedTest
    @CsvSource({"rsa, ec", "ec, rsa", "ed, ec", "ec, ed"})
    void aKeyOfAnotherTypeDoesNotBelongToTheCertificate(String key, String certificate) throws Exception {
        assertEquals(
                "has a private key that does not belong to its certificate, CN=node",
                refusal(read(key + ".key") + read(certificate + ".crt"), ""));
    }

    @Test
    void aKeyThatKafkaCannotReadFromPemIsExplained() throws Exception {
        var file = Files.writeString(dir.resolve("ed.pem"), read("ed.key") + read("ed.crt"));
        var settings = Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", file.toString());
        var error = assertThrows(IllegalArgumentException.class, () -> PemSettings.normalize(settings));
        assertTrue(String.valueOf(error.getMessage()).contains("needs ssl.keystore.type=PKCS12"), error.getMessage());
    }

    private static String refusal(String text, String password) {
        var error = assertThrows(IllegalArgumentException.class, () -> CertifiedKey.parse(text, password));
        return String.valueOf(error.getMessage());
    }
}
