package io.millrace.node.token;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.model.UserText;
import io.millrace.node.listener.ListenerLogins;
import io.millrace.node.startup.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedKeysTest {

    @TempDir
    private Path dir;

    private Path source;
    private SavedKeys saved;

    @BeforeEach
    void publish() throws IOException {
        saved = SavedKeys.ofListener(dir, "CLIENTS");
        source = Files.writeString(dir.resolve("keys.json"), """
                {"keys":[{"kty":"EC","crv":"P-256","kid":"1",
                  "x":"MKBCTNIcKUSDii11ySs3526iDZ8AiTo7Tu6KPAqv7D4",
                  "y":"4Etl6SRW2YiLUrN5vfvVHuhp7x8PxltmWWlbbM4IFyM"}]}
                """);
    }

    /// The keys after a start.
    private PublishedKeys start(Path file) {
        var keys = new PublishedKeys(file.toUri().toString(), Duration.ofHours(1));
        keys.restore(saved);
        keys.refresh(saved);
        return keys;
    }

    @Test
    void theLastKeysAreUsedAfterARestartWithoutTheIdentityProvider() throws IOException {
        var before = start(source);
        assertTrue(before.areRecent());
        Files.delete(source);
        var after = start(source);
        assertEquals(List.of("1"), after.current().stream().map(JsonWebKey::id).toList());
        assertFalse(after.areRecent());
    }

    @Test
    void aFileMayBeSavedAsWindowsDoes() throws IOException {
        Files.writeString(source, UserText.MARK + Files.readString(source).replace("\n", "\r\n"), UTF_16LE);
        assertEquals(1, start(source).current().size());
    }

    @Test
    void neitherAnotherKeyNorAnUnusedMemberSpoilsAKey() throws IOException {
        var others =
                "{\"kty\":\"RSA\",\"n\":\"AQAB\",\"e\":\"AQAB\"},{\"kty\":\"EC\"},{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"AA\"},";
        Files.writeString(source, Files.readString(source).replace("[{", "[" + others + "{\"x5c\":[\"broken\"],"));
        assertEquals(
                List.of("1"),
                start(source).current().stream().map(JsonWebKey::id).toList());
    }

    @Test
    void theKeysOfAnotherIdentityProviderAreNotUsed() {
        start(source);
        assertEquals(List.of(), start(dir.resolve("other.json")).current());
    }

    @Test
    void unusableSavedKeysAreReplaced() throws IOException {
        Files.writeString(saved.file(), source.toUri() + "\n{");
        assertEquals(1, start(source).current().size());
        Files.delete(source);
        assertEquals(1, start(source).current().size());
    }

    @Test
    void theKeysAreReadAgainAsOftenAsTheSettingSays() throws Exception {
        var settings = ConfigValues.of(Map.of(
                "sasl.enabled.mechanisms", "OAUTHBEARER",
                "sasl.oauthbearer.expected.issuer", "issuer",
                "sasl.oauthbearer.expected.audience", "audience",
                "sasl.oauthbearer.jwks.endpoint.url", source.toUri().toString(),
                "sasl.oauthbearer.jwks.endpoint.refresh.ms", "30000"));
        var keys = Objects.requireNonNull(
                ListenerLogins.read(settings, "CLIENTS", new SystemClock()).keys());
        var readAtSeconds = new ArrayList<Integer>();
        for (int seconds = 10; seconds <= 70; seconds += 10) {
            keys.check(saved, Runnable::run);
            if (keys.areRecent()) readAtSeconds.add(seconds);
        }
        assertEquals(List.of(30, 60), readAtSeconds);
    }
}
