package io.millrace.node.container;

import static io.millrace.node.container.FakeContainer.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaVariablesTest {

    private final FakeContainer container;

    KafkaVariablesTest(@TempDir Path root) throws IOException {
        container = FakeContainer.in(root);
    }

    @Test
    void backslashesMeanWhatTheyMeanInAPropertyFile() throws Exception {
        var settings = container.settings("KAFKA_SUPER_USERS=User:a\\\\b;\\\n  User:c;\nUser:d");
        assertEquals("User:a\\b;User:c;\nUser:d", settings.get("super.users"));
    }

    @Test
    void bitnamisVariablesOverrideOthersAndBothOverrideTheFile() throws Exception {
        container.write(
                "mnt/shared/config/server.properties", "num.partitions=2\nbroker.rack=a\nlog.retention.hours=5");
        var settings =
                container.settings("KAFKA_NUM_PARTITIONS=3", "KAFKA_CFG_NUM_PARTITIONS=4", "KAFKA_BROKER_RACK=b");
        assertEquals("4", settings.get("num.partitions"));
        assertEquals("b", settings.get("broker.rack"));
        assertEquals("5", settings.get("log.retention.hours"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_ZOOKEEPER_CONNECT",
                "KAFKA_ZOOKEEPER_SSL_KEYSTORE_PASSWORD",
                "KAFKA_OPTS",
                "KAFKA_NUM_REPLICA_FETCHERS",
                "KAFKA_CONFLUENT_LICENSE",
                "KAFKA_SSL_KEY_PASSWORD",
                "KAFKA_",
                "CLUSTER_ID"
            })
    void aVariableWithoutEffectIsLoggedWithoutItsValue(String name) throws Exception {
        var log = container.log("MILLRACE_INSECURE=true", name + "=hunter2");
        assertContains(name + " has no effect: ", log);
        assertFalse(log.contains("hunter2"), log);
    }

    @Test
    void serviceLinksOfKubernetesAreNotSettings() throws Exception {
        assertEquals(
                container.setup(),
                container.setup(
                        "KAFKA_PORT=tcp://10.0.0.1:9092",
                        "KAFKA_SERVICE_HOST=10.0.0.1",
                        "KAFKA_SERVICE_PORT_TLS=9093",
                        "KAFKA_SSL_PORT_9093_TCP_ADDR=10.0.0.2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_CFG_LISTENERS",
                "KAFKA_LISTENERS",
                "KAFKA_AUTHORIZER_CLASS_NAME",
                "KAFKA_CLIENT_USERS_FILE"
            })
    void anEmptyVariableIsSkippedAndLogged(String name) throws Exception {
        assertEquals(container.setup().settings(), container.setup(name + "=").settings());
        assertContains(name + " has no effect: it is empty", container.log(name + "="));
    }

    @Test
    void anEmptyKeyTurnsDelegationTokensOff() throws Exception {
        assertEquals(
                "", container.settings("KAFKA_DELEGATION_TOKEN_SECRET_KEY=").get("delegation.token.secret.key"));
    }

    @Test
    void aFileThatOverridesAnotherIsLogged() throws Exception {
        container.write("etc/kafka/server.properties", "super.users=User:a");
        container.write("mnt/shared/config/server.properties", "super.users=User:b");
        assertContains("etc/kafka/server.properties:1 has no effect", container.log());
        assertFalse(container.log().contains("is not read"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_NUM_PARTITIONS",
                "KAFKA_LISTENERS",
                "KAFKA_CONTROLLER_QUORUM_VOTERS",
                "MILLRACE_INSECURE",
                "MILLRACE_TOKEN"
            })
    void aWrongValueIsReportedWithItsVariable(String name) {
        assertContains(name, container.refusal(name + "=many"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_LISTENER_NAME_MY___TLS",
                "KAFKA_LISTENER_NAME_MY_TLS",
                "MILLRACE_KAFKA_VARIABLES=KAFKA_LISTENER_NAME_MY-TLS"
            })
    void aListenerIsFoundInEverySpelling(String prefix) throws Exception {
        var settings = container.settings(
                "KAFKA_LISTENERS=MY-TLS://:9092",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=MY-TLS:SSL",
                "KAFKA_SSL_KEYSTORE_LOCATION=/keys",
                prefix + "_SSL_CLIENT_AUTH=required");
        assertEquals("required", settings.get("listener.name.my-tls.ssl.client.auth"));
    }

    @Test
    void listenersFollowFromAdvertisedListeners() throws Exception {
        assertEquals(
                "PLAINTEXT://0.0.0.0:19092",
                container
                        .settings("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:19092")
                        .get("listeners"));
        var bitnami = container.settings("KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://:19092");
        assertEquals("PLAINTEXT://0.0.0.0:9092", bitnami.get("listeners"));
        assertEquals("PLAINTEXT://box:19092", bitnami.get("advertised.listeners"));
    }
}
