package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `millrace apply` and `export`, with the file of the manual.
@MillraceOnly("Kafka has no queues, views and schemas")
@Tag("full")
@Tag("commands")
@Slow
class ApplyScenario {

    private static final List<String> UNCHANGED = List.of("nothing to change");

    private final TenantBroker broker = new TenantBroker(Map.of());

    @TempDir
    Path directory;

    private String owned = "";
    private String manual = "";
    private String user = "ops";

    @BeforeEach
    void writeFiles() throws IOException {
        owned = Files.readString(Path.of("../../docs/reference/cluster-files.md"))
                .split("```yaml\n", 2)[1]
                .split("```", 2)[0];
        manual = owned.replace("owner: shop\n", "");
        Files.writeString(directory.resolve("billing.txt"), "first password\r\n");
        Files.writeString(
                directory.resolve("order.avsc"),
                "{\"type\": \"record\", \"name\": \"Order\", \"fields\": [{\"name\": \"id\", \"type\": \"long\"}]}");
        broker.createUser("ops");
        broker.run("acl allow ops administrator");
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aFileIsAppliedOnceAndExported() throws IOException {
        var empty = broker.run("export");
        var planned = apply(manual, "--dry-run").exits(0).lines();
        assertEquals(empty, broker.run("export"));
        var made = apply(manual).exits(0).lines();
        assertEquals(
                planned,
                made.subList(0, made.size() - 1).stream()
                        .map(step -> "would " + step)
                        .toList());
        assertEquals(UNCHANGED, apply(manual, "--prune").exits(0).lines());

        Files.writeString(directory.resolve("billing.txt"), "second \"password\"");
        var changed = manual.replace("partitions: 6", "partitions: 8").replace("retries: 5", "retries: 6");
        assertEquals(
                List.of(
                        "change topic orders: partitions 6 -> 8",
                        "change group jobs: share.delivery.count.limit=7",
                        "set the password of user billing (SCRAM-SHA-512)",
                        "applied 3 changes"),
                apply(changed).exits(0).lines());
        broker.api.as("billing", "second \"password\"").get("topics/orders");
        assertEquals(UNCHANGED, apply(changed).exits(0).lines());

        var exported = broker.run("export");
        assertEquals(UNCHANGED, apply(exported, "--prune").exits(0).lines());
        assertEquals(
                UNCHANGED,
                apply(broker.run("export --json"), "--prune").exits(0).lines());
        assertEquals(UNCHANGED, apply(empty).exits(0).lines());
        apply(empty, "--prune").exits(2);
        assertEquals(exported, broker.run("export"));
        apply(empty, "--prune", "--yes").exits(0);
        assertEquals(empty, broker.run("export"));
        apply(exported.replace("password-env: PASSWORD_BILLING", "password-file: billing.txt"))
                .exits(0);
        assertEquals(exported, broker.run("export"));
    }

    @Test
    void aJsonExportHasTheValuesThatFollowADefaultButPinsOnlyEdits() throws IOException {
        apply("{topics: [{name: orders}], queues: [{name: jobs, lock: 45s}, {name: audit, topic: orders}]}")
                .exits(0);
        var chosen = broker.run("export --only topics,queues");
        var exported = broker.run("export --only topics,queues --json");
        var tree = new ObjectMapper().readTree(exported);
        assertEquals(1, tree.at("/topics/0/replicas").asInt(), exported);
        var jobs = (ObjectNode) tree.at("/queues/1");
        for (var field : "replicas retries backoff max-backoff order priority lock ttl delay keep-dead".split(" ", -1))
            assertTrue(jobs.has(field), field);

        assertEquals(UNCHANGED, apply(exported).exits(0).lines());
        apply("{topics: [], queues: []}", "--prune", "--yes").exits(0);
        apply(exported).exits(0);
        assertEquals(chosen, broker.run("export --only topics,queues"));

        jobs.put("retries", 9);
        assertEquals(
                List.of("change group jobs: share.delivery.count.limit=10", "applied 1 change"),
                apply(tree.toString()).exits(0).lines());
        var warning = apply(exported).exits(0).err();
        assertTrue(warning.contains("retries of jobs stays 9"), warning);
    }

    @Test
    void aFilePrunesOnlyWhatItsOwnerHas() throws IOException {
        // pruning a denial waits for its user's connections
        var shop = owned.replace("deny:", "allow:");
        var nothing = "topics: []\nviews: []\nqueues: []\nschemas: []\nusers: []\nacls: []\nquotas: []\n";
        apply(shop).exits(0);
        broker.run("config set segment.ms=3600000 --topic orders");
        broker.run("quota set --user billing producer_byte_rate=1000");
        assertTrue(broker.run("topic describe orders").contains("owner       shop"));
        var exported = broker.run("export --owner shop");
        for (var unchosen : List.of("replicas", "backoff", "segment.ms", "ops"))
            assertFalse(exported.contains(unchosen), exported);
        for (var file : List.of(shop, exported, nothing, nothing + "owner: billing"))
            assertEquals(UNCHANGED, apply(file, "--prune").exits(0).lines());

        var shorter = shop.replace("retention.ms: 7d", "segment.bytes: 50000000");
        apply(shorter).exits(0);
        assertEquals(
                List.of("would change topic orders: reset retention.ms"),
                apply(shorter, "--prune", "--dry-run").exits(0).lines());

        broker.run("topic create other");
        apply(nothing + "owner: shop", "--prune", "--yes", "--allow-loss").exits(0);
        assertEquals(
                "other",
                broker.run("topic list")
                        .lines()
                        .skip(1)
                        .map(line -> line.split(" ", 2)[0])
                        .filter(name -> !name.startsWith("_"))
                        .collect(Collectors.joining()));
        assertTrue(broker.run("export --only quotas").contains("producer_byte_rate"));
        apply("quotas: []", "--prune", "--yes").exits(0);
        assertFalse(broker.run("export --only quotas").contains("billing"));
        run("export", "--owner", "shop").exits(4);
    }

    @Test
    void lossesAndHandoversNeedConsent() throws IOException {
        var folder = Files.createDirectory(directory.resolve("shop"));
        var first = Files.writeString(folder.resolve("a.yaml"), "owner: shop\ntopics: [{name: ledger}]")
                .toString();
        Files.writeString(folder.resolve("b.yml"), "owner: shop\ntopics: [{name: price-changelog}]");
        Files.writeString(folder.resolve("schema.json"), "{\"type\": \"object\"}");
        run("apply", "-f", folder.toString(), first).exits(0);
        assertTrue(run("apply", "-f", first, "--prune", "--yes").exits(2).err().contains("it is from b.yml"));

        broker.api.expect(201, "POST", "topics/ledger/messages", "{\"value\": \"paid\"}");
        var shorter = "topics: [{name: ledger, config: {retention.ms: 30ms}}]";
        assertRefused("owner: shop\n" + shorter, "--allow-loss", "--yes");
        assertRefused(shorter, "--allow-loss");
        assertTrue(apply(shorter, "--allow-loss").exits(0).err().startsWith("loss: topic ledger"));

        var billing = "owner: billing\ntopics: [{name: ledger}]";
        assertRefused(billing, "line 2: topic ledger belongs to shop (a.yaml)");
        apply(billing, "--take-from", "shop").exits(0);
        run("apply", "-f", first).exits(1);
    }

    @Test
    void whatToolsAndOtherUsersNeedIsNotPruned() throws IOException {
        apply("""
topics: [{name: acme.old}, {name: prices}, {name: acme.connect-offsets, config: {cleanup.policy: compact}}]
schemas:
- {subject: acme.counts-changelog-value, type: avro, schema: '"int"'}
- {subject: prices-value, type: avro, schema: '"int"'}
acls: [{user: acme, allow: tenant, resource: acme.}, {user: acme, allow: [read, describe-configs], resource: topic prices}]
""").exits(0);
        apply("owner: secret\ntopics: [{name: hidden}]").exits(0);
        user = "acme";
        broker.createUser(user);
        assertEquals(
                List.of("delete topic acme.old", "applied 1 change"),
                apply("{topics: [], schemas: []}", "--prune", "--registry=" + broker.process.httpUri(""), "--yes")
                        .exits(0)
                        .lines());
        run("export", "--owner", "secret", "--only", "topics").exits(4);
        assertTrue(run("topic", "describe", "prices", "--json").exits(0).out().contains("\"moves\":null"));
        assertRefused("owner: acme\ntopics: [{name: acme.new}, {name: prices}]", "alter-configs");
        apply("owner: acme\nqueues: [{name: acme.jobs}]").exits(0);
        assertTrue(broker.run("queue describe acme.jobs").contains("owner"));
        broker.run("group delete acme.jobs --yes");
        broker.run("queue create acme.jobs");
        assertFalse(broker.run("queue describe acme.jobs").contains("owner"));
    }

    @Test
    void nothingThatStaysIsHarmed() throws IOException {
        apply(manual).exits(0);
        assertRefused("topics:\n- name: new\n- name: bad\n  config: {retention.ms: soon}", "line 3");
        assertRefused("topics:\n- name: new\n- {name: orders, partitions: 2}", "line 3");
        assertRefused(
                "topics: [{name: new}]\nschemas: [{subject: orders-value, type: avro, schema: '\"int\"'}]", "line 2");
        assertRefused("topics: [{name: new}]\nschemas: [{subject: new-value, type: avro, schema: nonsense}]", "line 2");
        assertRefused("topics: [{name: new}]\nusers: [{name: shop, password-env: SHOP}]", "SHOP is not set");
        assertRefused("queues: [{name: new, topic: ordres}]", "line 1: topic ordres: it does not exist");
        assertRefused("topics: []", "which view orders.eu needs", "--prune", "--yes");
        assertRefused("topics: []\nviews: []", "which queue audit needs", "--prune", "--yes");
        assertRefused("topics: [{name: orders}, {name: jobs}]\nqueues: []", "which the file needs", "--prune", "--yes");
        broker.run("acl deny ops create topic forbidden");
        broker.run("acl deny ops create cluster");
        assertRefused("topics:\n- name: new\n- name: forbidden", "line 3");

        var consumed = "topics: [{name: orders, config: {retention.consumers: billing}}]";
        apply(consumed).exits(0);
        assertEquals("billing,audit", broker.run("config get retention.consumers --topic orders"));
        assertEquals(UNCHANGED, apply(consumed).exits(0).lines());
    }

    @Test
    @Tag("nightly")
    void aTenantsFileHarmsNoQueueThatIsHiddenFromIt() throws IOException {
        user = "acme";
        broker.createUser(user);
        broker.run("acl allow acme tenant acme.");
        var file = "topics: [{name: acme.events, config: {retention.consumers: acme.own}}]";
        apply(file).exits(0);
        broker.run("queue create hidden --topic acme.events");
        assertEquals(UNCHANGED, apply(file).exits(0).lines());
        assertRefused("topics: []", "a queue of another user", "--prune", "--yes");
        broker.run("queue delete hidden --yes");
        apply("topics: []", "--prune", "--yes").exits(0);
    }

    @Test
    @Tag("nightly")
    void aDenialOutlastsItsUser() throws IOException {
        broker.createUser("intern");
        broker.run("acl deny intern read topic pay");
        assertEquals(
                List.of(
                        "would delete user intern (SCRAM-SHA-512)",
                        "would wait until deleted users are disconnected",
                        "would delete ACL: User:intern must not read topic pay"),
                apply("{users: [], acls: []}", "--prune", "--dry-run").exits(0).lines());
    }

    @Test
    @Tag("nightly")
    void referencesAndOldVersionsSurviveOtherNumbersAndAStricterLevel() throws IOException {
        apply("""
        queues: [{name: jobs, config: {retention.consumers: billing}}]
        schemas:
        - {subject: a, type: avro, compatibility: none, schema: '"int"'}
        - {subject: b, type: avro, version: 7, schema: '{"type": "fixed", "name": "B", "size": 8}'}
        - {subject: a, type: avro, references: ['B=b:7'], schema: '["null", "B"]'}
        - {subject: a, compatibility: full}
        """).exits(0);
        var exported = broker.run("export --only queues,schemas");
        assertTrue(exported.contains("retention.consumers: billing,jobs"), exported);
        assertEquals(UNCHANGED, apply(exported).exits(0).lines());
        apply("schemas: []", "--prune", "--yes").exits(0);
        apply(exported).exits(0);
        assertEquals(UNCHANGED, apply(exported).exits(0).lines());
        assertEquals(
                exported.replace("version: 1", "version: 2").replace("b:1", "b:2"),
                broker.run("export --only queues,schemas"));
    }

    private void assertRefused(String file, String reason, String... options) throws IOException {
        var before = broker.run("export");
        var run = apply(file, options);
        assertNotEquals(0, run.exitCode(), run.out());
        assertTrue(run.err().contains(reason), run.err());
        assertEquals(before, broker.run("export"));
    }

    private CliRun apply(String text, String... options) throws IOException {
        var file = Files.writeString(directory.resolve("cluster.yaml"), text);
        return run(Stream.concat(Stream.of("apply", "-f", file.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    private CliRun run(String... words) throws IOException {
        var login = Stream.of(
                "--command-config", broker.commandConfig(user, directory).toString());
        return CliRun.of(Stream.concat(Stream.of(words), login).toArray(String[]::new));
    }
}
