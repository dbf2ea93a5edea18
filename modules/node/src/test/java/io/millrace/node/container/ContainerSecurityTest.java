package io.millrace.node.container;

import static io.millrace.node.container.FakeContainer.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.node.listener.ListenerLogins;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.request.login.SaslLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContainerSecurityTest {

    private static final String OPEN = "KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092";
    private static final String SASL = "KAFKA_LISTENERS=SASL_PLAINTEXT://:9092";
    private static final String JAAS = "KAFKA_OPTS=-Djava.security.auth.login.config=/jaas";

    private static final String ADA =
            "KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_ada=\"x\"; };";

    private final FakeContainer container;

    ContainerSecurityTest(@TempDir Path root) throws IOException {
        container = FakeContainer.in(root);
    }

    @Test
    void clientsLogInOverTlsUnlessAVariableSaysOtherwise() throws Exception {
        var settings = container.settings("KAFKA_NODE_ID=1", "ALLOW_PLAINTEXT_LISTENER=no");
        assertEquals("SASL_SSL://0.0.0.0:9092", settings.get("listeners"));
        assertEquals("SASL_SSL://localhost:9092", settings.get("advertised.listeners"));
        assertFalse(settings.containsKey("insecure.ok"));
        assertFalse(settings.containsKey("volatile.data.ok"));
    }

    @ParameterizedTest
    @ValueSource(strings = {OPEN, SASL, "MILLRACE_INSECURE=true"})
    void aTestContainerNeedsNoDurableDisk(String variable) throws Exception {
        assertEquals("true", container.settings(variable).get("volatile.data.ok"));
    }

    @ParameterizedTest
    @ValueSource(strings = {OPEN, "MILLRACE_INSECURE=true", "ALLOW_PLAINTEXT_LISTENER=yes"})
    void anOpenListenerIsLoggedWithTheVariableThatAskedForIt(String variable) throws Exception {
        assertContains(
                "PLAINTEXT://0.0.0.0:9092 connects without a login, as " + variable.split("=", 2)[0],
                container.log(variable));
    }

    @Test
    void aSecurityProtocolMustBeThatOfAListener() throws Exception {
        var variable = "KAFKA_SECURITY_PROTOCOL=SASL_PLAINTEXT";
        assertContains("KAFKA_SECURITY_PROTOCOL has no effect", container.log(SASL, variable));
        assertContains("cannot be applied", container.refusal(OPEN, variable));
    }

    @Test
    void singleSignOnKeepsItsSettingsWithoutSasl() throws Exception {
        var settings = container.settings(
                OPEN,
                "KAFKA_HTTP_OIDC_ISSUER=https://localhost/realm",
                "KAFKA_HTTP_OIDC_CLIENT_ID=millrace",
                "KAFKA_HTTP_OIDC_REDIRECT_URL=https://localhost/",
                "KAFKA_SASL_OAUTHBEARER_SUB_CLAIM_NAME=email");
        assertEquals("email", settings.get("sasl.oauthbearer.sub.claim.name"));
    }

    @Test
    void openListenersCanBeForbidden() throws Exception {
        assertContains("without encryption", container.refusal(OPEN, "MILLRACE_INSECURE=false"));
    }

    @Test
    void aVolumeThatWasCreatedWithoutLoginsStaysOnLoopback() throws Exception {
        container.writeNodeData();
        assertEquals(Set.of("log.dirs"), container.settings().keySet());
        assertEquals(
                "SASL_SSL://0.0.0.0:9092",
                container.settings("MILLRACE_INSECURE=false").get("listeners"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_PRINCIPAL_BUILDER_CLASS",
                "KAFKA_CREATE_TOPIC_POLICY_CLASS_NAME",
                "KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_SERVER_CALLBACK_HANDLER_CLASS",
                "KAFKA_LISTENER_NAME_OTHER_PLAIN_SASL_JAAS_CONFIG",
                "KAFKA_LISTENER_NAME_PLAINTEXT_SSL_CLIENTAUTH",
                "KAFKA_ATHORIZER_CLASS_NAME",
                "KAFKA_SSL_CLIENT_AUTH",
                "KAFKA_CLIENT_USERS"
            })
    void aRestrictionThatCannotBeAppliedStopsTheStart(String name) {
        assertContains(name + ": this security setting cannot be applied", container.refusal(OPEN, name + "=required"));
    }

    @Test
    void keyStoresAndTheirPasswordsAreInTheSecretsDirectory() throws Exception {
        container.write("etc/kafka/secrets/word", "hunter2\n");
        var settings = container.settings(
                "KAFKA_LISTENERS=SSL://:9092",
                "KAFKA_SSL_KEYSTORE_FILENAME=a.jks",
                "KAFKA_SSL_KEYSTORE_CREDENTIALS=word");
        assertEquals(container.path("etc/kafka/secrets/a.jks"), settings.get("ssl.keystore.location"));
        assertEquals("hunter2", settings.get("ssl.keystore.password"));
        assertFalse(container.refusal("KAFKA_SSL_KEY_CREDENTIALS=hunter2").contains("hunter2"));
    }

    @Test
    void bitnamisTlsRequiresClientCertificatesByDefault() throws Exception {
        container.mount("opt/bitnami/kafka/config/certs");
        var settings = container.settings("KAFKA_CFG_LISTENERS=SSL://:9092", "KAFKA_CERTIFICATE_PASSWORD=hunter2");
        assertEquals("required", settings.get("ssl.client.auth"));
        assertEquals("hunter2", settings.get("ssl.truststore.password"));
    }

    @Test
    void bitnamisUsersMayHaveAnyCharacters() throws Exception {
        assertEquals(
                Map.of("a@b", "x\"; \\y", "c", "12"),
                passwords(SASL, "KAFKA_CLIENT_USERS=a@b,c", "KAFKA_CLIENT_PASSWORDS=x\"; \\y,12"));
        assertContains("one password for each", container.refusal(SASL, "KAFKA_CLIENT_USERS=a"));
    }

    @Test
    void usersAreReadFromTheJaasFile() throws Exception {
        container.write("jaas", ADA);
        assertEquals(Map.of("ada", "x"), passwords(SASL, JAAS));
        assertEquals(Map.of("ada", "x"), passwords(SASL, JAAS.replace("KAFKA_OPTS", "JAVA_TOOL_OPTIONS")));
        container.write("opt/bitnami/kafka/config/kafka_jaas.conf", ADA);
        assertEquals(Map.of("ada", "x"), passwords(SASL));
    }

    @Test
    void theKeytabIsReadFromTheJaasFile() throws Exception {
        container.write(
                "jaas", "KafkaServer { com.sun.security.auth.module.Krb5LoginModule required keyTab=\"/keys\"; };");
        assertContains(
                "/keys",
                container
                        .settings(SASL, JAAS)
                        .getOrDefault("listener.name.sasl_plaintext.gssapi.sasl.jaas.config", ""));
    }

    @Test
    void usersWhoCannotLogInAreLogged() throws Exception {
        container.write("jaas", ADA);
        assertContains("jaas has no effect: no listener has SASL", container.log(OPEN, JAAS));
        assertContains("lacks PLAIN", container.log(SASL, JAAS, "KAFKA_SASL_ENABLED_MECHANISMS=SCRAM-SHA-512"));
        assertContains(
                "KAFKA_CLIENT_USERS has no effect",
                container.log(SASL, JAAS, "KAFKA_CLIENT_USERS=a", "KAFKA_CLIENT_PASSWORDS=b"));
        container.write("jaas", ADA.replace("KafkaServer", "Client"));
        assertContains("no section KafkaServer", container.log(SASL, JAAS));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "opt/kafka/config/kraft/server.properties",
                "etc/kafka/kafka.properties",
                "etc/kafka/secrets/broker_jaas.conf",
                "bitnami/kafka/config/certs/kafka.keystore.jks",
                "config/server.properties"
            })
    void aFileThatIsNotReadPreventsAnOpenListener(String file) throws Exception {
        container.mount("config");
        container.write(file, "");
        assertContains(file + " is not read, and everybody", container.refusal(OPEN));
        assertContains(file + " is not read", container.log(OPEN, "MILLRACE_INSECURE=true"));
        assertContains(file + " is not read", container.log());
    }

    @Test
    void valuesCanBeInFiles() throws Exception {
        container.write("users", "a;b\n");
        container.write("words", "x\\y;z\n");
        assertEquals(
                Map.of("a", "x\\y", "b", "z"),
                passwords(
                        SASL,
                        "KAFKA_CLIENT_USERS=c",
                        "KAFKA_CLIENT_USERS_FILE=/users",
                        "KAFKA_CLIENT_PASSWORDS_FILE=/words"));
        assertContains("readable file", container.refusal(SASL, "KAFKA_CLIENT_USERS_FILE=/missing"));
        container.mount("opt/bitnami/kafka/config/certs");
        var settings = container.settings(
                "KAFKA_CFG_LISTENERS=SSL://:9092",
                "KAFKA_CERTIFICATE_PASSWORD_FILE=/words",
                "KAFKA_TLS_TRUSTSTORE_FILE=/users");
        assertEquals("x\\y;z", settings.get("ssl.keystore.password"));
        assertEquals("/users", settings.get("ssl.truststore.location"));
    }

    @Test
    void onlyBitnamisUsersMayUseScram() throws Exception {
        container.write("jaas", ADA);
        assertTrue(
                logins(SASL, "KAFKA_CLIENT_USERS=a", "KAFKA_CLIENT_PASSWORDS=b").hasScramUsers());
        assertFalse(logins(SASL, JAAS).hasScramUsers());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {JAAS, "KAFKA_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG=M required user_ada=my hunter2;"
            })
    void aMalformedLoginModuleIsNotQuoted(String variable) throws Exception {
        container.write("jaas", "KafkaServer { M hunter2; };");
        for (Throwable e = assertThrows(StartupException.class, () -> passwords(SASL, variable));
                e != null;
                e = e.getCause())
            assertFalse(e.toString().toLowerCase(Locale.ROOT).contains("hunter2"), e.toString());
    }

    private Map<String, String> passwords(String... variables) throws StartupException {
        return logins(variables).passwords();
    }

    private SaslLogin.Settings logins(String... variables) throws StartupException {
        return ListenerLogins.read(container.setup(variables).settings().values(), "SASL_PLAINTEXT", new SystemClock())
                .settings();
    }
}
