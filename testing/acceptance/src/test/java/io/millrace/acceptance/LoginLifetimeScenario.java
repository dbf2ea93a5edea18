package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.LoginCluster.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Crosses every kind of login with every kind of connection and every way to end it. Each row has a user, a
/// topic and a group of users with the same name. Logins end at the first node, and are used at the second.
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("security")
@Weight(2)
@ResourceLock(Kdc.REALM)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LoginLifetimeScenario {

    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofSeconds(8);
    private static final String NEW_PASSWORD = "another-secret";

    private enum End {
        EXPIRY,
        LOGOUT,
        REVOCATION,
        KEY_WITHDRAWAL,
        CHANGE,
        DELETION,
        RECREATION,
        PERMISSION_REMOVAL,
        USER_DENIAL,
        GROUP_DENIAL,
        NEW_GROUP_DENIAL;

        boolean isDenial() {
            return this == PERMISSION_REMOVAL || name().endsWith("DENIAL");
        }

        boolean takesSeconds() {
            return this == EXPIRY || this == KEY_WITHDRAWAL;
        }
    }

    private enum Login {
        SCRAM,
        PLAIN,
        LISTENER_USER,
        CERTIFICATE,
        KERBEROS,
        ACCESS_TOKEN,
        CONSOLE,
        TOKEN_OF_USER,
        TOKEN_OF_SESSION,
        TOKEN_FROM_OTHER;

        List<End> ends() {
            return switch (this) {
                case SCRAM ->
                    List.of(End.CHANGE, End.DELETION, End.RECREATION, End.PERMISSION_REMOVAL, End.USER_DENIAL);
                case PLAIN -> List.of(End.CHANGE, End.DELETION, End.RECREATION);
                case LISTENER_USER -> List.of(End.CHANGE, End.DELETION, End.RECREATION, End.USER_DENIAL);
                case CERTIFICATE -> List.of(End.EXPIRY, End.USER_DENIAL);
                case KERBEROS -> List.of(End.USER_DENIAL);
                case ACCESS_TOKEN -> List.of(End.EXPIRY, End.KEY_WITHDRAWAL, End.USER_DENIAL, End.GROUP_DENIAL);
                case CONSOLE -> List.of(End.EXPIRY, End.LOGOUT, End.USER_DENIAL, End.GROUP_DENIAL);
                case TOKEN_OF_USER ->
                    List.of(End.EXPIRY, End.REVOCATION, End.DELETION, End.RECREATION, End.USER_DENIAL);
                case TOKEN_OF_SESSION -> List.of(End.REVOCATION, End.GROUP_DENIAL, End.NEW_GROUP_DENIAL);
                case TOKEN_FROM_OTHER -> List.of(End.GROUP_DENIAL);
            };
        }

        /// Over HTTP, PLAIN would repeat the rows of SCRAM.
        boolean worksOn(Connection connection) {
            if (this == PLAIN) return connection == Connection.KAFKA;
            return this != (connection == Connection.KAFKA ? CONSOLE : KERBEROS);
        }
    }

    /// Requests wait for longer than the test does.
    private enum Connection {
        KAFKA(""),
        WRITE("POST /api/v1/topics/@/messages {\"value\": 1}"),
        REQUEST("GET /api/v1/topics/@/messages"),
        REGISTRY("POST /subjects/@-value/versions {\"schema\": \"\\\"bytes\\\"\"}"),
        POLL("GET /api/v1/topics/@/messages?offset=latest&timeout=300000"),
        GROUP_POLL("GET /api/v1/topics/@/messages?group_id=@-poll&timeout=300000"),
        STREAM("GET /api/v1/topics/@/messages"),
        GROUP_STREAM("GET /api/v1/topics/@/messages?group_id=@"),
        QUEUE("POST /api/v1/share-groups/@-queue/receive {\"topics\": [\"@\"], \"max\": 100, \"wait_ms\": 300000}");

        private final String request;

        Connection(String request) {
            this.request = request;
        }

        boolean waits() {
            return this == STREAM || this == GROUP_STREAM || request.contains("300000");
        }
    }

    @AutoClose
    private final LoginCluster cluster = new LoginCluster(LoginCluster.PLAIN_MODULE + ";");

    /// The passwords in the settings of the listener, by name. Guarded by itself.
    private final Map<String, String> listenerUsers = new TreeMap<>();

    @AutoClose
    private final Admin admin = cluster.first.admin();

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// Rows mostly wait, so several run at the same time.
    @AutoClose("shutdownNow")
    private final ExecutorService rows = Executors.newFixedThreadPool(3);

    LoginLifetimeScenario() throws Exception {}

    @TestFactory
    List<DynamicTest> aLoginEndsOnEveryConnection() throws Exception {
        acl("allow", "User:*", "group", "*");

        var tests = new ArrayList<DynamicTest>();

        for (var login : Login.values())
            for (var end : login.ends()) {
                var name = (login + "-" + end).toLowerCase(Locale.ROOT).replace('_', '-');
                var result = (end.takesSeconds() ? threads : rows).submit(() -> {
                    new Row(login, end, name).run();
                    return true;
                });
                tests.add(DynamicTest.dynamicTest(name, () -> assertTrue(result.get())));
            }

        return tests;
    }

    @Test
    void aTokenHasNeitherThePermissionsOfGroupsNorTheDenialsOfOtherGroups() throws Exception {
        createTopic("ann");
        acl("deny", "Group:others", "topic", "ann");
        acl("allow", "Group:staff", "cluster", "kafka-cluster");
        var token = cluster.delegationToken(cluster.accessToken("ann", LONG, "admins", "staff"), LONG);

        assertEquals(200, cluster.send(token, "GET /api/v1/topics/ann").statusCode());
        assertEquals(403, cluster.send(token, "GET /api/v1/acls").statusCode());
    }

    @Test
    void anAdministratorChangesItsOwnPasswordAndKeepsItsTokens() throws Exception {
        acl("allow", "User:carol", "cluster", "kafka-cluster");
        createUser("carol", LoginCluster.PASSWORD);
        var carol = awaitLogin("carol", LoginCluster.PASSWORD, "PLAIN");
        var token = cluster.delegationToken(carol, LONG);

        var change = cluster.send(carol, "PUT /api/v1/users/carol {\"password\": \"%s\"}".formatted(NEW_PASSWORD));

        assertEquals(200, change.statusCode(), change.body());
        assertEquals(401, cluster.send(carol, "GET /api/v1/users").statusCode());
        assertEquals(200, cluster.send(token, "GET /api/v1/users").statusCode());
    }

    @Test
    void aDryRunIsRefusedLikeTheChangeOfAToken() throws Exception {
        acl("allow", "User:auditor", "user", "User:bob");
        var path = "/api/v1/tokens/"
                + cluster.delegationToken(cluster.accessToken("bob", LONG), LONG)
                        .handle();
        var auditor = cluster.accessToken("auditor", LONG);

        for (var line : List.of("DELETE " + path, "POST " + path + "/renew"))
            for (var query : List.of("", "?dry_run=true"))
                assertEquals(403, cluster.send(auditor, line + query).statusCode(), line + query);
    }

    /// The first node leads it, so the second forwards the requests of users.
    private void createTopic(String name) {
        acl("allow", "User:" + name, "topic", name);
        TestTopics.get(admin.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(1)))))
                .all());
        awaitOnSecondNode("topics/" + name, "");
    }

    private void awaitOnSecondNode(String path, String text) {
        Await.until(path, () -> {
            var response = cluster.send(root(), "GET /api/v1/" + path);
            return response.statusCode() == 200 && response.body().contains(text);
        });
    }

    private void createUser(String name, String password) {
        cluster.admin.expect(
                201, "POST", "users", "{\"name\": \"%s\", \"password\": \"%s\"}".formatted(name, password));
    }

    /// @param password null removes the user
    private void setListenerUser(String name, @Nullable String password) {
        synchronized (listenerUsers) {
            listenerUsers.compute(name, (_, _) -> password);
            var module = new StringBuilder(LoginCluster.PLAIN_MODULE);
            listenerUsers.forEach((user, secret) -> module.append(" user_%s=\"%s\"".formatted(user, secret)));
            var change = List.of(new AlterConfigOp(
                    new ConfigEntry(LoginCluster.PLAIN_USERS, module + ";"), AlterConfigOp.OpType.SET));
            for (var node : List.of("1", "2"))
                TestTopics.get(admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.BROKER, node), change))
                        .all());
        }
    }

    /// Waits until the second node accepts this password.
    private Credentials awaitLogin(String name, String password, String mechanism) {
        var user = cluster.password(name, password, mechanism);
        Await.until(
                "the password of " + name,
                () -> cluster.send(user, "GET /api/v1/nodes").statusCode() == 200);
        return user;
    }

    private Credentials root() throws Exception {
        return cluster.accessToken("root", LONG, "admins");
    }

    private void acl(String permission, String principal, String type, String name) {
        cluster.admin.expect(201, "POST", "acls", """
                {"permission": "%s", "principal": "%s", "operation": "all",
                 "resource_type": "%s", "resource_name": "%s"}""".formatted(permission, principal, type, name));
    }

    private final class Row {
        private final Login login;
        private final End end;
        private final String name;
        private final Credentials user;
        private final Set<Connection> served = ConcurrentHashMap.newKeySet();

        /// Connections that do not wait by themselves are idle until then.
        private final CountDownLatch ended = new CountDownLatch(1);

        Row(Login login, End end, String name) throws Exception {
            this.login = login;
            this.end = end;
            this.name = name;
            createTopic(name);
            user = logIn(end == End.EXPIRY ? SHORT : LONG);
        }

        void run() throws Exception {
            var refusals = new EnumMap<Connection, Future<Integer>>(Connection.class);
            for (var connection : Connection.values())
                if (login.worksOn(connection))
                    refusals.put(connection, threads.submit(() -> useUntilRefused(connection)));
            writeUntil(() -> served.equals(refusals.keySet())
                    || refusals.values().stream().anyMatch(Future::isDone));
            // on a slow machine, a login may expire before its first use
            if (end != End.EXPIRY)
                for (var each : refusals.entrySet())
                    if (each.getValue().isDone())
                        Assertions.fail(each.getKey() + " was refused early: "
                                + each.getValue().get());

            endLogin();
            if (end.takesSeconds())
                Await.until(
                        "the end of " + name, () -> refusals.values().stream().anyMatch(Future::isDone));
            ended.countDown();

            for (var each : refusals.entrySet()) {
                var what = name + " " + each.getKey();
                if (end.isDenial()) writeUntil(each.getValue()::isDone);
                else Await.until("the end of " + what, each.getValue()::isDone);
                assertEquals(end.isDenial() ? 403 : 401, each.getValue().get(), what);
            }
            if (end.isDenial()) return;
            assertEquals(
                    401,
                    statusOf(() -> cluster.send(user, "POST /api/v1/tokens").statusCode()));
            if (served.contains(Connection.GROUP_STREAM))
                awaitOnSecondNode("consumer-groups/" + name, "\"members\":[]");
        }

        private void writeUntil(Await.Probe<Boolean> condition) {
            Await.until("the connections of " + name, () -> {
                cluster.admin.send("POST", "topics/" + name + "/messages", "{\"value\": 1}");
                return condition.get();
            });
        }

        private Credentials logIn(Duration lifetime) throws Exception {
            return switch (login) {
                case SCRAM -> storedUser("SCRAM-SHA-512");
                case PLAIN -> storedUser("PLAIN");
                case LISTENER_USER -> {
                    setListenerUser(name, LoginCluster.PASSWORD);
                    yield awaitLogin(name, LoginCluster.PASSWORD, "PLAIN");
                }
                case CERTIFICATE -> cluster.certificate(name, lifetime);
                case KERBEROS -> cluster.kerberos(name);
                case ACCESS_TOKEN ->
                    end == End.KEY_WITHDRAWAL
                            ? cluster.accessTokenOfOldKey(name, lifetime)
                            : cluster.accessToken(name, lifetime, name);
                case CONSOLE -> cluster.console(name, lifetime);
                case TOKEN_OF_USER -> cluster.delegationToken(storedUser("PLAIN"), lifetime);
                case TOKEN_OF_SESSION -> cluster.delegationToken(cluster.console(name, LONG), lifetime);
                case TOKEN_FROM_OTHER -> {
                    try (var other = Admin.create(root().kafka())) {
                        var options = new CreateDelegationTokenOptions().owner(new KafkaPrincipal("User", name));
                        var token = TestTopics.get(
                                other.createDelegationToken(options).delegationToken());
                        awaitOnSecondNode("tokens", name);
                        yield cluster.delegationToken(token.tokenInfo().tokenId(), token.hmacAsBase64String());
                    }
                }
            };
        }

        private Credentials storedUser(String mechanism) {
            createUser(name, LoginCluster.PASSWORD);
            return awaitLogin(name, LoginCluster.PASSWORD, mechanism);
        }

        /// Kafka's request leaves the user's ACLs, so only the end of the login can refuse a client.
        private void deleteUser() throws Exception {
            if (login == Login.LISTENER_USER) {
                setListenerUser(name, null);
                return;
            }
            try (var admin = Admin.create(root().kafka())) {
                var deletion = new UserScramCredentialDeletion(name, ScramMechanism.SCRAM_SHA_512);
                TestTopics.get(
                        admin.alterUserScramCredentials(List.of(deletion)).all());
            }
        }

        /// As soon as a node accepts the new password, it refuses the old login.
        private void setNewPassword() throws Exception {
            if (login == Login.LISTENER_USER) setListenerUser(name, NEW_PASSWORD);
            else if (end == End.RECREATION) createUser(name, NEW_PASSWORD);
            else cluster.admin.expect(200, "PUT", "users/" + name, "{\"password\": \"%s\"}".formatted(NEW_PASSWORD));
            awaitLogin(name, NEW_PASSWORD, "PLAIN");
            assertEquals(401, cluster.send(user, "GET /api/v1/topics").statusCode(), name);
        }

        private void endLogin() throws Exception {
            switch (end) {
                case EXPIRY -> {}
                case LOGOUT -> cluster.signOn("logout", user.handle(), "");
                case REVOCATION ->
                    assertEquals(
                            200,
                            cluster.send(root(), "DELETE /api/v1/tokens/" + user.handle())
                                    .statusCode());
                case KEY_WITHDRAWAL -> cluster.withdrawOldKey();
                case CHANGE -> setNewPassword();
                case DELETION -> deleteUser();
                case RECREATION -> {
                    deleteUser();
                    setNewPassword();
                }
                case PERMISSION_REMOVAL ->
                    cluster.admin.expect(
                            200,
                            "DELETE",
                            "acls?permission=allow&principal=User:%s&operation=all&resource_type=topic&resource_name=%1$s"
                                    .formatted(name),
                            "");
                case USER_DENIAL -> acl("deny", "User:" + name, "topic", name);
                case GROUP_DENIAL -> acl("deny", "Group:" + name, "topic", name);
                case NEW_GROUP_DENIAL -> {
                    acl("deny", "Group:joined", "topic", name);
                    cluster.send(cluster.accessToken(name, LONG, "joined"), "GET /api/v1/topics");
                }
            }
        }

        /// Returns the status of the first refusal.
        private int useUntilRefused(Connection connection) throws Exception {
            try (var kafka = connection == Connection.KAFKA ? Admin.create(user.kafka()) : null) {
                if (kafka != null && needsNewKafkaConnection()) return useAndConnectAgain(kafka);
                return Await.value(name + " " + connection, Await.DEFAULT_TIMEOUT, () -> {
                    if (served.contains(connection) && !connection.waits()) ended.await();
                    int status = kafka != null ? describe(kafka) : statusOf(() -> send(connection));
                    if (status < 300) served.add(connection);
                    // a new group closes the connections of a token, and the client connects again
                    boolean retries = end == End.NEW_GROUP_DENIAL && status != 403;
                    boolean isStarting = status >= 500 && !served.contains(connection);
                    return status < 300 || retries || isStarting ? Optional.empty() : Optional.of(status);
                });
            }
        }

        /// As in Kafka, these ends apply at the next login. A listener's settings have no history, so a user that is
        /// back before the next check has only a new password.
        private boolean needsNewKafkaConnection() {
            return end == End.CHANGE
                    || end == End.KEY_WITHDRAWAL
                    || (end == End.EXPIRY && login == Login.CERTIFICATE)
                    || (end == End.RECREATION && login == Login.LISTENER_USER);
        }

        /// Returns the status of the first refusal of a new connection.
        private int useAndConnectAgain(Admin open) throws Exception {
            int first = describe(open);
            if (first != 200) return first;
            served.add(Connection.KAFKA);
            ended.await();
            if (end == End.CHANGE) assertEquals(200, describe(open), "the open connection of " + name);
            return Await.value("a new connection of " + name, Await.DEFAULT_TIMEOUT, () -> {
                try (var next = Admin.create(user.kafka())) {
                    return Optional.of(describe(next)).filter(status -> status != 200);
                }
            });
        }

        /// An expired certificate gets no status: its connections are closed, and its handshakes fail.
        private int statusOf(Await.Probe<Integer> request) throws Exception {
            try {
                return request.get();
            } catch (IOException | UncheckedIOException e) {
                if (login == Login.CERTIFICATE && end == End.EXPIRY) return 401;
                throw e;
            }
        }

        private int describe(Admin kafka) throws ExecutionException, InterruptedException {
            try {
                kafka.describeTopics(List.of(name)).allTopicNames().get();
                return 200;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof AuthenticationException) return 401;
                if (e.getCause() instanceof AuthorizationException) return 403;
                throw e;
            }
        }

        /// The status of the response, or of the last event of a stream.
        private int send(Connection connection) throws IOException, InterruptedException {
            var line = connection.request.replace("@", name);
            if (!connection.name().endsWith("STREAM"))
                return cluster.send(user, line).statusCode();
            var request = cluster.request(user, line).header("Accept", "text/event-stream");
            var response = user.http().send(request.build(), BodyHandlers.ofLines());
            int status = response.statusCode();
            try (var lines = response.body()) {
                for (var events = lines.filter(each -> each.startsWith("data:")).iterator(); events.hasNext(); ) {
                    status = new ObjectMapper()
                            .readTree(events.next().substring("data:".length()))
                            .path("status")
                            .asInt(200);
                    if (status == 200) served.add(connection);
                }
            }
            return status;
        }
    }
}
