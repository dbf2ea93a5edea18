package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster that is started for a network has access control without any setting, and no node forgets that. Nor does
/// a deleted user come back from a backup.
@MillraceOnly("Kafka is open by default")
@Tag("full")
@Tag("security")
@Weight(2)
class ClosedByDefaultScenario {

    private static final String PASSWORD = "correct-horse";
    private static final String TOKEN = "0123456789abcdef".repeat(4);

    /// The scenario connects only over the loopback interface.
    private record Node(ChildProcess process, Path data, int port, int httpPort) {

        void stop() {
            process.terminate();
            process.awaitExit(Await.DEFAULT_TIMEOUT);
        }
    }

    private final List<ChildProcess> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stopNodes() {
        processes.forEach(ChildProcess::close);
    }

    @Test
    void noNodeForgetsAccessControlOrItsAdministrator() throws Exception {
        var first = start("first", "--token", TOKEN, "--new-cluster");
        run(first, "topic", "create", "salaries").exits(0);
        createUser(first, "billing");
        assertEquals(403, statusOfRead(first, "billing"));
        assertFalse(run(first, "status").out().contains("every user"));
        permissionsDoWhatTheySay(first);

        var second = start(
                "second",
                "--token",
                TOKEN,
                "--join",
                "127.0.0.1:" + (first.port() + 1),
                "--set",
                "super.users=User:other");
        assertEquals(403, statusOfRead(second, "billing"));
        run(second, "acl", "allow", "billing", "read", "topic", "salaries").exits(0);
        run(second, "acl", "check", "admin", "delete", "topic", "salaries").exits(0);
        assertEquals(200, statusOfRead(second, "billing"));
        run(second, "user", "delete", "admin", "--yes", "--last-administrator").exits(0);

        // the steps of "If no administrator can log in"
        second.stop();
        var local = "127.0.0.1:" + second.port();
        var open = launch(second, "--listen", local, "--set", "authorizer.class.name=");
        Millrace.run(local, "user", "create", "admin", "--password-file", passwordFile());
        open.stop();
        assertEquals(200, statusOfRead(launch(second, network(second.port())), "admin"));
    }

    @Test
    void theDeletionOfAUserOpensNoTopicWhereTopicsWithoutAclsAreOpen() throws Exception {
        var node = start("first", "--token", TOKEN, "--new-cluster", "--set", "allow.everyone.if.no.acl.found=true");
        run(node, "topic", "create", "salaries").exits(0);
        for (var user : List.of("anna", "billing")) createUser(node, user);
        run(node, "acl", "allow", "anna", "read", "topic", "salaries").exits(0);

        run(node, "user", "delete", "anna", "--yes").exits(0);

        assertEquals(403, statusOfRead(node, "billing"));
    }

    private void permissionsDoWhatTheySay(Node node) throws Exception {
        createUser(node, "anna");
        run(node, "acl", "allow", "anna", "read", "topic", "salaries").exits(0);
        run(node, "acl", "deny", "anna", "write", "topic", "salaries").exits(0);
        run(node, "user", "delete", "anna", "--yes").exits(0);
        createUser(node, "anna");
        assertEquals(403, statusOfRead(node, "anna"));
        var denials = run(node, "acl", "list").exits(0).out();
        assertTrue(denials.contains("write") && !denials.contains("read"), denials);

        run(node, "acl", "allow", "anna", "tenant", "acmecorp.").exits(0);
        var acls = run(node, "acl", "list").out();
        assertRefused(
                "topics of User:anna",
                run(node, "user", "create", "acme", "--prefix", "acme", "--password-file", passwordFile()));
        assertRefused("topics of User:billing", run(node, "acl", "allow", "billing", "tenant", "acmecorp.dev."));
        assertRefused("dead letters", run(node, "acl", "allow", "billing", "tenant", "dlq."));
        assertRefused("nested: true", apply(node, "acls: [{user: billing, allow: tenant, resource: acme}]"));
        assertRefused("authorizer.groups.claim", run(node, "acl", "deny", "Group:x", "read", "topic", "salaries"));
        assertRefused("never matches", run(node, "acl", "deny", "anna", "read", "topic", "*.secret"));
        assertRefused("no user annna", run(node, "acl", "deny", "annna", "read", "topic", "salaries"));
        assertRefused("no user annna", apply(node, "acls: [{user: annna, deny: read, resource: topic salaries}]"));
        for (var name : List.of("team:a", "bob ", " ", "*"))
            assertRefused("name", run(node, "user", "create", name, "--password-file", passwordFile()));
        assertRefused("colon", apply(node, "users: [{name: 'team:a', password-file: password}]"));
        assertEquals(acls, run(node, "acl", "list").out());
        assertEquals(
                3,
                run(node, "user", "list")
                        .out()
                        .lines()
                        .filter(line -> line.contains("SCRAM"))
                        .count());

        run(node, "acl", "allow", "billing", "tenant", "acme", "--nested").exits(0);
        apply(
                        node,
                        "users: [{name: cleo, password-file: password}]\nacls: [{user: cleo, deny: read, resource: topic salaries}]")
                .exits(0);
        apply(node, "users: [{name: billing}]", "--prune", "--yes").exits(0);
        assertFalse(run(node, "acl", "list").out().contains("acmecorp."));
    }

    private static void assertRefused(String reason, CliRun run) {
        assertTrue(run.exitCode() != 0 && run.err().contains(reason), run.toString());
    }

    private CliRun apply(Node node, String contents, String... options) throws IOException {
        var file = Files.writeString(directory.resolve("cluster.yaml"), contents);
        return run(
                node,
                Stream.concat(Stream.of("apply", "-f", "" + file), Stream.of(options))
                        .toArray(String[]::new));
    }

    @Test
    void deletedUsersStayOutOfAReadOnlyClusterAndOfARestore() throws Exception {
        var store = "file://" + Files.createDirectory(directory.resolve("store"));
        var first = start(
                "first",
                "--token",
                TOKEN,
                "--new-cluster",
                "--object-store",
                store,
                "--set",
                "object.store.max.loss.ms=3000");
        run(first, "topic", "create", "salaries").exits(0);
        for (var user : List.of("anna", "billing")) createUser(first, user);
        run(first, "acl", "allow", "anna", "read", "topic", "salaries").exits(0);
        run(first, "storage", "flush").exits(0);
        var beforeDeletion = Instant.now();

        var copy = start(
                "copy",
                "--token",
                TOKEN,
                "--restore-from",
                store,
                "--read-only",
                "--set",
                "object.store.max.loss.ms=3000");
        assertEquals(200, statusOfRead(copy, "anna"));
        createUser(copy, "local");
        run(first, "user", "delete", "anna", "--yes").exits(0);
        run(first, "storage", "flush").exits(0);
        Await.until("anna is gone", () -> statusOfRead(copy, "anna") == 401);
        assertEquals(403, statusOfRead(copy, "local"));
        assertFalse(run(copy, "acl", "list").exits(0).out().contains("anna"));
        copy.stop();

        first.stop();
        var owner = Files.readString(directory.resolve("store/cluster")).strip();
        var restored = start(
                "restored",
                "--token",
                TOKEN,
                "--restore-from",
                store,
                "--take-over",
                owner,
                "--at",
                "" + beforeDeletion);
        assertEquals(401, statusOfRead(restored, "anna"));
        assertEquals(403, statusOfRead(restored, "billing"));
        var log = String.join("\n", restored.process().errorLines());
        assertTrue(log.contains("users that were deleted later stay deleted: anna"), log);
    }

    private Node start(String name, String... options) {
        var data = directory.resolve(name);
        int port = Ports.free(List.of(0, 1));
        return launch(
                data,
                port,
                Ports.free(),
                Stream.concat(Stream.of(network(port)), Stream.of(options)).toList());
    }

    private Node launch(Node stopped, String... options) {
        return launch(stopped.data(), stopped.port(), stopped.httpPort(), List.of(options));
    }

    private Node launch(Path data, int port, int httpPort, List<String> options) {
        var command = new ArrayList<>(List.of("start", "--data", "" + data, "--http", "127.0.0.1:" + httpPort));
        command.addAll(List.of("--cluster", "127.0.0.1:" + (port + 1), "--set", "cluster.session.timeout.ms=60000"));
        command.addAll(options);
        var process = Millrace.spawn(directory, command.toArray(String[]::new));
        processes.add(process);
        return new Node(Millrace.awaitReady(process), data, port, httpPort);
    }

    private static String[] network(int port) {
        return new String[] {"--listen", "0.0.0.0:" + port, "--advertise", "127.0.0.1:" + port};
    }

    /// Runs a command as the administrator that the first node has created.
    private CliRun run(Node node, String... command) {
        var login = directory.resolve("first/admin.properties");
        var connection = Stream.of("--command-config", "" + login, "--bootstrap", "127.0.0.1:" + node.port());
        return CliRun.of(Stream.concat(Stream.of(command), connection).toArray(String[]::new));
    }

    private void createUser(Node node, String name) throws IOException {
        run(node, "user", "create", name, "--password-file", passwordFile()).exits(0);
    }

    private String passwordFile() throws IOException {
        return Files.writeString(directory.resolve("password"), PASSWORD).toString();
    }

    private static int statusOfRead(Node node, String user) throws IOException, InterruptedException {
        var uri = URI.create("http://127.0.0.1:%d/api/v1/topics/salaries/messages".formatted(node.httpPort()));
        var login = Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8));
        try (var http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(uri)
                                    .header("Authorization", "Basic " + login)
                                    .build(),
                            BodyHandlers.discarding())
                    .statusCode();
        }
    }
}
