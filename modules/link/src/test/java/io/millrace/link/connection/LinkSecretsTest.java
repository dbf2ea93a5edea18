package io.millrace.link.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.millrace.model.link.SourceConfig;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// The encryption of credentials.
class LinkSecretsTest {

    private static final Uuid LINK = new Uuid(1, 2);
    private static final SourceConfig CONFIG = SourceFixture.config("a=hunter2 ü", "b=" + "x".repeat(70_000), "c=");

    private final LinkSecrets secrets = new LinkSecrets(KeyRing.of(ClusterKey.parse("1".repeat(64))));
    private final LinkSecrets others = new LinkSecrets(KeyRing.of(ClusterKey.parse("2".repeat(64))));
    private final String sealed = secrets.seal(CONFIG, LINK, new Uuid(3, 4));

    @Test
    void onlyTheSameClusterAndLinkOpenThem() {
        assertEquals(Optional.of(CONFIG), secrets.open(sealed, LINK));
        assertEquals(Optional.empty(), others.open(sealed, LINK));
        assertEquals(Optional.empty(), secrets.open(sealed, new Uuid(1, 3)));
    }

    @Test
    void theTextHidesThemAndDependsOnTheNonce() {
        assertFalse(new String(Base64.getDecoder().decode(sealed), UTF_8).contains("hunter2"));
        assertNotEquals(
                sealed.substring(40, 80),
                secrets.seal(CONFIG, LINK, new Uuid(3, 5)).substring(40, 80));
    }

    @Test
    void aDamagedTextDoesNotOpen() {
        for (var damaged : List.of("?", "AQID", sealed.substring(0, 400), "B" + sealed.substring(1)))
            assertEquals(Optional.empty(), secrets.open(damaged, LINK));
    }

    @Test
    void noSettingsNeedNoKey() {
        assertEquals("", secrets.seal(SourceConfig.NONE, LINK, new Uuid(3, 4)));
        assertEquals(Optional.of(SourceConfig.NONE), others.open("", LINK));
    }

    @Test
    void aLoginThatIsSealedBetweenTheStepsOutlastsTheReplacementOfTheToken() {
        var next = ClusterKey.parse("2".repeat(64));
        var between = new LinkSecrets(new KeyRing(List.of(ClusterKey.parse("1".repeat(64)), next)));
        var login = new SourceConfig(new TreeMap<>(Map.of("sasl.jaas.config", "secret")));
        var link = new Uuid(5, 5);
        var sealed = between.seal(login, link, link);

        assertEquals(Optional.of(login), between.open(secrets.seal(login, link, link), link));
        assertEquals(Optional.of(login), others.open(sealed, link));
        assertEquals(Optional.empty(), secrets.open(sealed, link));
    }
}
