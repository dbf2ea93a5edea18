package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.millrace.cli.CliRun;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/// The changes that [ConsoleScenario] makes after a look at their costs.
record PlanDialogSteps(Browser browser, BrokerProcess broker) {

    /// The steps that can share a node with other tests.
    Stream<DynamicTest> all() {
        return Stream.of(
                dynamicTest("empty a topic", this::aTopicIsEmptiedAtTheCostsOfTheCommand),
                dynamicTest("refuse to empty", this::aDryRunRefusesToEmptyWhatCannotBeEmptied),
                dynamicTest("reset offsets", this::offsetsOfAGroupAreResetAfterAPreview),
                dynamicTest("reset by a distance", this::aResetCountsFromTheCommittedOffsetOrFromTheEnd),
                dynamicTest("delete offsets", this::theOffsetsOfOneTopicAreDeleted),
                dynamicTest("change a queue", this::aQueueGetsOtherSettings),
                dynamicTest("change a quota", this::aQuotaIsSetChangedAndRemoved));
    }

    void aTopicIsEmptiedAtTheCostsOfTheCommand() {
        var topic = TestTopics.create(broker, "console-empty", 1, Map.of("delivery.delay", "on"));
        var api = HttpApi.of(broker);
        var messages = "topics/" + topic + "/messages";
        api.expect(201, "POST", messages, "{\"value\": 1} {\"value\": 2, \"headers\": {\"deliver-after\": \"1d\"}}");
        commit(topic, topic);
        var costs = CliRun.at(
                broker.bootstrap(), new byte[0], "topic", "delete-records", topic, "--before=latest", "--dry-run");
        var losses = (costs.out() + costs.err())
                .lines()
                .filter(line -> line.startsWith("loss: "))
                .toList();
        assertEquals(2, losses.size(), costs.err());
        ConsoleScenario.open(broker, "#/topics/" + topic + "/settings");
        browser.awaitText(".summary", "1 message · 1 delayed");
        browser.clickText("Empty the topic");
        for (var loss : losses) browser.awaitText(".preview", loss.substring("loss: ".length()));
        browser.type("dialog [name=name]", topic);
        confirm();
        browser.awaitText(".summary", "0 messages · 1 delayed");
        api.expect(200, "DELETE", messages + "?delayed=true", "");
        assertEquals(0, api.get("topics/" + topic + "/delayed").at("/messages").asInt());
    }

    void aDryRunRefusesToEmptyWhatCannotBeEmptied() {
        var compacted = TestTopics.create(broker, "console-compacted", 1, Map.of("cleanup.policy", "compact"));
        var source = TestTopics.create(broker, "console-viewed", 1);
        ViewScenario.createView(broker, source);
        for (var topic : List.of(compacted, source + ".eu")) {
            HttpApi.of(broker).expect(409, "DELETE", "topics/" + topic + "/messages?dry_run=true", "");
            CliRun.at(broker.bootstrap(), new byte[0], "topic", "delete-records", topic, "--before=latest", "--dry-run")
                    .exits(1);
        }
    }

    void theOffsetsOfOneTopicAreDeleted() {
        var kept = TestTopics.create(broker, "console-kept", 1);
        var left = TestTopics.create(broker, "console-left", 1);
        commit(kept, kept);
        commit(kept, left);
        ConsoleScenario.open(broker, "#/groups/" + kept);
        browser.awaitText("td", left);
        browser.clickText("Delete offsets");
        browser.type("dialog select", left);
        browser.awaitText(".preview", " in " + left);
        confirm();
        browser.awaitText("#notes", "Deleted");
        assertEquals(
                List.of(kept),
                HttpApi.of(broker).get("consumer-groups/" + kept + "/offsets").findValuesAsText("topic"));
        browser.clickText("Delete offsets");
        confirm(); // the last offsets of the group
    }

    void offsetsOfAGroupAreResetAfterAPreview() {
        var topic = TestTopics.create(broker, "console-reset", 1);
        var api = HttpApi.of(broker);
        api.expect(201, "POST", "topics/" + topic + "/messages", "{\"value\": 1} {\"value\": 2} {\"value\": 3}");
        var offsets = "consumer-groups/" + topic + "/offsets";
        api.expect(200, "POST", offsets, """
            {"topic": "%s", "partitions": [{"partition": 0, "offset": 3}]}\
            """.formatted(topic));
        ConsoleScenario.open(broker, "#/groups/" + topic);
        browser.clickText("Reset offsets");
        browser.awaitText(".preview", "3 messages would be read again");
        assertEquals("3", api.get(offsets).at("/offsets/0/offset").asText());
        browser.clickText("Reset");
        browser.awaitText("#notes", "Reset 1 offset");
        assertEquals("0", api.get(offsets).at("/offsets/0/offset").asText());
    }

    void aResetCountsFromTheCommittedOffsetOrFromTheEnd() {
        var topic = TestTopics.create(broker, "console-distance", 1);
        var api = HttpApi.of(broker);
        api.expect(201, "POST", "topics/" + topic + "/messages", "{\"value\": 1} ".repeat(300));
        api.expect(200, "POST", "consumer-groups/" + topic + "/offsets", """
            {"topic": "%s", "partitions": [{"partition": 0, "offset": 150}]}\
            """.formatted(topic));
        ConsoleScenario.open(broker, "#/groups/" + topic);
        browser.clickText("Reset offsets");
        var choose = "const to = document.querySelector('select[name=to]'); to.value = arguments[0];"
                + " to.dispatchEvent(new Event('input', {bubbles: true}))";
        browser.run(choose, "shift");
        browser.awaitText(".preview", "100 messages would be read again");
        browser.run(choose, "last");
        browser.awaitText(".preview", "50 unread records in " + topic + " will be skipped");
        browser.clickText("Cancel");
    }

    void aQueueGetsOtherSettings() {
        var queue = TestTopics.uniqueName("console-settings");
        HttpApi.of(broker).expect(201, "POST", "queues", "{\"name\": \"%s\", \"num_partitions\": 1}".formatted(queue));
        ConsoleScenario.open(broker, "#/queues/" + queue);
        browser.awaitText(".content dl", "Retries");
        browser.clickText("Change the settings");
        retype("retries", "7");
        retype("lock_ms", "45");
        browser.awaitText(".preview", "one of the units");
        browser.type("dialog [name=lock_ms]", "s");
        retype("ttl_ms", "1h30min");
        browser.awaitText(".preview", "'1h30min' must be");
        retype("ttl_ms", "1h30m");
        confirm();
        browser.awaitText(".content dl", "7 (8 deliveries in all)");
        browser.awaitText(".content dl", "45 s");
        browser.awaitText(".content dl", "90 min");
    }

    void aQuotaIsSetChangedAndRemoved() {
        var api = HttpApi.of(broker);
        var user = TestTopics.uniqueName("console-limited");
        ConsoleScenario.open(broker, "#/quotas");
        browser.clickText("Set a quota");
        retype("user", user);
        retype("client_id", "*");
        retype("limit", "1.5 MiB");
        confirm();
        browser.awaitText("td", "user " + user + ", default client id");
        clickInRow(user, "button");
        retype("limit", "3072");
        confirm();
        browser.awaitText("td", "write 3.0 KiB/s");
        for (var rest : List.of("", ", \"limit\": -1", ", \"limit\": 1, \"defaults\": [\"user\"]"))
            api.expect(
                    400,
                    "PATCH",
                    "quotas",
                    "{\"user\": \"%s\", \"name\": \"producer_byte_rate\"%s}".formatted(user, rest));
        clickInRow(user, ".dangerous");
        confirm();
        Await.until(
                "no quota", () -> !api.get("quotas").findValuesAsText("user").contains(user));
    }

    void plansNameThePermissionsThatAdaLacks() {
        ConsoleScenario.open(broker, "#/topics/orders/settings");
        browser.awaitText("td", "retention.ms");
        browser.clickText("Empty the topic");
        browser.awaitText(".preview", "acl allow ada delete topic orders");
        ConsoleScenario.open(broker, "#/quotas");
        browser.clickText("Set a quota");
        retype("user", "ada");
        retype("limit", "1");
        browser.awaitText(".preview", "acl allow ada alter-configs cluster");
    }

    /// Needs a node without topics. The commit creates an internal topic.
    void theOverviewCountsTheListedTopics() {
        commit("billing", TestTopics.create(broker, "orders", 2));
        ConsoleScenario.open(broker, "");
        browser.awaitText(".tiles", "Topics\n1\nPartitions\n2\n");
    }

    private void commit(String group, String topic) {
        HttpApi.of(broker)
                .expect(
                        200,
                        "POST",
                        "consumer-groups/" + group + "/offsets",
                        "{\"topic\": \"%s\", \"partitions\": [{\"partition\": 0, \"offset\": 0}]}".formatted(topic));
    }

    private void clickInRow(String text, String button) {
        browser.run("""
                const row = [...document.querySelectorAll('tr')].find(each => each.innerText.includes(arguments[0]));
                row.querySelector(arguments[1]).click()""", text, button);
    }

    private void retype(String field, String text) {
        var selector = "dialog [name=%s]".formatted(field);
        browser.run("document.querySelector(arguments[0]).value = ''", selector);
        browser.type(selector, text);
    }

    private void confirm() {
        browser.click("dialog [type=submit]");
        Await.until(
                "a closed dialog",
                () -> browser.run("return !document.querySelector('dialog')").asBoolean());
    }
}
