package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.millrace.cli.CliRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Uses the web console in a real browser.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no web console")
@Tag("full")
@Tag("http")
@Weight(3)
class ConsoleScenario {

    /// What browsers run if they take it for markup.
    static final String MARKUP = "<img src=x onerror=\"document.title='run'\"><b id=injected>text</b>";

    private static Browser browser;

    @BeforeAll
    static void openBrowser() {
        browser = Browser.open();
    }

    @AfterAll
    static void closeBrowser() {
        browser.close();
    }

    static void open(BrokerProcess broker, String page) {
        browser.open(URI.create("about:blank")); // a change of the fragment alone would not load the page again
        browser.open(broker.httpUri("/" + page));
    }

    @Test
    void theTasksOfAStreamsGroupAreShown(BrokerProcess broker) throws IOException {
        var topic = TestTopics.create(broker, "streams", 2);
        TestTopics.setGroupConfig(broker, topic, "streams.initial.rebalance.delay.ms", "0");
        try (var rpc = RawConnection.connect(broker)) {
            new RawStreamsMember(rpc, topic, topic).awaitTasks();
        }
        open(broker, "#/groups/" + topic);
        browser.awaitText("main", "active tasks: 0_0, 0_1");
    }

    @Test
    void aMessageIsWrittenFoundAndShownAsText(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "console", 3);
        open(broker, "#/topics/" + topic);
        browser.awaitText(".status", "No messages here yet");
        for (var key : List.of("first", "second")) {
            browser.clickText("Write a message");
            browser.type("dialog input[name=key]", key);
            browser.type("dialog textarea[name=value]", MARKUP);
            browser.type("dialog textarea[name=headers]", "region: EU");
            browser.clickText("Write");
            browser.awaitText(".message .key", key);
        }
        browser.type("input[name=text]", "SECOND");
        browser.clickText("Search");
        browser.awaitText(".status", "1 found in 2 messages");
        browser.click(".message");
        browser.awaitText(".details pre", MARKUP);
        browser.awaitText(".details dl", "region");
        assertEquals(
                0,
                browser.run("return document.querySelectorAll('#injected, main img').length")
                        .asInt());
        assertEquals(
                "Topics", browser.run("return document.title.split(' · ')[1]").asText());
    }

    @Test
    void aQueueIsCreatedAndItsDelayedMessagesAndDeadLettersAreHandled(BrokerProcess broker) {
        new QueuePageSteps(browser, broker).aQueueIsCreatedAndItsDelayedMessagesAndDeadLettersAreHandled();
    }

    @Test
    void aGroupSaysWhyItIsBehindAndTheWriterIsListed(BrokerProcess broker) {
        var name = TestTopics.uniqueName("why");
        Millrace.run(broker.bootstrap(), "queue", "create", name);
        HttpApi.of(broker).expect(201, "POST", "topics/" + name + "/messages", "{\"value\": 1}");
        new Diagnoses(HttpApi.of(broker), broker.bootstrap())
                .expect("consumer-groups/" + name, "no_members", "no members");
        open(broker, "#/groups/" + name);
        browser.awaitText(".toolbar", "Why is it behind?");
        browser.clickText("Why is it behind?");
        browser.awaitText(".why", "bin/millrace group reset-offsets " + name);
        open(broker, "#/topics/" + name + "/why");
        browser.awaitText(".why", "is writable.");
        open(broker, "#/clients");
        browser.awaitText("main table", name);
    }

    @Test
    void aLongTableHasPages(BrokerProcess broker) {
        open(broker, "#/topics/" + TestTopics.create(broker, "wide", 101) + "/partitions");
        browser.awaitText(".pager", "1 to 100 of 101");
        browser.clickText("Next");
        browser.awaitText(".pager", "101 to 101 of 101");
    }

    @Test
    void aQueueIsPurgedAndDeleted(BrokerProcess broker) {
        new QueuePageSteps(browser, broker).aQueueIsPurgedAndDeleted();
    }

    @Test
    void onlyMessagesThatConsumersGetAreCounted(BrokerProcess broker) {
        new TopicPageSteps(browser, broker).onlyMessagesThatConsumersGetAreCounted();
    }

    @Test
    void aConsumerOfATopicIsFoundAndDeleted(BrokerProcess broker) {
        new TopicPageSteps(browser, broker).aConsumerOfATopicIsFoundAndDeleted();
    }

    @Test
    void aMessageKeepsItsPartitionAndTheTopicGrowsInOrder(BrokerProcess broker) {
        new TopicPageSteps(browser, broker).aMessageKeepsItsPartitionAndTheTopicGrowsInOrder();
    }

    @Test
    void aMessageThatIsWrittenAgainKeepsTheBytesThatWereNotEdited(BrokerProcess broker) {
        new WriteAgainSteps(browser, broker).uneditedPartsKeepTheirBytes();
    }

    @Test
    void aTextHeaderBesideABinaryHeaderIsShownAsText(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "console-headers", 1);
        var message = """
                {"value": "v", "headers": {"city": "T3Nsbw==", "sum": "/wA="}, "headers_encoding": "base64"}""";
        HttpApi.of(broker).expect(201, "POST", "topics/" + topic + "/messages", message);
        open(broker, "#/topics/" + topic);
        browser.awaitText(".status", "1 message");
        browser.run("document.querySelector('.messages > li').firstChild.click();");
        browser.awaitText(".messages dl", "Oslo");
        browser.awaitText(".messages dl", "/wA= in base64");
    }

    @Test
    void aTopicAndItsGroupShowTheirTraffic(BrokerProcess broker) {
        new TopicPageSteps(browser, broker).aTopicAndItsGroupShowTheirTraffic();
    }

    @TestFactory
    Stream<DynamicTest> changesShowTheirPlans(BrokerProcess broker) {
        return new PlanDialogSteps(browser, broker).all();
    }

    @Test
    void aDiskQuotaShowsItsUse(BrokerProcess broker) {
        new TopicPageSteps(browser, broker).aDiskQuotaShowsItsUse();
    }

    @Test
    void aSchemaShowsItsTypeUsersAndChanges(BrokerProcess broker) {
        new TopicPageSteps(browser, broker).aSchemaShowsItsTypeUsersAndChanges();
    }

    @Test
    void aMessageIsWrittenWithItsSchemaAndSaved(BrokerProcess broker) {
        new TopicPageSteps(browser, broker).aMessageIsWrittenWithItsSchemaAndSaved();
    }

    @Test
    void wordsStayWholeOnAPhone(BrokerProcess broker) {
        new TopicPageSteps(browser, broker).wordsStayWholeOnAPhone();
    }

    @Test
    void pagesAndStreamsWorkBelowAPathOfNginx(BrokerProcess broker, @TempDir Path directory) throws IOException {
        try (var nginx = Nginx.start(broker, directory)) {
            var steps = new ProxySteps(browser, nginx, TestTopics.create(broker, "console-proxy", 1));
            steps.aWrittenMessageIsShownAndStreamed();
            steps.aMemberKeepsItsCookieAndItsGroupHasAPage();
            steps.aSubjectWithASlashHasAPage();
            steps.theApiDescriptionNamesThePrefix();
        }
    }

    @Test
    void theBrowserDecodesLongKeysFiltersByFieldAndJumpsToAnOffset(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "console-numbers", 1);
        HttpApi.of(broker).expect(201, "POST", "topics/" + topic + "/messages", """
    {"keyBase64": "AAAAAAAAACo=", "value": {"city": "Oslo"}}
    {"keyBase64": "AAAAAAAAAMg=", "value": {"city": "Rome"}}""".repeat(2));
        open(broker, "#/topics/" + topic);
        browser.awaitText(".message .key", "\\x00");
        assertTrue(browser.text(".message-headings").contains("Key"));
        browser.click("[name=key_as] [value=long]");
        browser.awaitText(".message .key", "42");
        browser.type("[name=field]", "city=Oslo");
        browser.type("[name=from_offset]", "1");
        browser.clickText("Search");
        browser.awaitText(".status", "1 found in 3 messages");
        assertEquals("0:2", browser.text(".message .place"));
    }

    @Test
    void aViewNamesItsSourceAndShowsMatchingMessages(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "console-source", 1);
        ViewScenario.createView(broker, topic);
        HttpApi.of(broker).send("POST", "topics/" + topic + "/messages", """
                        {"key": "here", "value": 1, "headers": {"region": "EU"}}
                        {"key": "elsewhere", "value": 2, "headers": {"region": "US"}}""");
        open(broker, "#/topics/" + topic + ".eu");
        browser.awaitText(".summary", "view of " + topic);
        browser.awaitText(".message .key", "here");
        assertEquals(
                1,
                browser.run("return document.querySelectorAll('.message').length")
                        .asInt());
    }

    @Test
    void theLiveViewShowsNewMessages(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "console-live", 2);
        open(broker, "#/topics/" + topic);
        browser.awaitText(".status", "No messages here yet");
        browser.clickText("Live");
        browser.awaitText(".status", "Waiting for new messages");
        // the first ones may come before the page waits
        Await.until("a live message", () -> {
            browser.run(
                    "return fetch(arguments[0], {method: 'POST', body: '{\"key\": \"fresh\", \"value\": 1}'}).then(()"
                            + " => 1)",
                    "/api/v1/topics/" + topic + "/messages");
            return browser.run("return document.querySelectorAll('.message').length")
                            .asInt()
                    > 0;
        });
        assertTrue(browser.text(".message .key").contains("fresh"));
    }

    @Test
    void anErrorDisappearsWhenTheNodeRespondsAgain(BrokerProcess broker) {
        open(broker, "#/topics");
        browser.awaitText("h1", "Topics");
        browser.run("window.realFetch = fetch; window.fetch = () => Promise.reject(new TypeError('no connection'))");
        browser.awaitText(".page > .error", "this node does not respond");
        browser.run("window.fetch = window.realFetch");
        Await.until(
                "a page without an error",
                () -> browser.run("return document.querySelectorAll('.page > .error').length")
                                .asInt()
                        == 0);
    }

    /// As while a partition gets another leader.
    @Test
    void aGroupThatHasNeverCommittedIsBehind(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "blocked", 1);
        HttpApi.of(broker).expect(201, "POST", "topics/" + topic + "/messages", "[{\"value\":1},{\"value\":2}]");
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "group.id",
                topic,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false);
        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(topic));
            Await.until(
                    "records arrive", () -> !member.poll(Duration.ofMillis(50)).isEmpty());
            open(broker, "#/groups/" + topic);
            browser.awaitText(".summary", "2 messages behind");
        }
        browser.awaitText(".summary", "lag unknown");
    }

    @Test
    void unknownOffsetsAreNotTakenForZero(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "console-unknown", 1);
        var api = HttpApi.of(broker);
        api.expect(201, "POST", "topics/" + topic + "/messages", "{\"value\": 1}");
        api.expect(
                200,
                "POST",
                "consumer-groups/" + topic + "/offsets",
                "{\"topic\": \"%s\", \"partitions\": [{\"partition\": 0, \"offset\": 0}]}".formatted(topic));
        open(broker, "#/groups/" + topic);
        browser.awaitText(".summary", "1 message behind");
        browser.run("""
            const real = fetch;
            window.answers = 0;
            window.fetch = async (url, options) => {
              const response = await real(url, options);
              const text = (await response.text()).replace(/"lag":\\d+/, '"lag":null');
              const end = /"latest_offset"/.test(text) && ++window.answers === 2 ? null : 1000000;
              return new Response(text.replace(/"latest_offset":\\d+/, `"latest_offset":${end}`));
            };
            window.summaries = '';
            new MutationObserver(() => window.summaries += document.querySelector('.summary')?.innerText || '')
              .observe(document.body, {subtree: true, childList: true});""");
        browser.awaitText(".summary", "lag unknown");
        browser.run("location.hash = '#/topics/' + arguments[0]", topic);
        Await.until(
                "known offsets after an unknown one",
                () -> browser.run("return window.answers").asInt() >= 4);
        var summaries = browser.run("return window.summaries").asText();
        assertTrue(summaries.contains("0 messages/s"), summaries);
        assertFalse(summaries.matches("(?s).*[0-9]{2} messages/s.*"), summaries);
    }

    @Test
    void theBannerEndsTheDrainOfANode() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var api = HttpApi.of(broker);
            int node = api.get("nodes").at("/nodes/0/id").asInt();
            CliRun.at(
                            broker.bootstrap(),
                            new byte[0],
                            "config",
                            "set",
                            "leadership.allowed=false",
                            "--broker",
                            "" + node)
                    .exits(0);
            new PlanDialogSteps(browser, broker).theOverviewCountsTheListedTopics();
            open(broker, "");
            browser.awaitText(".tiles", "1 of 1 node");
            browser.awaitText(".risks", "loss of node 1 would stop all writes");
            browser.awaitText("#banner", "is drained");
            assertEquals(
                    "Node %d is drained".formatted(node),
                    browser.run("return banner.innerText.trim()").asText());
            browser.click("#banner summary");
            browser.awaitText("#banner", "leads no partitions, because it was drained");
            browser.clickText("Let it lead again");
            browser.clickText("Let it lead");
            browser.awaitText("#notes", "can lead partitions again");
            Await.until("an empty banner", () -> browser.text("#banner").isEmpty());
            var listed = api.get("nodes").at("/nodes/0");
            assertEquals("up", listed.at("/state").asText());
            open(broker, "#/nodes");
            browser.awaitText(
                    "main",
                    "%s (%s)"
                            .formatted(
                                    listed.at("/version").asText(),
                                    listed.at("/commit").asText()));
            browser.clickText("node " + node);
            browser.awaitText("tr:has(.badge)", "node.id");
            browser.type("main input[type=search]", "ssl.key.password");
            browser.awaitText("td[data-name=Value]", "secret");
        }
    }

    @Test
    void anAdministratorGrantsTheRightThatAPageLacks() {
        var settings = Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,DETOUR:SASL_PLAINTEXT",
                "http.anonymous.ok",
                "true");
        int logins = Ports.free();
        try (var broker = BrokerProcess.start(settings, new BrokerSetup.Detour(logins, logins))) {
            var api = HttpApi.of(broker);
            api.expect(201, "POST", "topics", "{\"name\": \"orders\"}");
            api.expect(201, "POST", "topics/orders/messages", "{\"key\": \"first\", \"value\": 1}");
            api.expect(201, "POST", "users", "{\"name\": \"ada\", \"password\": \"first password\"}");
            allow(api, "alter", "cluster", "kafka-cluster");
            allow(api, "describe", "topic", "orders");
            allow(api, "describe_configs", "topic", "orders");
            open(broker, "");
            browser.clickText("Log in"); // offered, because one of the listeners has logins
            browser.type("dialog input[name=name]", "ada");
            browser.type("dialog input[name=password]", "first password");
            browser.click("dialog button.primary");
            browser.awaitText("#session", "ada");
            open(broker, "#/topics/orders");
            browser.awaitText(".status", "bin/millrace acl allow ada read topic orders");
            browser.clickText("Grant");
            browser.awaitText("dialog", "User:ada may then read topic orders.");
            browser.clickText("Grant it");
            browser.awaitText(".message .key", "first");
            new PlanDialogSteps(browser, broker).plansNameThePermissionsThatAdaLacks();
        }
    }

    @Test
    void anAdministratorClosesAnOpenCluster() {
        var settings = Map.of(
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,DETOUR:SASL_PLAINTEXT",
                "super.users", "User:ANONYMOUS",
                "http.anonymous.ok", "true");
        int logins = Ports.free();
        try (var broker = BrokerProcess.start(settings, new BrokerSetup.Detour(logins, logins))) {
            var api = HttpApi.of(broker);
            api.expect(201, "POST", "users", "{\"name\": \"ada\", \"password\": \"first password\"}");
            var ada = api.as("ada", "first password");
            ada.get("users");
            open(broker, "#/users");
            browser.awaitText("#banner", "Every user may do everything");
            browser.clickText("Add permissions first");
            browser.awaitText("main", "These permissions have no effect yet");
            browser.clickText("Turn access control on");
            browser.awaitText("dialog", "User:ada");
            browser.clickText("Turn on");
            Await.until("ada is refused", () -> ada.send("GET", "users", "").status() == 403);
        }
    }

    private static void allow(HttpApi api, String operation, String type, String name) {
        api.expect(201, "POST", "acls", """
            {"principal": "User:ada", "permission": "allow", "operation": "%s", "resource_type": "%s", \
            "resource_name": "%s"}\
            """.formatted(operation, type, name));
    }

    private static String format(String function, Object argument) {
        var script = "return import('/console/format.js').then(format => format[arguments[0]](arguments[1]))";
        return browser.run(script, function, argument).asText();
    }

    @Test
    void aSavedFileHasNoFormulas(BrokerProcess broker) {
        open(broker, "");
        var row = List.of("=1+1", "-5", "-5+cmd()", " @x", "a;=cmd()", "b\"c", "plain");
        assertEquals(
                "\"'=1+1\",-5,\"'-5+cmd()\",\"' @x\",\"a;'=cmd()\",\"b\"\"c\",plain\r\n", format("csv", List.of(row)));
    }

    @Test
    void numbersKeepTheirDigits(BrokerProcess broker) {
        open(broker, "");
        var json = "{\"total\":9.90,\"id\":12345678901234567890,\"text\":\"a\\\"{,\",\"none\":[]}";
        assertEquals(
                "{\n  \"total\": 9.90,\n  \"id\": 12345678901234567890,\n  \"text\": \"a\\\"{,\",\n  \"none\": []\n}",
                format("prettyJson", json));
        var tokens = browser.run("""
                return import('/console/json.js').then(json => {
                  const content = json.coloured(arguments[0]);
                  return [content.textContent, ...[...content.children].map(one => `${one.className} ${one.textContent}`)];
                })""", "{\"<b>\" : [9.90, \"<i>\", null]}");
        assertEquals(
                List.of(
                        "{\"<b>\" : [9.90, \"<i>\", null]}",
                        "json-name \"<b>\"",
                        "json-number 9.90",
                        "json-string \"<i>\"",
                        "json-word null"),
                tokens.valueStream().map(token -> token.asText()).toList());
    }

    @Test
    void aPageOfAnotherSiteCanNeitherReadNorChangeAnything(BrokerProcess broker) throws IOException {
        var topic = TestTopics.create(broker, "console-others", 1);
        var other = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        other.createContext("/", exchange -> {
            var page = "<!doctype html><title>other</title>".getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });
        other.start();
        try {
            browser.open(URI.create(
                    "http://localhost:%d/".formatted(other.getAddress().getPort())));
            var messages =
                    broker.httpUri("/api/v1/topics/" + topic + "/messages").toString();
            var read = browser.run("return fetch(arguments[0]).then(r => r.text(), e => 'refused')", messages);
            assertEquals("refused", read.asText());
            browser.run(
                    "return fetch(arguments[0], {method: 'POST', mode: 'no-cors', body: '{\"value\": 1}'}).then(() =>"
                            + " 1)",
                    messages);
            browser.run(
                    "const frame = document.createElement('iframe'); frame.src = arguments[0];"
                            + " document.body.append(frame); return new Promise(resolve => { frame.onload = () =>"
                            + " resolve(1); })",
                    broker.httpUri("/").toString());
            assertEquals(0, browser.run("return frames[0].length").asInt());
        } finally {
            other.stop(0);
        }
        open(broker, "#/topics/" + topic);
        browser.awaitText(".status", "No messages here yet");
    }

    /// The page of the other site is loaded from this node, too, so that it is the same site for the browser.
    @Test
    void aSiteWhoseNamePointsToTheNodeReadsNothing(BrokerProcess broker) {
        browser.open(
                URI.create("http://other.test:%d/".formatted(broker.httpUri("/").getPort())));
        for (var path : List.of("/api/v1/topics", "/subjects", "/metrics"))
            assertEquals(
                    403,
                    browser.run("return fetch(arguments[0]).then(r => r.status)", path)
                            .asInt(),
                    path);
    }
}
