package io.millrace.acceptance;

import static io.millrace.acceptance.LinkOperator.assertShows;
import static io.millrace.acceptance.LinkedPair.PASSWORD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Links between two Millrace clusters, by the command line, the REST API and the console.
@MillraceOnly("Kafka has no links")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("links")
@Weight(3)
class LinkScenario {

    @AutoClose
    private final LinkedPair pair;

    private final LinkOperator east;
    private final LinkOperator west;
    private final HttpApi eastApi;
    private final HttpApi westApi;

    LinkScenario() throws IOException {
        pair = new LinkedPair();
        east = new LinkOperator(pair.east.bootstrap());
        west = new LinkOperator(pair.west.bootstrap());
        eastApi = HttpApi.of(pair.east).as("link", PASSWORD);
        westApi = HttpApi.of(pair.west);
    }

    private void createTopic(String topic) {
        east.run("topic create " + topic + " --partitions 1");
        east.produce(topic, "a", "b").exits(0);
    }

    /// Creates a topic with the records `a` and `b`, and a link with the same name that has copied them.
    private void link(String topic) throws Exception {
        createTopic(topic);
        west.run("link create %s --topics %s --no-schemas".formatted(topic, topic) + pair.login(PASSWORD));
        west.awaitValues(topic, List.of("a", "b"));
    }

    /// @param text JSON with single quotes
    private static String json(String text) {
        return text.replace('\'', '"');
    }

    @Test
    void aWrongPasswordOrAnUntrustedCertificateCreatesNoLink() throws Exception {
        var create = "link create refused --debug --topics none";

        var wrong = west.type(create + pair.login(PASSWORD + "-wrong")).exits(1).err();
        var untrusted = west.type(create + pair.login(PASSWORD, CertificateAuthority.ofCluster("other")))
                .exits(1)
                .err();

        assertShows(wrong, "login");
        assertShows(untrusted, "certificate");
        assertFalse((wrong + untrusted).contains(PASSWORD), wrong + untrusted);
        west.type("link status refused").exits(4);
    }

    @Test
    void onlyAdministratorsChangeLinks() throws Exception {
        link("guarded");
        westApi.expect(201, "POST", "users", json("{'name': 'guest', 'password': 'guest-secret'}"));
        var guest = westApi.as("guest", "guest-secret");
        guest.expect(403, "GET", "links", "");

        west.run("acl allow guest describe cluster");

        var source = "'from': '" + east.bootstrap() + "', 'topics': ['guarded'], 'dry_run': true}";
        guest.expect(403, "POST", "links", json("{'name': 'mine', " + source));
        guest.expect(403, "POST", "links/guarded/reverse", json("{" + source));
        guest.expect(403, "POST", "links/unfence", json("{'topics': ['*']}"));
        guest.expect(403, "POST", "links/guarded/verify", json("{'topic': 'guarded', 'partition': 0}"));
        guest.expect(403, "PATCH", "links/guarded", json("{'acls': true}"));
        guest.expect(403, "DELETE", "links/guarded", "");
        for (var action : List.of("pause", "resume", "forward", "check", "promote", "failover"))
            guest.expect(403, "POST", "links/guarded/" + action, "");
        westApi.expect(409, "POST", "links/guarded/failover", "");
        westApi.expect(409, "POST", "links/guarded/resume", json("{'repair': 'skip_gap'}"));
        assertEquals("copying", guest.get("links/guarded").at("/state").asText());
    }

    @Test
    void thePasswordIsInNoFileLogOrOutput() throws Exception {
        link("private");

        var shown = List.of(
                        west.run("link status private --all"),
                        west.run("link list --json"),
                        westApi.get("links/private"),
                        westApi.expect(400, "POST", "links", "{\"source_config\": {\"password\": unquotedsecret}}"),
                        pair.west.process().lines(),
                        pair.west.process().errorLines(),
                        pair.east.process().errorLines())
                .toString();

        assertFalse(shown.contains(PASSWORD) || shown.contains("unquotedsecret"), shown);
        assertNotEquals(List.of(), pair.filesWith(pair.east.detourBootstrap()), "the search finds the link");
        assertEquals(List.of(), pair.filesWith(PASSWORD));
        for (int shift = 0; shift < 3; shift++) {
            var part = PASSWORD.substring(shift, shift + 15).getBytes(StandardCharsets.UTF_8);
            assertEquals(List.of(), pair.filesWith(Base64.getEncoder().encodeToString(part)), "in Base64");
        }
    }

    @Test
    void theDashboardAndTheAlertsNameMetricsThatExist() throws Exception {
        link("measured");

        var docs = Path.of("..", "..", "docs");
        var named = Pattern.compile("millrace_link_[a-z_]+")
                .matcher(
                        Files.readString(docs.resolve("dashboard.json")) + Files.readString(docs.resolve("alerts.yml")))
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
        assertEquals(9, named.size());
        for (var metric : named) awaitMetric(metric, ".+");
        awaitMetric("millrace_link_lag_records", "0.0");
        awaitMetric("millrace_link_copied_bytes_total", "[1-9].*");
        west.run("link pause measured");
        awaitMetric("millrace_link_paused", "1.0");
        awaitMetric("millrace_link_lag_records", "-1.0");
        west.run("link failover measured --yes");
        // no alert goes on after a cutover
        awaitMetric("millrace_link_lag_seconds", "0.0");
        awaitMetric("millrace_link_paused", "0.0");
    }

    private void awaitMetric(String name, String value) {
        var line = Pattern.compile(name + "\\{link=\"measured\"} " + value);
        Await.until(
                line.pattern(),
                LinkOperator.TIMEOUT,
                () -> line.matcher(SchemaRequests.get(pair.west.httpUri("/metrics"))
                                .body())
                        .find());
    }

    @Test
    void schemasViewsQueuesAndAclsMoveWithAPromotionAndTheLinkIsReversed() throws Exception {
        SchemaRequests.id(register(pair.east, "int"));
        int id = SchemaRequests.id(register(pair.east, "long"));
        east.run("queue create shop.jobs --partitions 1");
        east.produce("shop.jobs", "retry", "done", "dead", "open").exits(0);
        var first = eastApi.expect(200, "POST", "share-groups/shop.jobs/receive", json("{'max': 1, 'wait_ms': 20000}"));
        QueueCommandsScenario.work(eastApi, "shop.jobs", "accept");
        QueueCommandsScenario.work(eastApi, "shop.jobs", "reject");
        eastApi.expect(
                200,
                "POST",
                "share-groups/shop.jobs/release",
                json("{'receipt': '%s'}")
                        .formatted(first.at("/messages/0/receipt").asText()));
        east.awaitValues("dlq.shop.jobs", List.of("dead"));
        createTopic("shop.orders");
        eastApi.expect(201, "POST", "topics/shop.orders/messages", json("{'value': 'c', 'headers': {'size': '9'}}"));
        east.run("topic view create shop.large --from shop.orders --where 'size > 5'");
        east.run("acl allow billing read topic shop.orders");

        west.run("link create shop --topics shop.* dlq.shop.* --acls" + pair.login(PASSWORD));

        west.awaitValues("shop.large", List.of("c"));
        assertEquals(east.records("shop.orders"), west.records("shop.orders"));
        west.awaitOutput("acl list", "billing", "shop.orders");
        assertShows(west.produce("shop.orders", "early").exits(1).err(), "mirror");
        Await.until(
                "the schema", LinkOperator.TIMEOUT, () -> schema(pair.west, id).contains("long"));
        assertEquals(id, SchemaRequests.id(register(pair.west, "long")));
        assertShows(register(pair.west, "string").body(), "42205", "millrace link promote shop");
        assertShows(west.run("link verify shop --topics shop.orders"), "3 equal records, 0 differences");

        west.run("link promote shop --yes");

        west.produce("shop.orders", "d").exits(0);
        east.produce("shop.orders", "late").exits(1);
        assertShows(register(pair.east, "float").body(), "42205");
        assertEquals(id + 1, SchemaRequests.id(register(pair.west, "string")));
        var jobs = westApi.expect(200, "POST", "share-groups/shop.jobs/receive", json("{'max': 5, 'wait_ms': 20000}"));
        assertEquals(List.of("retry", "open"), jobs.findValuesAsText("value"));
        assertShows(west.run("queue describe shop.jobs"), "dlq.shop.jobs");
        assertShows(west.run("queue redrive shop.jobs"), "sent 1 record to shop.jobs, only for the group");

        east.run("link reverse shop --yes --topics shop.* _schemas --from " + west.bootstrap());

        east.awaitValues("shop.orders", List.of("a", "b", "c", "d"));
        assertEquals(west.records("shop.orders"), east.records("shop.orders"));
        Await.until(
                "the new schema",
                LinkOperator.TIMEOUT,
                () -> schema(pair.east, id + 1).contains("string"));
    }

    private HttpResponse<String> register(BrokerProcess node, String type) throws IOException {
        return SchemaRequests.register(pair.httpUri(node, "/subjects/" + type + "/versions"), '"' + type + '"');
    }

    private String schema(BrokerProcess node, int id) throws IOException {
        return SchemaRequests.get(pair.httpUri(node, "/schemas/ids/" + id)).body();
    }

    @Test
    void anOpenTransactionRollsAPromotionBackAndIsAbortedByAFailover() throws Exception {
        link("bank");
        try (var producer =
                RunningClient.newProducer(Map.of("bootstrap.servers", east.bootstrap(), "transactional.id", "bank"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("bank", "open")).get();
            west.awaitOutput("link status bank --json", "\"copiedEndOffset\":3");

            assertShows(
                    west.type("link promote bank --yes --timeout 2s").exits(1).err(), "rolled back");
            assertShows(west.run("link failover bank --yes"), "bank [0]: producer ", "from offset 2");
            producer.abortTransaction();
        }
        west.produce("bank", "west").exits(0);
        east.produce("bank", "east").exits(0);

        eastApi.expect(
                202, "POST", "links/bank/reverse", json("{'from': '" + west.bootstrap() + "', 'topics': ['bank']}"));

        east.awaitOutput("link status bank", "state     copying", "are saved in");
        east.awaitValues("bank", List.of("a", "b", "west"));
        assertEquals(
                List.of("east"),
                east.values(
                        eastApi.get("links/bank").at("/mirrors/0/saved_topic").asText()));
    }

    @Test
    void aGapStopsThePartitionUntilTheAdvisedCommandIsRun() throws Exception {
        link("gap");
        west.run("link pause gap");
        leaveGap("gap");

        west.run("link resume gap");

        west.awaitOutput("link status gap", "stopped: gap [0]");
        assertEquals(List.of("a", "b"), west.values("gap"));
        var remedy =
                westApi.get("links/gap").at("/mirrors/0/partitions/0/remedy").asText();
        west.run(remedy.replaceFirst(".*`millrace (link resume [^`]*)`.*", "$1") + " --yes");
        Await.until(
                "the record after the gap",
                LinkOperator.TIMEOUT,
                () -> west.values("gap").contains("c"));
    }

    /// Deletes a record that a paused link has not copied, and leaves the record `c` after it.
    private void leaveGap(String topic) {
        west.awaitOutput("link status --json " + topic, "\"partition\":0,\"state\":\"paused\"");
        east.produce(topic, "deleted", "c").exits(0);
        try (var admin = TestTopics.admin(pair.east)) {
            TestTopics.get(admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(3)))
                    .all());
        }
    }

    @Test
    void theRecordsOfAMirrorCannotBeDeletedUntilItsPromotion() throws Exception {
        link("kept");
        var command = "topic delete-records kept --before latest ";
        for (var option : List.of("--dry-run", "--yes"))
            assertShows(west.type(command + option).exits(1).err(), "kept is read-only");
        for (var query : List.of("?dry_run=true", ""))
            westApi.expect(409, "DELETE", "topics/kept/messages" + query, "");
        assertEquals(List.of("a", "b"), west.values("kept"));

        westApi.expect(202, "POST", "links/kept/promote", "");
        west.awaitOutput("link status kept", "state     promoted");
        west.run(command + "--dry-run");
        westApi.expect(200, "DELETE", "topics/kept/messages", "");
        assertEquals(List.of(), west.values("kept"));
        westApi.expect(200, "DELETE", "links/kept", "");
    }

    @Test
    void aLinkThatHasNotCopiedEverythingIsDeletedOnlyIfTheLossIsAllowed() throws Exception {
        for (var name : List.of("trial", "rest-trial", "current")) link(name);
        for (var name : List.of("trial", "rest-trial")) leaveUncopied(name);

        assertShows(west.type("link delete trial --yes").exits(2).err(), "2 records are not copied", "--allow-loss");
        assertShows(west.type("link delete trial --yes --json").exits(2).err(), "2 records are not copied");
        var refusal = westApi.expect(409, "DELETE", "links/rest-trial", "");
        assertEquals(2, refusal.at("/costs/0/count").asInt());
        assertShows(west.produce("trial", "early").exits(1).err(), "mirror");

        west.run("link delete trial --allow-loss");
        westApi.expect(200, "DELETE", "links/rest-trial?allow_loss=true", "");
        west.run("link delete current --yes");
    }

    /// Pauses a link, and writes two more records to its source.
    private void leaveUncopied(String topic) {
        west.run("link pause " + topic);
        west.awaitOutput("link status --json " + topic, "\"partition\":0,\"state\":\"paused\"");
        east.produce(topic, "c", "d").exits(0);
    }

    @Test
    void theRestApiRunsALinkFromItsCreationToItsDeletion() {
        createTopic("rest");
        var body = json("{'name': 'rest', 'from': '" + east.bootstrap()
                + "', 'topics': ['rest'], 'prefix': 'east.', 'schemas': false}");
        var plan = westApi.expect(200, "POST", "links", body.replace("}", ", \"dry_run\": true}"));
        assertTrue(plan.findValuesAsText("local_name").contains("east.rest"), plan::toString);
        westApi.expect(404, "GET", "links/rest", "");
        westApi.expect(502, "POST", "links", body.replace(east.bootstrap(), pair.east.detourBootstrap()));
        westApi.expect(201, "POST", "links", body);
        westApi.expect(409, "POST", "links", body);
        west.awaitValues("east.rest", List.of("a", "b"));

        assertTrue(westApi.get("links").findValuesAsText("name").contains("rest"));
        assertEquals(
                999_000,
                westApi.expect(200, "PATCH", "links/rest", json("{'bytes_per_second': 999000}"))
                        .at("/bytes_per_second")
                        .asInt());
        assertEquals(
                2,
                westApi.expect(200, "POST", "links/rest/verify", json("{'topic': 'east.rest', 'partition': 0}"))
                        .at("/records")
                        .asInt());
        assertTrue(westApi.expect(200, "POST", "links/rest/check", "")
                .at("/differences")
                .isArray());
        westApi.expect(200, "POST", "links/rest/forward", "");
        westApi.expect(201, "POST", "topics/east.rest/messages", json("{'value': 'c'}"));
        assertEquals(List.of("a", "b", "c"), east.values("rest"));

        westApi.expect(202, "POST", "links/rest/promote", "");
        west.awaitOutput("link status rest", "state     promoted");
        westApi.expect(200, "DELETE", "links/rest", "");
        assertShows(east.produce("rest", "fenced").exits(1).err(), "has moved");
        eastApi.expect(200, "POST", "links/unfence", json("{'topics': ['rest']}"));
        east.produce("rest", "d").exits(0);
        assertEquals(List.of("a", "b", "c"), west.values("east.rest"));
    }

    @Test
    void theConsoleCreatesVerifiesRepairsAndPromotesALink() {
        createTopic("web");
        try (var browser = Browser.open()) {
            createInConsole(browser);
            browser.awaitText("td[data-name=Lag]", "0");
            browser.clickText("Verify");
            browser.awaitText("main [role=status]", "Compared: 2 equal messages, 0 skipped, 0 differences");
            browser.clickText("Check");
            browser.awaitText("main [role=status]", "after the cutover");
            browser.clickText("Pause");
            browser.awaitText(".tiles", "unknown");
            leaveGap("web");
            browser.clickText("Resume");
            browser.awaitText("main .problem code", "--skip-gap");
            assertEquals("bin/millrace link resume web --topics web --skip-gap", browser.text("main .problem code"));

            browser.clickText("Repair partitions");
            browser.click("option[value=skip_gap]");
            browser.clickText("Repair");
            browser.awaitText("td[data-name=Lag]", "0");
            browser.clickText("Promote topics");
            browser.clickText("Promote");
            browser.awaitText(".summary", "promoted");
            browser.clickText("Delete the link");
            browser.clickText("Delete");
            browser.awaitText("h1", "Links");
        }
        west.produce("web", "c").exits(0);
        westApi.expect(404, "GET", "links/web", "");
    }

    @Test
    void theConsoleAsksBeforeALinkLeavesRecordsBehind() throws Exception {
        link("web-trial");
        leaveUncopied("web-trial");
        try (var browser = Browser.open()) {
            browser.open(pair.west.httpUri("/#/links/web-trial"));
            browser.clickText("Delete the link");
            browser.clickText("Delete");
            browser.awaitText("dialog .problem", "2 records are not copied");
            westApi.expect(200, "GET", "links/web-trial", "");
            browser.clickText("Delete anyway");
            browser.awaitText("h1", "Links");
        }
        westApi.expect(404, "GET", "links/web-trial", "");
    }

    private void createInConsole(Browser browser) {
        browser.open(pair.west.httpUri("/#/links"));
        browser.clickText("Create a link");
        browser.type("[name=name]", "web");
        browser.type("[name=from]", pair.east.detourBootstrap());
        browser.type("[name=topics]", "web");
        browser.click("details:nth-of-type(1) summary");
        browser.type("[name='security.protocol']", "SASL_SSL");
        browser.type("[name='sasl.username']", "link");
        browser.type("[name='sasl.password']", PASSWORD);
        browser.run("document.querySelector('textarea').value = arguments[0]", LinkedPair.trustedPem());
        browser.click("details:nth-of-type(2) summary");
        browser.click("[name=schemas]");
        browser.clickText("Preview");
        browser.awaitText(".preview", "topic web");

        browser.clickText("Create");
        browser.awaitText("h1", "web");
    }
}
