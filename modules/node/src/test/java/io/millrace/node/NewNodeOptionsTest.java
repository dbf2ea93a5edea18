package io.millrace.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewNodeOptionsTest {

    private static final String CONFIG = "--config server.properties";

    private static String options(String words) throws StartupException {
        var settings = StartOptions.parse(List.of(words.split(" ", -1))).settings();
        var config = NodeConfig.of(settings.texts());
        return String.join(" ", NewNodeOptions.of(config, config.advertisedClusterListener()));
    }

    @Test
    void aNewNodeIsOpenOnlyIfThisOneIs() throws StartupException {
        assertEquals("", options("--listen 127.0.0.1:9092"));
        assertEquals("", options("--listen 10.0.0.1:9092"));
        assertEquals("--insecure", options("--listen 10.0.0.1:9092 --insecure"));
        assertEquals("--insecure", options("--listen 10.0.0.1:9092 --insecure=true"));
        assertEquals("", options("--listen 10.0.0.1:9092 --insecure=false"));
        assertEquals(CONFIG, options("--listen 127.0.0.1:9092 --cluster 10.0.0.1:9093"));
        assertEquals(CONFIG, options("--listen 10.0.0.1:9092 --cluster 127.0.0.1:9093"));
    }

    @Test
    void listenersOfTheSettingsAreInAFile() throws StartupException {
        var certificate = " --set ssl.keystore.location=/etc/server.p12";
        assertEquals(CONFIG, options("--set listeners=SASL_SSL://10.0.0.1:9092" + certificate));
        assertEquals(CONFIG, options("--listen 10.0.0.1:9092" + certificate));
        assertEquals(CONFIG, options("--listen 10.0.0.1:9092 --set sasl.enabled.mechanisms=SCRAM-SHA-512"));
        assertEquals(CONFIG, options("--set listeners=PLAINTEXT://127.0.0.1:9092,SASL_PLAINTEXT://127.0.0.1:9094"));
    }

    @Test
    void aNewNodeHasTheSameAccessControl() throws StartupException {
        var authorizer = "--set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
        assertEquals(
                "--insecure " + authorizer + " --set 'super.users=User:a;User:b'",
                options("--listen 10.0.0.1:9092 --insecure --set super.users=User:a;User:b " + authorizer));
    }

    @Test
    void anUnclearValueDoesNotTurnSecurityOff() {
        for (var value : List.of("flase", "")) {
            var refusal = assertThrows(StartupException.class, () -> options("--insecure=" + value));
            assertTrue(
                    String.valueOf(refusal.getMessage()).startsWith("--insecure is true or false, not '" + value + "'"),
                    value);
        }
    }
}
