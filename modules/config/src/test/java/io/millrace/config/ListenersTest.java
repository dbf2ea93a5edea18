package io.millrace.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ListenerSpec.Protocol;
import io.millrace.config.Listeners.Advertised;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ListenersTest {

    private static final String WITHOUT_CERTIFICATE =
            " needs a certificate; set ssl.keystore.location and ssl.keystore.type; the node issues the file itself if it "
                    + "is server.pem in the data directory";

    @Test
    void theDefaultListensOnLoopback() {
        var listeners = Listeners.of(ConfigValues.EMPTY);
        assertEquals(
                List.of(new ListenerSpec("PLAINTEXT", Protocol.PLAINTEXT, new HostPort("127.0.0.1", 9092))),
                listeners.specs());
        assertEquals(List.of(new Advertised("PLAINTEXT", "127.0.0.1", 9092)), listeners.advertised());
        assertTrue(listeners.isLoopbackOnly());
    }

    @Test
    void severalListenersAreAdvertisedUnderTheirNames() {
        var listeners = read(
                "listeners", "internal://[::1]:0, EXTERNAL://:9093 ,PLAINTEXT://0.0.0.0:9094",
                "advertised.listeners", "EXTERNAL://broker.example.org:19093",
                "listener.security.protocol.map", "INTERNAL:PLAINTEXT,external:plaintext,PLAINTEXT:PLAINTEXT",
                "insecure.ok", "true");
        assertEquals(
                "[INTERNAL://[::1]:0, EXTERNAL://:9093, PLAINTEXT://0.0.0.0:9094]",
                listeners.specs().toString());
        assertEquals(
                List.of(
                        new Advertised("INTERNAL", "::1", 0),
                        new Advertised("EXTERNAL", "broker.example.org", 19093),
                        new Advertised("PLAINTEXT", "", 9094)),
                listeners.advertised());
        assertEquals(false, listeners.isLoopbackOnly());
    }

    @Test
    void theDefaultConfigurationOfKafkaIsAccepted() {
        var listeners = read(
                "process.roles", "broker,controller",
                "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                "controller.listener.names", "CONTROLLER",
                "advertised.listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                "listener.security.protocol.map",
                        "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,"
                                + "SASL_SSL:SASL_SSL");
        assertEquals("[PLAINTEXT://localhost:9092]", listeners.specs().toString());
        assertEquals(1, listeners.advertised().size());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "PLAINTEXT://:9092 | PLAINTEXT://:9092 can be reached from other machines without encryption or access "
                        + "control; allow it with --insecure (insecure.ok=true), or listen on 127.0.0.1",
                "SSL://127.0.0.1:9093 | listener SSL needs a certificate; set ssl.keystore.location and "
                        + "ssl.keystore.type; the node issues the file itself if it is server.pem in the data directory",
                "SASL_SSL://:9093 | listener SASL_SSL needs a certificate; set ssl.keystore.location and "
                        + "ssl.keystore.type; the node issues the file itself if it is server.pem in the data directory",
                "SASL_PLAINTEXT://:9094 | SASL_PLAINTEXT://:9094 can be reached from other machines without encryption or "
                        + "access control; allow it with --insecure (insecure.ok=true), or listen on 127.0.0.1",
                "127.0.0.1:9092 | '127.0.0.1:9092' must be NAME://HOST:PORT, say PLAINTEXT://127.0.0.1:9092",
                "PLAINTEXT://localhost | 'PLAINTEXT://localhost' has no port; write HOST:PORT",
                "PLAINTEXT://9092 | 'PLAINTEXT://9092' has no host; write 127.0.0.1:9092",
                "PLAINTEXT://localhost:x | 'PLAINTEXT://localhost:x' has port 'x', which is no number; write HOST:PORT",
                "PLAINTEXT://localhost:65536 | 'PLAINTEXT://localhost:65536' has port 65536; ports go from 0 (any free one) "
                        + "to 65535",
                "PLAINTEXT://localhost:-1 | 'PLAINTEXT://localhost:-1' has port -1; ports go from 0 (any free one) to 65535",
                "PLAINTEXT://::1:9092 | 'PLAINTEXT://::1:9092' has an IPv6 address without brackets; write [ADDRESS]:PORT",
                "PLAINTEXT://[localhost]:9092 | 'PLAINTEXT://[localhost]:9092' has brackets around what is no IPv6 address",
                "PLAINTEXT://a b:9092 | 'PLAINTEXT://a b:9092' has characters in its host that no host name has",
                "INSIDE://localhost:9092 | listener INSIDE is not in listener.security.protocol.map; add INSIDE:PLAINTEXT "
                        + "there",
                "PLAINTEXT://localhost:1,plaintext://localhost:2 | names listener PLAINTEXT twice",
                "~~ | has no listener for clients; write NAME://HOST:PORT"
            })
    void invalidListenersAreReported(String listeners, String sentence) {
        assertEquals(
                List.of(new Listeners.Problem("listeners", sentence)),
                Listeners.problems(ConfigValues.of(Map.of("listeners", listeners))));
    }

    @Test
    void aTlsListenerOnTheNetworkNeedsClientCertificatesOrThePermissionToBeOpen() {
        var open = new HashMap<>(Map.of(
                "listeners", "SSL://10.0.0.1:9093",
                "cluster.listen", "10.0.0.1:9094",
                "ssl.keystore.location", "server.pem",
                "ssl.client.auth", "requested"));
        assertEquals(
                List.of(new Listeners.Problem(
                        "listeners",
                        "SSL://10.0.0.1:9093 can be used from other machines by anyone; let clients log in with "
                                + "SASL_SSL, require certificates of them with ssl.client.auth=required, or allow it "
                                + "with --insecure (insecure.ok=true)")),
                Listeners.problems(ConfigValues.of(open)));
        open.put("listener.name.ssl.ssl.client.auth", "required");
        assertEquals(List.of(), Listeners.problems(ConfigValues.of(open)));
    }

    @Test
    void allErrorsAreReportedTogether() {
        var values = ConfigValues.of(Map.of(
                "listeners", "A://localhost:1,B://localhost:1,SSL://localhost:2",
                "advertised.listeners", "A://0.0.0.0:1,B://x:1,B://y:1,C://z:1",
                "listener.security.protocol.map", "A:PLAINTEXT,B:PLAINTEXT,SSL:SSL,D:TLS,D,A:SSL",
                "http.listen", "here"));
        assertEquals(
                List.of(
                        "listener.security.protocol.map: 'D:TLS' must be NAME:PROTOCOL with PLAINTEXT, SSL, "
                                + "SASL_PLAINTEXT or SASL_SSL",
                        "listener.security.protocol.map: 'D' must be NAME:PROTOCOL with PLAINTEXT, SSL, "
                                + "SASL_PLAINTEXT or SASL_SSL",
                        "listener.security.protocol.map: names listener A twice",
                        "listeners: listeners A and B have the same address localhost:1",
                        "advertised.listeners: 'A://0.0.0.0:1' has no host that clients could connect to",
                        "advertised.listeners: names listener B twice",
                        "advertised.listeners: names C, which is not in listeners",
                        "listeners: listener A" + WITHOUT_CERTIFICATE,
                        "listeners: listener SSL" + WITHOUT_CERTIFICATE,
                        "http.listen: 'here' has no port; write HOST:PORT"),
                Listeners.problems(values).stream()
                        .map(complaint -> complaint.setting() + ": " + complaint.message())
                        .toList());
        assertThrows(IllegalArgumentException.class, () -> Listeners.of(values));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1",
                "127.1.2.3",
                "localhost",
                "LocalHost",
                "[::1]",
                "[0:0:0:0:0:0:0:1]",
                "[::ffff:127.0.0.1]"
            })
    void loopbackNeedsNoInsecureFlag(String host) {
        assertTrue(HostPort.parse(host + ":9092").isLoopback());
        assertTrue(read("listeners", "PLAINTEXT://" + host + ":9092").isLoopbackOnly());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0.0.0.0", "[::]", "0", "[0:0:0:0:0:0:0:0]"})
    void wildcardAddressesMeanAllInterfaces(String host) {
        var at = HostPort.parse(host + ":9092");
        assertTrue(at.isWildcard());
        assertEquals(false, at.isLoopback());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"10.0.0.1", "example.org", "[fe80::1%eth0]", "[1::1]", "127.0.0.1.example.org", "128.0.0.1"})
    void otherHostsAreNeitherLoopbackNorWildcard(String host) {
        var at = HostPort.parse(host + ":9092");
        assertEquals(false, at.isWildcard());
        assertEquals(false, at.isLoopback());
        assertEquals(host + ":9092", at.toString());
    }

    @Test
    void theHttpServerFollowsTheSameRule() {
        assertEquals(Optional.of(new HostPort("127.0.0.1", 9644)), Listeners.httpAddress(ConfigValues.EMPTY));
        assertEquals(Optional.empty(), Listeners.httpAddress(ConfigValues.of(Map.of("http.listen", "off"))));
        assertEquals(
                List.of(new Listeners.Problem(
                        "http.listen",
                        ":9644 can be reached from other machines without encryption or access control; allow it with "
                                + "--set http.insecure.ok=true, or listen on 127.0.0.1")),
                Listeners.problems(ConfigValues.of(Map.of("http.listen", ":9644"))));
    }

    /// The permission for metrics must not turn off the logins of Kafka clients.
    @Test
    void theHttpServerCanBeOpenWithoutTheOtherListeners() {
        var settings = new HashMap<>(Map.of("http.listen", ":9644", "http.insecure.ok", "true"));
        assertEquals(List.of(), Listeners.problems(ConfigValues.of(settings)));
        settings.put("listeners", "PLAINTEXT://10.0.0.1:9092");
        assertTrue(problem(settings).contains("allow it with --insecure"), problem(settings));
        settings.put("insecure.ok", "true");
        settings.remove("http.insecure.ok");
        assertEquals(List.of(), Listeners.problems(ConfigValues.of(settings)));
    }

    @Test
    void listenersWithoutLoginAreThoseThatAnybodyElsewhereCanUse() {
        var values = ConfigValues.of(Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:1,OPEN://:2,SSL://:3,MUTUAL://:4,SASL_SSL://:5,SASL_PLAINTEXT://:6",
                "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,OPEN:PLAINTEXT,SSL:SSL,MUTUAL:SSL,SASL_SSL:SASL_SSL,"
                                + "SASL_PLAINTEXT:SASL_PLAINTEXT",
                "ssl.keystore.location", "server.pem",
                "listener.name.open.ssl.client.auth", "required",
                "listener.name.mutual.ssl.client.auth", "required",
                "insecure.ok", "true"));
        assertEquals(
                "[OPEN://:2, SSL://:3]",
                Listeners.of(values).withoutLogin(values).toString());
    }

    @Test
    void httpOnTheNetworkNeedsCertificatesOfItsOwnAndOfItsClients() {
        var settings = new HashMap<>(Map.of(
                "http.listen", "10.0.0.1:9644", "ssl.keystore.location", "all.pem", "ssl.client.auth", "required"));
        assertTrue(problem(settings).contains("without encryption"), problem(settings));
        settings.put("listener.name.http.ssl.keystore.location", "http.pem");
        assertEquals(List.of(), Listeners.problems(ConfigValues.of(settings)));
        settings.put("listener.name.http.ssl.client.auth", "none");
        assertTrue(problem(settings).startsWith("https://10.0.0.1:9644 can be used"), problem(settings));
    }

    private static String problem(Map<String, String> settings) {
        return Listeners.problems(ConfigValues.of(settings)).getFirst().message();
    }

    private static Listeners read(String... pairs) {
        var texts = new HashMap<String, String>();
        for (int i = 0; i < pairs.length; i += 2) texts.put(pairs[i], pairs[i + 1]);
        return Listeners.of(ConfigValues.of(texts));
    }
}
