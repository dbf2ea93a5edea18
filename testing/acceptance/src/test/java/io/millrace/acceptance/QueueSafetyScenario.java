package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queues lose, repeat and reorder no jobs, whatever rights their users have and in whatever order they start.
@Tag("full")
@Tag("queues")
@MillraceOnly("Kafka has no queues")
class QueueSafetyScenario {

    private static final String OPEN = "127.0.0.1:" + Ports.free();
    private static final String WITH_LOGIN = "127.0.0.1:" + Ports.free();
    private static ChildProcess node;
    private static HttpApi root;
    private static HttpApi acme;
    private static HttpApi beta;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        int httpPort = Ports.free();
        var settings = """
                listeners=PLAINTEXT://%s,SASL_PLAINTEXT://%s
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS;User:root
                http.listen=127.0.0.1:%d
                log.dirs=%s
                """.formatted(OPEN, WITH_LOGIN, httpPort, directory.resolve("data"));
        node = Millrace.start(directory, settings, "");
        var http = new HttpApi(path -> URI.create("http://127.0.0.1:" + httpPort + path), Map.of());
        for (var user : List.of("root", "acme --prefix acme.", "beta --prefix beta.")) run("user create " + user);
        root = http.as("root", "a-secret");
        acme = http.as("acme", "a-secret");
        beta = http.as("beta", "a-secret");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String run(String line) {
        return command(line).out();
    }

    private static String notes(String line) {
        return command(line).err();
    }

    private static CliRun command(String line) {
        return CliRun.at(OPEN, "a-secret".getBytes(StandardCharsets.UTF_8), line.split(" "))
                .exits(ExitCode.OK);
    }

    private static JsonNode post(HttpApi user, int status, String path, String body) {
        return user.expect(status, "POST", path, body.replace('\'', '"'));
    }

    private static void write(String topic, String value, String headers) {
        post(
                root,
                201,
                "topics/" + topic + "/messages",
                "{'key': 'k', 'value': '%s', 'headers': {%s}}".formatted(value, headers));
    }

    /// Only Kafka's clients can write headers that have no effect.
    private static void writeWithKafka(String topic, String value, String... headers) {
        var strings = new StringSerializer();
        try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", OPEN), strings, strings)) {
            var record = new ProducerRecord<>(topic, "k", value);
            for (var header : headers)
                record.headers().add(header.split("=", 2)[0], Utils.utf8(header.split("=", 2)[1]));
            var sent = producer.send(record);
            assertDoesNotThrow(() -> sent.get());
        }
    }

    /// Accepts the next job, and returns its value.
    private static String work(String queue) {
        var job = post(root, 200, "share-groups/" + queue + "/receive", "{'wait_ms': 20000}")
                .at("/messages/0");
        post(root, 200, "share-groups/" + queue + "/accept", "{'receipt': %s}".formatted(job.get("receipt")));
        return job.get("value").asText();
    }

    @Test
    void aReaderGetsNoQueueForWhichTheTopicWouldNotWait() {
        run("queue create orders");
        run("topic view create orders.eu --from orders --where region='EU'");
        for (var topic : List.of("orders.eu", "orders")) {
            run("acl allow acme read topic " + topic);
            post(acme, 409, "queues", "{'name': 'acme.bills', 'topic': '%s'}".formatted(topic));
        }
        run("config set retention.consumers=orders,acme.bills --topic orders");
        post(acme, 201, "queues", "{'name': 'acme.bills', 'topic': 'orders'}");
    }

    @Test
    void aReaderHasPrivateDeadLettersAndARefusedDeletionChangesNothing() {
        run("topic create news");
        run("acl allow acme read topic news");
        run("acl allow beta read topic news");
        var created = post(acme, 201, "queues", "{'name': 'acme.news', 'topic': 'news', 'keep_dead_ms': -1}");
        assertEquals(
                "-1",
                root.get("topics/dlq.acme.news").at("/config/retention.ms").asText());
        assertTrue(acme.get("dlq/dlq.acme.news").get("dead_letters").isEmpty());
        assertFalse(beta.get("topics").toString().contains("acme"));

        acme.expect(403, "DELETE", "queues/acme.news", "");
        assertEquals(created.get("settings"), acme.get("queues/acme.news").get("settings"));
    }

    @Test
    void aWorkerDoesNotChooseTheRetentionOfDeadLetters() {
        run("queue create calls");
        run("topic delete dlq.calls --yes");
        run("acl allow beta read topic calls --group calls");
        run("acl allow beta describe-configs group calls");
        run("acl allow beta describe-configs topic calls");
        beta.expect(403, "PATCH", "queues/calls", "{\"keep_dead_ms\": \"1ms\"}");
        var preview = beta.expect(200, "DELETE", "queues/calls?dry_run=true", "");
        assertTrue(preview.at("/warnings/0").asText().contains("delete topic calls"), preview.toString());
    }

    @Test
    void aDeadLetterTopicStaysForAnotherQueue() {
        run("queue create mails");
        run("config set errors.deadletterqueue.topic.name=dlq.mails --group mails-v2");
        for (var request : List.of("DELETE queues/mails", "PATCH queues/mails", "POST queues/mails/purge")) {
            var words = request.split(" ", -1);
            assertTrue(root.expect(200, words[0], words[1] + "?dry_run=true", words[0].equals("PATCH") ? "{}" : "")
                    .has("steps"));
        }
        assertTrue(run("queue delete mails --yes").contains("kept topic dlq.mails"));
    }

    @Test
    void aHiddenTopicLooksLikeAMissingTopic() {
        var before = answersAbout("beta.plans");
        run("topic create beta.plans --partitions 7");
        assertEquals(before, answersAbout("beta.plans"));

        run("acl allow acme read topic beta.plans");
        post(acme, 403, "topics/beta.plans/messages?acks=0", "{'value': 'x'}");
    }

    private static List<JsonNode> answersAbout(String topic) {
        return """
                POST topics/@/messages {'value':'x','partition':99}
                POST topics/@/messages?acks=0 {'value':'x'}
                POST topics/@/messages [{'value':'x'},{'value':'y'}]
                GET topics/@/messages
                GET topics/@/messages?partition=99
                GET topics/@/messages?group_id=acme.c
                GET topics/@/search
                GET topics/@/count
                GET topics/@/consumers
                GET topics/@/delayed
                GET topics/@/why
                PATCH topics/@ {'num_partitions':2}
                DELETE topics/@
                GET dlq/@
                POST dlq/@/redrive {}
                POST dlq/@/purge {}
                POST queues {'name':'acme.q','topic':'@'}
                POST consumer-groups/acme.c/offsets {'topic':'@','partitions':[{'partition':99,'offset':0}]}
                POST share-groups/acme.g/receive {'topics':['@']}
                """.replace("@", topic)
                .replace('\'', '"')
                .lines()
                .map(line -> (line + " ").split(" ", -1))
                .map(words -> acme.expect(403, words[0], words[1], words[2]))
                .toList();
    }

    @Test
    void anOrderedQueueGrowsAndShortensItsDelayOnlyWithoutJobs() {
        run("queue create accounts --order key --partitions 1");
        write("accounts", "first", "");
        try (var admin = TestTopics.admin(OPEN)) {
            var refused = admin.createPartitions(Map.of("accounts", NewPartitions.increaseTo(3)))
                    .all();
            assertInstanceOf(
                    PolicyViolationException.class,
                    assertThrows(ExecutionException.class, refused::get).getCause());
        }
        assertEquals("first", work("accounts"));
        run("queue alter accounts --delay 1h");
        write("accounts", "second", "");
        var growth = "{\"num_partitions\": 3, \"keep_order\": false}";
        root.expect(409, "PATCH", "topics/accounts", growth);
        root.expect(400, "PATCH", "queues/accounts", "{\"delay_ms\": 1}");
        root.expect(400, "PATCH", "topics/accounts", "{\"config\": {\"delivery.delay.ms\": \"soon\"}}");

        run("topic delayed purge accounts --yes");
        run("queue alter accounts --delay 0");
        root.expect(200, "PATCH", "topics/accounts", growth);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProducerMayStartFirst(boolean isWorkerSecond) {
        var queue = "early-" + isWorkerSecond;
        writeWithKafka(queue, "much later", "deliver-after=2h");
        write(queue, "now", "");
        writeWithKafka(queue, "soon", "deliver-after=3s");
        if (isWorkerSecond) assertEquals("now", work(queue));
        post(root, 201, "queues", "{'name': '%s', 'retries': 2, 'num_partitions': 2}".formatted(queue));
        if (!isWorkerSecond) assertEquals("now", work(queue));
        assertEquals("soon", work(queue));
        assertEquals(2, root.get("queues/" + queue).get("partitions").size());
        assertEquals(
                "nothing to change",
                run("queue create " + queue + " --retries 2 --partitions 2 --dry-run")
                        .strip());
    }

    @Test
    void aTopicThatAnotherGroupReadsIsNotTakenOver() {
        write("events", "a", "");
        run("queue create audit --topic events");
        post(root, 409, "queues", "{'name': 'events'}");
        write("acme.events", "a", "");
        run("topic view create hidden --from acme.events --where region='EU'");
        run("queue create hidden --topic hidden");
        post(acme, 409, "queues", "{'name': 'acme.events'}");
        run("queue delete hidden --yes");
        post(acme, 201, "queues", "{'name': 'acme.events'}");
    }

    @Test
    void aTopicThatWasReadWithoutCommitsKeepsItsRecords(@TempDir Path directory) throws Exception {
        // without a key, whose order would keep the topic from growing
        post(root, 201, "topics/stock/messages", "{'value': 'a'}");
        root.get("topics/stock/messages");
        var queue = "{'name': 'stock', 'ttl_ms': 3600000, 'num_partitions': 2}";
        var created = post(root, 201, "queues", queue);
        var config = root.get("topics/stock").get("config");
        assertEquals("", config.get("retention.consumers").asText());
        assertFalse(config.has("retention.ms"), config::toString);
        assertEquals("-1", config.get("retention.bytes").asText());
        assertEquals(2, created.get("partitions").size());
        assertTrue(created.get("warnings").toString().contains("may have read"), created.toString());
        assertFalse(root.get("queues/stock").has("warnings"));
        assertEquals(3_600_000, created.at("/settings/ttl_ms").asLong());

        post(
                root,
                200,
                "consumer-groups/warehouse/offsets",
                "{'topic':'stock','partitions':[{'partition':0,'offset':0}]}");
        post(root, 200, "queues", queue);
        var file = Files.writeString(directory.resolve("c.yaml"), "queues: [{name: stock, retries: 7, ttl: 2h}]");
        run("apply -f " + file);
        assertEquals(7, root.get("queues/stock").at("/settings/retries").asInt());
        write("stock", "later", "'deliver-after': '2h'");
        assertEquals(1, root.get("queues/stock").get("delayed").asInt());
        run("queue purge stock --yes");
        assertEquals(0, root.get("queues/stock").get("delayed").asInt());
        assertEquals(0, root.get("queues/stock").get("ready").asInt());
        assertTrue(run("queue delete stock --yes").contains("kept topic stock"));
        assertFalse(notes("queue create stock").contains("delivered again"));
        assertEquals(0, root.get("queues/stock").get("ready").asInt());
        assertEquals("", run("config get retention.consumers --topic stock").strip());
        assertEquals(1, root.get("topics/stock/messages").get("messages").size());
    }

    @Test
    void aFileKeepsFinishedJobsForOtherReaders(@TempDir Path directory) throws Exception {
        write("shelf", "a", "");
        root.get("topics/shelf/messages");
        var file = directory.resolve("c.yaml");
        run("apply -f " + Files.writeString(file, "queues: [{name: shelf, ttl: 2h}, {name: racks, topic: shelf}]"));
        var config = root.get("topics/shelf").get("config");
        assertEquals("", config.get("retention.consumers").asText());

        var exported = new ObjectMapper()
                .readTree(run("export --only queues --json"))
                .get("queues")
                .valueStream()
                .filter(queue -> queue.get("name").asText().equals("shelf"))
                .findFirst()
                .orElseThrow();
        assertEquals("2h", exported.get("ttl").asText());
        for (var name : List.of("shelf", "shelf-copy")) {
            run("apply -f "
                    + Files.writeString(file, "queues: [%s]".formatted(exported).replace("shelf", name)));
            assertEquals(
                    config.get("retention.consumers"),
                    root.get("topics/" + name).at("/config/retention.consumers"));
            assertFalse(root.get("topics/" + name).get("config").has("retention.ms"));
        }
    }

    @Test
    void aQueueOnTheTopicOfItsNameCanBeCompleted(@TempDir Path directory) throws Exception {
        write("carts", "a", "");
        root.get("topics/carts/messages");
        run("queue create carts --topic carts");
        assertFalse(root.get("queues/carts").has("warnings"));

        run("acl allow beta read topic carts --group carts");
        run("acl allow beta describe-configs group carts");
        run("acl allow beta describe-configs topic carts");
        assertTrue(post(beta, 200, "queues", "{'name': 'carts'}").toString().contains("let an administrator"));

        run("apply -f " + Files.writeString(directory.resolve("c.yaml"), "queues: [{name: carts}]"));
        assertEquals(
                "",
                root.get("topics/carts")
                        .get("config")
                        .get("retention.consumers")
                        .asText());
    }

    @Test
    void aNewQueueOfTheSameNameRunsNoFinishedJobAgain() {
        run("topic create returns --partitions 1");
        run("queue create returns --topic returns");
        for (var job : List.of("finished", "open")) write("returns", job, "");
        assertEquals(
                "finished", run("consume returns --share-group returns --max 1").strip());
        run("queue delete returns --yes");
        assertTrue(notes("queue create returns --topic returns").contains("reset-offsets"));
        assertEquals(1, root.get("queues/returns").get("ready").asInt());

        // a worker is there before the creation
        run("queue delete returns --yes");
        run("config set share.auto.offset.reset=earliest --group returns");
        assertEquals("open", work("returns"));
    }

    @Test
    void onlyAReaderOfATopicCanKeepItsRecords() {
        run("topic create ledger");
        run("acl allow acme describe topic ledger");
        var group = new ConfigResource(ConfigResource.Type.GROUP, "acme.ledger");
        var keep = Map.<ConfigResource, Collection<AlterConfigOp>>of(
                group,
                List.of(new AlterConfigOp(
                        new ConfigEntry("share.queue.topics", "ledger"), AlterConfigOp.OpType.APPEND)));
        try (var admin = Admin.create(AccessScenario.login(WITH_LOGIN, "SCRAM-SHA-512", "acme", "a-secret"))) {
            var refused = admin.incrementalAlterConfigs(keep).all();
            assertInstanceOf(
                    TopicAuthorizationException.class,
                    assertThrows(ExecutionException.class, refused::get).getCause());
        }
        var settings =
                new HashMap<String, Object>(AccessScenario.login(WITH_LOGIN, "SCRAM-SHA-512", "acme", "a-secret"));
        settings.put("group.id", "acme.early");
        try (var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("ledger"));
            assertThrows(TopicAuthorizationException.class, () -> ShareMembers.poll(member, 1));
        }
        assertFalse(run("group list").contains("acme.early"), "a subscription would be recorded for a later queue");
        var refusal = post(acme, 403, "share-groups/acme.early/receive", "{'topics': ['ledger']}");
        assertTrue(refusal.toString().contains("read topic ledger"), refusal::toString);
        run("acl allow acme read topic ledger");
        post(acme, 201, "queues", "{'name': 'acme.ledger', 'topic': 'ledger'}");
        assertEquals(
                "ledger",
                run("config get share.queue.topics --group acme.ledger").strip());
    }

    @Test
    void aDeletionKeepsTheTopicsOfOthers() {
        run("topic create sales --config retention.consumers=sales");
        run("queue create sales --topic sales");
        run("queue create alerts --topic dlq.sales");
        assertEquals(
                List.of("deleted queue sales", "kept topic dlq.sales", "kept topic sales"),
                run("queue delete sales --yes").lines().toList());
    }

    @Test
    void aFileKeepsEarlyJobsInOrderAndForAllItsQueues(@TempDir Path directory) throws Exception {
        write("filed", "early", "");
        run("apply -f "
                + Files.writeString(
                        directory.resolve("c.yaml"),
                        "queues: [{name: filed, order: key, partitions: 6}, {name: second, topic: filed}]"));
        var topic = root.get("topics/filed");
        assertEquals("filed,second", topic.at("/config/retention.consumers").asText());
        assertEquals(1, topic.get("num_partitions").asInt());
        assertEquals("early", work("filed"));
        assertEquals(
                "early",
                post(root, 200, "share-groups/second/receive", "{'topics': ['filed'], 'wait_ms': 20000}")
                        .at("/messages/0/value")
                        .asText());
    }

    @Test
    void eightInstancesCreateQueuesAtOnce() throws Exception {
        var creations = new ArrayList<Callable<HttpApi.Response>>();
        for (int i = 0; i < 8; i++) {
            var second = "{'name': 'acme.copy%d', 'topic': 'acme.jobs'}".formatted(i);
            creations.add(() -> {
                var response = acme.send("POST", "queues", "{\"name\": \"acme.jobs\", \"retries\": 2}");
                post(acme, 201, "queues", second);
                return response;
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(creations))
                assertEquals(
                        2,
                        result.get().json().at("/settings/retries").asInt(),
                        result.get().toString());
        }
        assertEquals(
                9,
                root.get("topics/acme.jobs")
                        .at("/config/retention.consumers")
                        .asText()
                        .split(",", -1)
                        .length);
    }

    @Test
    void headersWithoutEffectAreNamedAlsoAfterTheirJobsAreDone() {
        run("topic create plain");
        run("queue create plain --topic plain");
        writeWithKafka("plain", "a", "priority=1", "expire-after=1h", "deliver-after=2h");
        work("plain");
        Await.until(
                "three headers",
                () -> root.get("queues/plain").get("ignored_headers").size() == 3);
        assertTrue(root.get("consumer-groups/plain/why").toString().contains("ignored_header"));

        run("queue create typos --priority --ttl 1d");
        writeWithKafka("typos", "a", "priority=high", "expire-after=soon");
        assertEquals(
                List.of("invalid_priority", "invalid_ttl"),
                root.get("queues/typos").get("ignored_headers").findValuesAsText("reason"));
        assertTrue(run("queue describe typos").contains("no whole number"));
    }

    @Test
    void ourOwnClientsRefuseHeadersThatWouldBeIgnored() {
        run("topic create acme.now");
        run("queue create acme.urgent --priority --ttl 1d");
        var transaction = "{'messages': [{'topic': 'acme.now', 'value': 1, 'headers': {'deliver-after': '1h'}}],"
                + " 'offsets': {'topic': 'acme.now', 'partitions': [{'partition': 0, 'offset': 0}]}}";
        post(acme, 409, "consumer-groups/acme.g/transactions", transaction);
        for (var topic : List.of("acme.now", "acme.missing")) {
            assertRefused(409, topic, "deliver-after", "1h", "does not delay");
            assertRefused(409, topic, "deliver-cancel", "x", "does not delay");
        }
        assertRefused(400, "acme.urgent", "priority", "high", "whole number");
        assertRefused(400, "acme.urgent", "expire-after", "soon", "not a duration");
        root.expect(404, "GET", "topics/acme.missing", "");
        for (var topic : List.of("acme.now", "acme.urgent"))
            assertEquals("0 records", run("topic count " + topic).strip());

        write("acme.now", "a copy", "'deliver-at': '2020-01-01T00:00:00Z', 'priority': 'high'");
        post(acme, 409, "topics/acme.now/delayed/cancel", "{'key': 'k'}");
        post(beta, 403, "topics/acme.urgent/delayed/cancel", "{'key': 'k'}");
    }

    /// A user without rights learns nothing about the topic.
    private static void assertRefused(int status, String topic, String header, String value, String reason) {
        var path = "topics/%s/messages".formatted(topic);
        var body = "{'value': 1} {'key': 'k', 'value': 2, 'headers': {'%s': '%s'}}".formatted(header, value);
        var problem = post(acme, status, path, body).toString();
        assertTrue(problem.contains("message 2") && problem.contains(reason), problem);
        post(beta, 403, path, body);
        var refused = CliRun.at(OPEN, new byte[0], "produce", topic, "2", "--key=k", "--header", header + "=" + value)
                .exits(status == 400 ? ExitCode.USAGE : ExitCode.FAILED);
        assertTrue(refused.err().contains(reason), refused.err());
    }

    @Test
    void theCostsNameNoGroupOrClientOfAnotherUser() {
        post(acme, 201, "topics", "{'name': 'acme.costs', 'num_partitions': 1}");
        write("acme.costs", "a", "");
        post(
                root,
                200,
                "consumer-groups/auditors/offsets",
                "{'topic': 'acme.costs', 'partitions': [{'partition': 0, 'offset': 0}]}");

        var costs = acme.expect(200, "DELETE", "topics/acme.costs", "").at("/costs");

        assertEquals(List.of("records", "unread_records", "client"), costs.findValuesAsText("kind"));
        assertEquals(List.of("1", "null", "null"), costs.findValuesAsText("count"));
        assertFalse(costs.toString().contains("auditors"), costs::toString);
    }
}
