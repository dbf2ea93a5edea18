package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;

/// What the broker does for a user, it does with no more rights than that user has: on a real node, the tenant
/// `gamma` gets, is denied and loses the right behind each feature that copies, names or moves data.
final class CopiedRecordsSteps {

    private static final String PASSWORD = "gamma-secret";
    private static final String READ_PRICES = "read topic prices";

    /// @param right  what the feature needs, as for `millrace acl allow`
    /// @param denial takes away at least a part of it
    /// @param works  tries the feature
    private record Feature(String name, String right, String denial, Callable<Boolean> works) {}

    private final String open;
    private final HttpApi root;
    private final HttpApi gamma;
    private final Map<String, Object> login;
    private int createdTopics;

    /// @param open      a listener on which everybody is an administrator
    /// @param address   a listener with logins
    /// @param anonymous the REST API of a node whose super user `root` does not exist yet
    CopiedRecordsSteps(String open, String address, HttpApi anonymous) {
        this.open = open;
        this.root = anonymous.as("root", PASSWORD);
        this.gamma = anonymous.as("gamma", PASSWORD);
        this.login = AccessScenario.login(address, "SCRAM-SHA-512", "gamma", PASSWORD);
    }

    void run() throws Exception {
        administer("user create root");
        administer("user create gamma --prefix gamma. --disk-limit 1MB");
        try (var admin = Admin.create(login)) {
            makeCopies();
            for (var feature : features(admin)) followsItsRight(feature);
            aReferencedSchemaIsReadUnlessItIsDenied();
            deadLettersOfOthersCannotBeChosen(admin);
        }

        aTenantHasAQueueWithDeadLetters();
        aTenantRedrivesItsOwnDeadLetters();
        forgedHeadersNeedAConfirmation();
        copiesCountForTheDiskQuota();
    }

    /// The tenant may not create the dead-letter topic, and no ACL names it.
    private void aTenantHasAQueueWithDeadLetters() {
        gamma.expect(403, "POST", "queues", "{\"name\": \"jobs\"}");
        var created = gamma.expect(201, "POST", "queues", "{\"name\": \"gamma.mails\", \"num_partitions\": 1}");
        assertEquals(0, created.get("dead").asInt(-1), created::toString);
        assertTrue(gamma.get("dlq/dlq.gamma.mails").get("dead_letters").isEmpty());
        write(gamma, "gamma.mails", "");
        QueueCommandsScenario.work(gamma, "gamma.mails", "reject");
        Await.until(
                "a dead letter",
                () -> mayGet("dlq/dlq.gamma.mails")
                        && !gamma.get("dlq/dlq.gamma.mails").get("dead_letters").isEmpty());
        gamma.expect(200, "PATCH", "queues/gamma.mails", "{\"keep_dead_ms\": -1}");
        assertEquals(
                1,
                gamma.expect(200, "POST", "queues/gamma.mails/redrive", "{}")
                        .get("redriven")
                        .asInt());
        QueueCommandsScenario.work(gamma, "gamma.mails", "accept");

        // the tenant may not see the topic of this group
        var hidden = gamma.get("queues").at("/queues/0");
        assertEquals("gamma.a", hidden.get("name").asText());
        assertTrue(hidden.get("ready").isNull(), hidden::toString);
    }

    /// While the tenant may read `prices`.
    private void makeCopies() throws Exception {
        administer("topic create prices --config delivery.ttl.ms=1ms --config delivery.delay=on");
        write(root, "prices", "\"a\": \"1\"");
        write(root, "prices", "\"deliver-after\": \"1h\"");
        register(root, "prices-value", "{'type': 'enum', 'name': 'Price', 'symbols': ['LOW']}", "");
        register(root, "prices-key", "'int'", "");
        administer("acl allow gamma " + READ_PRICES);
        expire("prices", "gamma.a");
        assertTrue(createView("gamma.prices", "prices"));
        assertTrue(createView("gamma.dead", "dlq.gamma.a"));
        register(
                gamma,
                "gamma.orders-value",
                "['null', 'Price']",
                "{\"name\": \"Price\", \"subject\": \"prices-value\", \"version\": 1}");
        administer("acl remove gamma " + READ_PRICES);

        // as an older release has left it
        administer("topic create dlq.old");
        write(root, "dlq.old", "\"__dlq.errors.topic\": \"prices\"");
        administer("acl allow gamma all topic dlq.old");
        assertTrue(mayGet("topics/dlq.old/messages"));
        administer("config set errors.deadletterqueue.group.enable=true --topic dlq.old");
        Await.until("the scan of dlq.old", () -> !mayGet("topics/dlq.old/messages"));

        write(gamma, "gamma.orders.DLT", "\"kafka_dlt-original-topic\": \"prices\"");
        administer("acl allow gamma read topic _*");
    }

    private List<Feature> features(Admin admin) {
        var setting = "errors.deadletterqueue.topic.name";
        return List.of(
                reading("topics/dlq.gamma.a/messages", READ_PRICES),
                reading("topics/dlq.gamma.a/search", READ_PRICES),
                reading("dlq/dlq.gamma.a", READ_PRICES),
                reading("topics/dlq.old/messages", READ_PRICES),
                reading("topics/gamma.prices/messages", READ_PRICES),
                reading("topics/gamma.prices/search", READ_PRICES),
                reading("topics/gamma.dead/messages", READ_PRICES),
                reading("topics/__delayed_records/messages", "read topic *"),
                reading("topics/__delayed_records/search", "read topic *"),
                reading("topics/_schemas/messages", "describe topic *"),
                new Feature(
                        "offsets",
                        "describe group *",
                        "all group x",
                        () -> mayGet("topics/__consumer_offsets/messages")),
                new Feature(
                        "a new view",
                        READ_PRICES,
                        "all topic prices",
                        () -> createView("gamma.v" + ++createdTopics, "prices")),
                new Feature("a new schema reference", READ_PRICES, "all topic prices", this::mayReferToOtherSchema),
                new Feature(
                        "a redrive",
                        "write topic prices",
                        "all topic prices",
                        () -> redrive(root, "gamma.orders.DLT", "{\"dry_run\": true}") == 1),
                new Feature(
                        "a dead-letter topic",
                        "write topic dlq.x",
                        "all topic dlq.x",
                        () -> maySet(admin, ConfigResource.Type.GROUP, "gamma.a", setting, "dlq.x")),
                new Feature(
                        "changed retention.consumers",
                        "describe group x",
                        "all group x",
                        () -> maySet(
                                admin,
                                ConfigResource.Type.TOPIC,
                                "gamma.orders.DLT",
                                "retention.consumers",
                                "gamma.a, x")),
                new Feature(
                        "new retention.consumers",
                        "describe group x",
                        "all group x",
                        () -> create("gamma.t" + ++createdTopics, "\"retention.consumers\": \"x\"")));
    }

    private Feature reading(String path, String right) {
        return new Feature(path, right, "all topic prices", () -> mayGet(path));
    }

    private void followsItsRight(Feature feature) throws Exception {
        var seen = new ArrayList<>(List.of(feature.works().call()));
        changeAcl("POST", "allow", feature.right());
        seen.add(feature.works().call());
        changeAcl("POST", "deny", feature.denial());
        seen.add(feature.works().call());
        changeAcl("DELETE", "deny", feature.denial());
        seen.add(feature.works().call());
        changeAcl("DELETE", "allow", feature.right());
        seen.add(feature.works().call());
        assertEquals(
                List.of(false, true, false, true, false),
                seen,
                feature.name() + ": at first, granted, denied, no longer denied, revoked");
    }

    private boolean mayReferToOtherSchema() throws Exception {
        var body = """
                {"schema": "\\"int\\"", "references": [{"name": "Key", "subject": "prices-key", "version": 1}]}""";
        return status(gamma, "/compatibility/subjects/gamma.orders-key/versions", body) == 200;
    }

    private void aReferencedSchemaIsReadUnlessItIsDenied() throws Exception {
        var paths =
                List.of("/subjects/gamma.orders-value/versions/1?format=resolved", "/subjects/prices-value/versions/1");
        for (var path : paths) assertEquals(200, status(gamma, path, ""), path);
        var encoding = "topics/gamma.orders.DLT/messages?schema=gamma.orders-value";
        var mismatch = "{\"value\": \"HIGH\"}";
        gamma.expect(400, "POST", encoding, mismatch);
        gamma.expect(403, "POST", "topics/prices/messages?schema=gamma.orders-value", mismatch);
        changeAcl("POST", "deny", "all topic prices");
        for (var path : paths) assertEquals(403, status(gamma, path, ""), path);
        gamma.expect(403, "POST", encoding, mismatch);
        changeAcl("DELETE", "deny", "all topic prices");
    }

    private void deadLettersOfOthersCannotBeChosen(Admin admin) throws InterruptedException {
        var setting = "errors.deadletterqueue.topic.name";
        assertFalse(maySet(admin, ConfigResource.Type.GROUP, "gamma.a", setting, " dlq.beta.workers"));
        assertTrue(maySet(admin, ConfigResource.Type.GROUP, "gamma.a", setting, "dlq.gamma.all"));
        var answer = CliRun.at(open, new byte[0], "acl", "check", "gamma", "read", "topic", "dlq.old");
        assertEquals(
                "not allowed: it has dead letters of topic prices, and the user may not read that topic",
                answer.exits(ExitCode.FAILED).out().strip());
    }

    private void aTenantRedrivesItsOwnDeadLetters() {
        assertTrue(create("gamma.jobs", "\"delivery.ttl.ms\": \"1ms\""));
        gamma.expect(201, "POST", "topics/gamma.jobs/messages", "{\"value\": \"%s\"}".formatted("x".repeat(200_000)));
        expire("gamma.jobs", "gamma.b");
        // otherwise the redriven record becomes a dead letter again whenever the node counts its queues
        administer("config set delivery.ttl.ms=3600000 --topic gamma.jobs");
        gamma.expect(403, "POST", "topics/dlq.gamma.b/messages", "{\"value\": 1}");
        assertEquals(1, redrive(gamma, "dlq.gamma.b", "{\"to\": \"group\", \"dry_run\": true}"));
        assertEquals(1, redrive(gamma, "dlq.gamma.b", "{}"));
        assertFalse(administer("acl list").out().contains("dlq.gamma"), "no ACL is copied");
    }

    private void forgedHeadersNeedAConfirmation() {
        var left = administer("dlq redrive gamma.orders.DLT");
        assertEquals("nothing to send", left.out().strip());
        var advice = left.err()
                .substring(left.err().indexOf("millrace ") + "millrace ".length())
                .strip();
        var preview = root.expect(200, "POST", "dlq/gamma.orders.DLT/redrive", "{\"dry_run\": true}");
        assertEquals("prices", preview.at("/unconfirmed/0/name").asText());
        root.expect(400, "POST", "dlq/gamma.orders.DLT/redrive", "{\"trust_headers\": true}");
        assertEquals(
                1,
                redrive(
                        root,
                        "gamma.orders.DLT",
                        "{\"source\": \"prices\", \"trust_headers\": true, \"dry_run\": true}"));
        assertEquals("sent 1 record to prices", administer(advice).out().strip());
    }

    /// The topics have 400 KB. Only with both the dead letter of 200 KB and the delayed record they exceed 1 MiB.
    private void copiesCountForTheDiskQuota() {
        assertTrue(create("gamma.later", "\"delivery.delay\": \"on\", \"delivery.delay.ms\": 3600000"));
        gamma.expect(201, "POST", "topics/gamma.later/messages", "{\"value\": \"%s\"}".formatted("x".repeat(530_000)));
        Await.until(
                "the disk quota",
                () -> gamma.send("POST", "topics/gamma.orders.DLT/messages", "{\"value\": 1}")
                                .status()
                        != 201);
        var listed = administer("user list").out();
        assertTrue(listed.contains("1.1 MiB of 1.0 MiB"), listed);
    }

    /// A member of the group gets no record, because all have expired: they become dead letters.
    private void expire(String topic, String group) {
        administer("config set share.auto.offset.reset=earliest --group " + group);
        var settings = new HashMap<>(login);
        settings.put("group.id", group);
        try (var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(Set.of(topic));
            Await.until("a dead letter of " + group, () -> {
                assertTrue(member.poll(Duration.ofMillis(100)).isEmpty());
                return !gamma.send("GET", "dlq/dlq." + group, "")
                        .at("/dead_letters/0/state")
                        .isEmpty();
            });
        }
    }

    private boolean mayGet(String path) {
        return isAllowed(gamma.send("GET", path, ""), 200);
    }

    private boolean createView(String name, String source) {
        return create(name, "\"view.source\": \"%s\", \"view.filter\": \"EXISTS a\"".formatted(source));
    }

    private boolean create(String topic, String settings) {
        return isAllowed(
                gamma.send("POST", "topics", "{\"name\": \"%s\", \"config\": {%s}}".formatted(topic, settings)), 201);
    }

    private static boolean isAllowed(HttpApi.Response response, int success) {
        assertTrue(response.status() == success || response.status() == 403, response::toString);
        return response.status() == success;
    }

    private static boolean maySet(Admin admin, ConfigResource.Type type, String name, String setting, String value)
            throws InterruptedException {
        var change = new AlterConfigOp(new ConfigEntry(setting, value), AlterConfigOp.OpType.SET);
        try {
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(type, name), List.of(change)),
                            new AlterConfigsOptions().validateOnly(true))
                    .all()
                    .get();
            return true;
        } catch (ExecutionException e) {
            assertInstanceOf(AuthorizationException.class, e.getCause());
            return false;
        }
    }

    private static void write(HttpApi user, String topic, String headers) {
        user.expect(
                201, "POST", "topics/" + topic + "/messages", "{\"value\": 1, \"headers\": {%s}}".formatted(headers));
    }

    private static int redrive(HttpApi user, String topic, String body) {
        return user.expect(200, "POST", "dlq/" + topic + "/redrive", body)
                .at("/redriven")
                .asInt();
    }

    private static void register(HttpApi user, String subject, String schema, String reference) throws Exception {
        var body = "{\"schema\": \"%s\", \"references\": [%s]}".formatted(schema.replace("'", "\\\""), reference);
        assertEquals(200, status(user, "/subjects/" + subject + "/versions", body));
    }

    /// Sends a request to the schema registry: a POST if it has a body.
    static int status(HttpApi user, String path, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(user.base().apply(path)).header("Content-Type", "application/json");
        if (!body.isEmpty()) request.POST(BodyPublishers.ofString(body));
        user.headers().forEach(request::header);
        try (var http = HttpClient.newHttpClient()) {
            return http.send(request.build(), BodyHandlers.discarding()).statusCode();
        }
    }

    /// Over HTTP, which takes much less time than a command.
    private void changeAcl(String method, String permission, String right) {
        var words = right.split(" ", -1);
        var fields = Map.of(
                "principal",
                "User:gamma",
                "permission",
                permission,
                "operation",
                words[0],
                "resource_type",
                words[1],
                "resource_name",
                words[2]);
        if (method.equals("POST"))
            root.expect(
                    201, method, "acls", new ObjectMapper().valueToTree(fields).toString());
        else
            root.expect(
                    200,
                    method,
                    fields.entrySet().stream().map(Object::toString).collect(Collectors.joining("&", "acls?", "")),
                    "");
    }

    private CliRun administer(String command) {
        return CliRun.at(open, (PASSWORD + "\n").getBytes(UTF_8), command.split(" ", -1))
                .exits(ExitCode.OK);
    }
}
