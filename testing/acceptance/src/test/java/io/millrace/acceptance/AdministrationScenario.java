package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/// Runs each administrative operation as a command and as a route: with each permission missing, as a dry run, and
/// interrupted after each change. All ways must end in the same state. `-Doperations=queue.*` selects rows.
@MillraceOnly("Kafka has no REST API")
@Tag("full")
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slow
class AdministrationScenario {

    /// Each operation has four lines: what exists before, the command, the request (`-` if there is no route), and
    /// the permissions. `@` stands for a new name. A redrive reports a topic that refuses it for each dead letter,
    /// and goes on with the others, so its row lacks the permission to write.
    private static final String OPERATIONS = """
        nothing
        topic create @ --partitions 2 --config retention.ms=5000000
        POST topics {"topic": "@", "num_partitions": 2, "config": {"retention.ms": 5000000}}
        create topic @

        topic
        topic alter @ --partitions 3 --config retention.ms=5000000
        PATCH topics/@ {"num_partitions": 3, "config": {"retention.ms": 5000000}}
        alter topic @, alter_configs topic @

        topic, view
        topic delete @ --yes
        DELETE topics/@
        delete topic @

        topic, records, offsets
        group reset-offsets @ --topic @ --to earliest --execute
        POST consumer-groups/@/offsets/reset {"topic": "@", "to": "earliest"}
        read group @, read topic @

        topic, records, offsets
        group delete-offsets @ --topic @ --yes
        DELETE consumer-groups/@/offsets?topic=@
        delete group @, read topic @

        topic, records, offsets
        group delete @ --yes
        DELETE consumer-groups/@
        delete group @

        nothing
        queue create @ --retries 3 --keep-dead forever
        POST queues {"name": "@", "retries": 3, "keep_dead_ms": -1}
        create topic @, read topic @, read group @, alter_configs group @

        consumed topic, records
        queue create @ --topic @
        POST queues {"name": "@", "topic": "@"}
        read topic @, alter_configs topic @, read group @, alter_configs group @

        queue
        queue alter @ --retries 7 --ttl 1h
        PATCH queues/@ {"retries": 7, "ttl_ms": 3600000}
        alter_configs topic @, alter_configs group @

        queue, records
        queue purge @ --yes
        POST queues/@/purge?allow_loss=true
        delete topic @, describe_configs topic @

        queue, records
        queue delete @ --yes
        DELETE queues/@
        delete topic @, describe_configs topic @, delete topic dlq.@, delete group @, alter_configs group @

        topic, records, dead letter
        dlq redrive dlq.@ --to topic
        POST dlq/dlq.@/redrive {"to": "topic"}
        read topic dlq.@, read group dlq.@.redrive

        topic, records, dead letter
        dlq purge dlq.@ --yes
        POST dlq/dlq.@/purge?allow_loss=true {}
        delete topic dlq.@

        nothing
        user create @
        POST users {"name": "@", "password": "a new password"}
        alter cluster kafka-cluster

        nothing
        user create @ --prefix @. --disk-limit 1GB
        -
        alter cluster kafka-cluster, alter_configs cluster kafka-cluster

        tenant
        user password @
        PUT users/@ {"password": "a new password"}
        alter cluster kafka-cluster

        tenant
        user delete @ --yes
        DELETE users/@?delete_acls=true
        alter cluster kafka-cluster

        nothing
        acl allow @ read topic @
        POST acls {"principal": "User:@", "permission": "allow", "operation": "read", "resource_type": "topic", "resource_name": "@"}
        alter cluster kafka-cluster

        tenant
        acl remove @ all topic @.*
        DELETE acls?principal=User:@&permission=allow&operation=all&resource_type=topic&resource_name=@.&pattern_type=prefixed
        alter cluster kafka-cluster

        topic, records
        topic delete-records @ --before latest --yes
        -
        delete topic @

        topic
        config set retention.ms=5000000 --topic @
        -
        alter_configs topic @

        consumed topic
        config unset retention.consumers --topic @
        -
        alter_configs topic @

        drained node
        node drain 1 --undo
        PATCH nodes/1 {"drained": false}
        alter_configs cluster kafka-cluster

        open node
        node cordon 1
        -
        alter_configs cluster kafka-cluster

        cordoned node
        node uncordon 1
        -
        alter_configs cluster kafka-cluster

        nothing
        quota set producer_byte_rate=1MB --user @
        -
        alter_configs cluster kafka-cluster
        """;

    private static final String USER = "operator";
    private static final String NEW_PASSWORD = "a new password";

    private record Row(List<String> existing, String command, String request, List<String> permissions) {}

    private record Result(boolean isDone, boolean isForbidden, String text) {}

    private enum Entrance {
        COMMAND,
        ROUTE,
        DETACHED_ROUTE
    }

    private final InterruptingProxy proxy = new InterruptingProxy();
    private final TenantBroker broker =
            new TenantBroker(Map.of("connection.failed.authentication.delay.ms", "0"), proxy::forwardTo);
    private final HttpApi routes = broker.createUser(USER);
    private final DetachedRoutes detached = new DetachedRoutes(broker.settings(USER));
    private final Admin admin = TestTopics.admin(broker.process.bootstrap());
    private final Path login = broker.commandConfig(USER, broker.process.setup().home());
    private int runs;

    AdministrationScenario() throws Exception {
        broker.run("acl allow operator administrator");
        // these would hold for every topic
        broker.run("acl deny operator create cluster");
        broker.run("acl deny operator delete cluster");
        // a redrive leaves out what its user could have forged
        broker.run("acl deny operator write topic dlq.*");
    }

    @AfterAll
    void stop() throws IOException {
        admin.close();
        detached.close();
        broker.close();
        proxy.close();
    }

    @TestFactory
    Stream<DynamicTest> everyOperation() {
        return Stream.of(OPERATIONS.split("\n\n"))
                .map(text -> text.lines().toList())
                .map(lines -> new Row(
                        List.of(lines.get(0).split(", ")),
                        lines.get(1),
                        lines.get(2),
                        List.of(lines.get(3).split(", "))))
                .filter(row -> row.command().matches(System.getProperty("operations", ".*")))
                .map(row -> DynamicTest.dynamicTest(row.command(), () -> check(row)));
    }

    @Test
    void thePermissionToDeleteInTheClusterHoldsForEveryTopic() {
        var janitor = broker.createUser("janitor");
        List.of("topic create old", "acl allow janitor describe topic old").forEach(broker::run);
        janitor.expect(403, "DELETE", "topics/old?dry_run=true", "");
        broker.run("acl allow janitor delete cluster");
        janitor.expect(200, "DELETE", "topics/old?dry_run=true", "");
    }

    @Test
    void theRemovalOfAMistypedDenialKeepsTheRightDenial() {
        List.of("acl deny typist read topic pay", "acl deny typist read topic pay,cards")
                .forEach(broker::run);

        assertEquals(
                "removed: User:typist must not read topic pay,cards",
                broker.run("acl remove typist read topic pay,cards"));
    }

    @Test
    void aForbiddenDeletionIsForbiddenInEveryStateOfTheGroup() {
        var reader = broker.createUser("reader");
        List.of("topic create news", "produce news a", "acl allow reader read topic news --group news")
                .forEach(broker::run);
        reader.get("topics/news/messages?group_id=news&member_id=a&timeout=20000");
        reader.expect(403, "DELETE", "consumer-groups/news", "");
        reader.expect(403, "DELETE", "consumer-groups/news/offsets?topic=other", "");
        reader.expect(200, "DELETE", "consumer-groups/news/membership?member_id=a", "");
    }

    @Test
    void theDeletionOfAUserMentionsTheAclsThatStay() {
        broker.createUser("leaver");
        broker.run("acl allow leaver tenant leaver.");
        var operator = new LinkOperator(broker.process.bootstrap());
        assertFalse(operator.type("user delete leaver --dry-run").exits(0).err().contains("will stay"));
        broker.run("acl deny leaver write topic pay");
        var err = operator.type("user delete leaver --yes").exits(0).err();
        LinkOperator.assertShows(err, "1 denial of leaver will stay", "acl list --user leaver");
    }

    @Test
    void aRefusedCommandNamesTheMissingPermission() throws IOException {
        broker.createUser("novice");
        var settings = broker.commandConfig("novice", broker.process.setup().home());
        var rights = Map.of(
                "topic describe pay", "describe topic pay",
                "topic count pay", "read topic pay",
                "group describe payers", "describe group payers",
                "topic restore pay", "alter cluster",
                "cluster quorum", "describe cluster");
        rights.forEach((command, right) -> {
            var refused = CliRun.of((command + " --command-config " + settings).split(" "));
            LinkOperator.assertShows(refused.exits(1).err(), "millrace acl allow novice " + right);
        });
        var described = CliRun.of(("cluster describe --command-config " + settings).split(" "))
                .exits(0);
        LinkOperator.assertShows(described.out(), "controller  unknown", "survives    unknown");
        assertFalse(described.err().contains("there is no controller"), described.err());
    }

    @Test
    void theMissingPermissionOfARefusalCanBeGranted() {
        var applicant = broker.createUser("applicant");
        broker.run("topic create wanted");
        var refusal = applicant.send("GET", "topics/wanted", "");
        assertEquals(403, refusal.status());

        broker.api.expect(
                201, "POST", "acls", refusal.json().path("missing_permission").toString());

        applicant.expect(200, "GET", "topics/wanted", "");
    }

    @Test
    void theCommandAndTheRouteListTheSameTransactions() throws Exception {
        broker.run("topic create ledger");
        try (var producer = broker.producer("", "transactional.id=clerk")) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("ledger", "entry")).get();

            var listed = command("txn list --id clerk").at("/transactions/0");
            var described = command("txn describe clerk");
            var routed = broker.api
                    .get("transactions")
                    .path("transactions")
                    .valueStream()
                    .filter(each -> each.path("transactional_id").asText().equals("clerk"))
                    .findFirst()
                    .orElseThrow();

            assertEquals("clerk ongoing", fields(routed, "transactional_id", "state"));
            var expected = fields(routed, "transactional_id", "state", "producer_id", "coordinator");
            assertEquals(expected, fields(listed, "id", "state", "producer", "coordinator"));
            assertEquals(expected, fields(described, "id", "state", "producer", "coordinator"));
            assertEquals(routed.path("timeout_ms"), described.path("timeoutMs"));
            assertEquals(routed.at("/partitions/ledger/0"), described.at("/partitions/0/partition"));
            producer.abortTransaction();
        }
    }

    @Test
    void theCommandAndTheRouteAgreeOnTheQuorumAndOnTopics() throws IOException {
        assertEquals(
                fields(broker.api.get("quorum").at("/replicas/0"), "node", "lag"),
                fields(command("cluster quorum").at("/nodes/0"), "id", "behind"));
        var created = command("topic create compared --partitions 3");
        assertEquals(
                fields(broker.api.get("topics/compared"), "topic", "num_partitions"),
                fields(created, "name", "partitions"));
    }

    private JsonNode command(String line) throws IOException {
        return new ObjectMapper().readTree(broker.run(line + " --json"));
    }

    /// The values of these fields, which must exist.
    private static String fields(JsonNode object, String... names) {
        return Stream.of(names).map(name -> object.required(name).asText()).collect(Collectors.joining(" "));
    }

    @Test
    void theLastNodeIsNotDrained() {
        broker.api.expect(409, "PATCH", "nodes/1", "{\"drained\": true}");
        assertEquals("up", broker.api.get("nodes").at("/nodes/0/state").asText());
    }

    private void check(Row row) {
        var expected = runAfterRefusals(row, Entrance.COMMAND);
        checkInterruptions(row, Entrance.COMMAND, expected);
        if (row.request().equals("-")) return;
        assertEquals(expected, runAfterRefusals(row, Entrance.ROUTE), row.request());
        checkInterruptions(row, Entrance.DETACHED_ROUTE, expected);
    }

    /// Returns the state after the operation.
    private String runAfterRefusals(Row row, Entrance entrance) {
        prepare(row);
        var before = state(row);
        for (var permission : row.permissions()) {
            var denial = denial(permission);
            TestTopics.get(admin.createAcls(List.of(denial)).all());
            var result = run(row, entrance, false);
            TestTopics.get(admin.deleteAcls(List.of(denial.toFilter())).all());
            assertTrue(result.isForbidden(), "without " + permission + ": " + result.text());
            assertEquals(before, state(row), result.text());
        }
        assertDone(run(row, entrance, true));
        assertEquals(before, state(row), "after a dry run");
        var done = run(row, entrance, false);
        assertDone(done);
        var after = state(row);
        assertNotEquals(before, after, done.text());
        return after;
    }

    private void checkInterruptions(Row row, Entrance entrance, String expected) {
        for (int changes = 1; ; changes++) {
            prepare(row);
            proxy.interruptAfter(changes);
            var result = run(row, entrance, false);
            boolean isInterrupted = proxy.resume();
            assertEquals(isInterrupted, !result.isDone(), result.text());
            if (isInterrupted) assertDone(run(row, entrance, false));
            assertEquals(expected, state(row), "after %d changes: %s".formatted(changes, result.text()));
            if (!isInterrupted) return;
        }
    }

    private static void assertDone(Result result) {
        assertTrue(result.isDone(), result.text());
    }

    private Result run(Row row, Entrance entrance, boolean isDryRun) {
        if (entrance == Entrance.COMMAND) {
            var command = isDryRun ? row.command().replace(" --execute", "") + " --dry-run" : row.command();
            var run = CliRun.at(
                    broker.process.detourBootstrap(),
                    NEW_PASSWORD.getBytes(StandardCharsets.UTF_8),
                    (named(command) + " --command-config " + login).split(" "));
            return new Result(
                    run.exitCode() == 0,
                    run.exitCode() == 1 && run.err().contains("not allowed"),
                    command + ": " + run);
        }
        var request = isDryRun ? asDryRun(row.request()) : row.request();
        var response = send(entrance == Entrance.ROUTE ? routes : detached.api, request);
        return new Result(response.status() < 300, response.status() == 403, request + ": " + response);
    }

    /// The routes of dead letters have the field in the body.
    private static String asDryRun(String request) {
        if (request.endsWith("{}")) return request.replace("{}", "{\"dry_run\": true}");
        if (request.startsWith("POST dlq/")) return request.replace("}", ", \"dry_run\": true}");
        return request.replaceFirst("^\\S+ \\S+", request.contains("?") ? "$0&dry_run=true" : "$0?dry_run=true");
    }

    private void prepare(Row row) {
        runs++;
        for (var part : row.existing()) {
            switch (part) {
                case "nothing" -> {}
                case "drained node" -> broker.run("config set leadership.allowed=false --broker 1");
                case "open node" -> broker.run("node uncordon 1");
                case "cordoned node" -> broker.run("node cordon 1");
                case "topic" -> given("POST topics {'name': '@'}");
                case "consumed topic" -> given("POST topics {'name': '@', 'config': {'retention.consumers': 'other'}}");
                case "view" ->
                    given("POST topics {'name': '@.view', 'config': {'view.source': '@', 'view.filter': 'a = 1'}}");
                case "queue" -> given("POST queues {'name': '@'}");
                case "records" -> given("POST topics/@/messages [{'value': 'a'}, {'value': 'b'}]");
                case "offsets" ->
                    given(
                            "POST consumer-groups/@/offsets {'topic': '@', 'partitions': [{'partition': 0, 'offset': 1}]}");
                case "tenant" -> {
                    broker.createUser(named("@"));
                    broker.run(named("acl allow @ tenant @."));
                }
                case "dead letter" -> {
                    given("POST queues {'name': '@', 'topic': '@'}");
                    var receipt = given("POST share-groups/@/receive { 'wait_ms': 20000}")
                            .at("/messages/0/receipt");
                    given("POST share-groups/@/reject {'receipt': '%s'}".formatted(receipt));
                    Await.until(
                            "the dead letter",
                            () -> given("GET topics/dlq.@")
                                    .at("/partitions/0/latest_offset")
                                    .equals("1"));
                }
                default -> throw new IllegalArgumentException(part);
            }
        }
    }

    /// Everything that has the name of this run.
    private String state(Row row) {
        var state = new TreeSet<String>();
        for (var topic : List.of("@", "@.view", "dlq.@")) {
            var found = send(broker.api, "GET topics/" + topic);
            if (found.status() == 404) continue;
            var records = values(topic);
            state.add("%s %s %s %s"
                    .formatted(topic, found.at("/num_partitions"), found.json().path("config"), records));
        }
        var group = send(broker.api, "GET consumer-groups/@");
        state.add("group " + group.status());
        if (row.existing().contains("offsets"))
            state.add(""
                    + TestTopics.get(admin.listConsumerGroupOffsets(named("@")).partitionsToOffsetAndMetadata())
                            .values()
                            .stream()
                            .map(OffsetAndMetadata::offset)
                            .toList());
        var settings = admin.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.GROUP, named("@"))));
        for (var config : TestTopics.get(settings.all()).values())
            for (var setting : config.entries())
                if (!setting.isDefault()) state.add(setting.name() + "=" + setting.value());
        for (var list : List.of("users", "acls", "quotas"))
            for (var each : broker.api.get(list).path(list))
                if (each.toString().contains(named("@"))) state.add(each.toString());
        if (row.command().startsWith("node ")) {
            var node = broker.api.get("nodes").at("/nodes/0");
            state.add(node.path("state") + " " + node.path("cordoned"));
        }
        if (row.command().startsWith("user password"))
            state.add("login "
                    + send(broker.api.as(named("@"), NEW_PASSWORD), "GET topics")
                            .status());
        return String.join("\n", state).replace(named("@"), "@");
    }

    /// The values in partition 0. A response may end before the last record.
    private List<String> values(String topic) {
        var values = new ArrayList<String>();
        var offset = "earliest";
        while (true) {
            var page = given("GET topics/%s/messages?partition=0&offset=%s".formatted(topic, offset));
            if (!values.addAll(page.json().findValuesAsText("value"))) return values;
            offset = page.at("/next_offsets/0");
        }
    }

    private AclBinding denial(String permission) {
        var words = named(permission).split(" ", 3);
        return new AclBinding(
                new ResourcePattern(ResourceType.fromString(words[1]), words[2], PatternType.LITERAL),
                new AccessControlEntry("User:" + USER, "*", AclOperation.fromString(words[0]), AclPermissionType.DENY));
    }

    private HttpApi.Response given(String request) {
        var response = send(broker.api, request.replace('\'', '"'));
        assertTrue(response.status() < 300, request + ": " + response);
        return response;
    }

    private HttpApi.Response send(HttpApi api, String request) {
        var parts = (named(request) + " ").split(" ", 3);
        return api.with("Content-Type", "application/json").send(parts[0], parts[1], parts[2].strip());
    }

    private String named(String text) {
        return text.replace("@", "run" + runs + "x");
    }
}
