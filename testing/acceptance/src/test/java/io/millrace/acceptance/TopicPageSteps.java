package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/// What [ConsoleScenario] does on the pages of a topic, and of its groups, transactions, quotas and schemas.
record TopicPageSteps(Browser browser, BrokerProcess broker) {

    private void write(String topic, String messages) {
        HttpApi.of(broker).expect(201, "POST", "topics/" + topic + "/messages", messages);
    }

    private void open(String page) {
        ConsoleScenario.open(broker, page);
    }

    void onlyMessagesThatConsumersGetAreCounted() {
        var topic = TestTopics.create(broker, "console-count", 1, Map.of("delivery.delay", "on"));
        write(
                topic,
                "{\"value\": 1} ".repeat(7) + "{\"value\": 2, \"headers\": {\"deliver-after\": \"1d\"}} ".repeat(2));
        var settings = Map.<String, Object>of(
                "bootstrap.servers", broker.bootstrap(), "transactional.id", topic, "transaction.timeout.ms", 600_000);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(topic, "aborted"));
            producer.flush();
            open("#/transactions");
            browser.awaitText("td", topic + ": 0");
            browser.awaitText("td", "ongoing");
            producer.abortTransaction();
        }
        write(topic, "{\"value\": 3}");

        open("#/topics/" + topic + "/partitions");
        browser.awaitText(".summary", "8 messages · 2 delayed");
        browser.awaitText("td[data-name=Messages]", "8");
        assertEquals(List.of("8 records"), Millrace.run(broker.bootstrap(), "topic", "count", topic));

        open("#/topics/" + topic + "/settings");
        browser.click("button[aria-label='Change retention.ms']");
        browser.run("document.querySelector('dialog input[name=value]').value = '30ms'");
        browser.click("dialog button.primary");
        browser.awaitText("dialog .problem", "records will be deleted: older than 30ms");
        browser.clickText("Change anyway");
        browser.awaitText("#notes", "Changed retention.ms");
    }

    void aConsumerOfATopicIsFoundAndDeleted() {
        var topic = TestTopics.create(broker, "console-consumers", 1);
        var api = HttpApi.of(broker);
        write(topic, "{\"value\": 1} ".repeat(3));
        for (var group : List.of(topic + ".billing", topic + ".redrive"))
            api.expect(
                    200,
                    "POST",
                    "consumer-groups/" + group + "/offsets",
                    "{\"topic\": \"%s\", \"partitions\": [{\"partition\": 0, \"offset\": 1}]}".formatted(topic));
        assertEquals(
                List.of("false", "true"),
                api.get("topics/" + topic + "/consumers").findValuesAsText("internal"));
        assertEquals(3, api.get("topics/" + topic + "/count").at("/messages").asInt());

        open("#/groups");
        browser.awaitText("td", topic + ".billing");
        assertFalse(browser.text("main").contains(topic + ".redrive"));
        browser.click("input[name=internal]");
        browser.awaitText("td", topic + ".redrive");

        open("#/topics/" + topic + "/consumers");
        browser.awaitText("td[data-name=Lag]", "2");
        browser.clickText(topic + ".billing");
        browser.awaitText(".summary", "2 messages behind");
        browser.clickText("Delete the group");
        browser.awaitText(".preview", "2 unread records");
        browser.clickText("Delete");
        browser.awaitText("#notes", "Deleted");
        api.expect(404, "DELETE", "consumer-groups/" + topic + ".billing", "");
    }

    void aMessageKeepsItsPartitionAndTheTopicGrowsInOrder() {
        var topic = TestTopics.create(broker, "console-keys", 2, Map.of("partitioner", "murmur2"));
        write(topic, "{\"key\": \"a\", \"value\": \"misplaced\", \"partition\": 1}");
        open("#/topics/" + topic);
        browser.awaitText(".problem", "the topic declares murmur2");
        browser.click(".message .value");
        browser.clickText("Write again");
        browser.clickText("Write");
        browser.awaitText("#notes", "Written to partition 1, offset 1");

        browser.clickText("Settings");
        browser.awaitText("td", "partitioner");
        browser.clickText("Add partitions");
        browser.awaitText("dialog", "has keys; 50% of them would move");
        browser.type("dialog select[name=order]", "keep");
        browser.awaitText(".preview", "wait for the earlier records of each key");
        browser.clickText("Add");
        browser.awaitText(".summary", "4 partitions");
        open("#/topics/" + topic + "/partitions");
        browser.awaitText("td[data-name=Growth]", "2 to 4");
    }

    void aTopicAndItsGroupShowTheirTraffic() {
        var topic = TestTopics.create(broker, "console-traffic", 2);
        var api = HttpApi.of(broker);
        api.expect(
                200,
                "POST",
                "consumer-groups/" + topic + "/offsets",
                "{\"topic\": \"%s\", \"partitions\": [{\"partition\": 1, \"offset\": 0}]}".formatted(topic));
        open("#/topics/" + topic + "/traffic");
        browser.awaitText(".summary", "0 messages");
        var messages = "{\"value\": 1, \"partition\": 1} ".repeat(100);
        write(topic, messages);
        browser.awaitText("td[data-name=In]", "hot");
        Await.until(
                "a sample with the backlog",
                Duration.ofMinutes(1),
                () -> api.get("consumer-groups/" + topic + "/history")
                                .at("/backlog")
                                .asInt()
                        == 100);
        var history = api.get("topics/" + topic + "/history");
        assertTrue(history.at("/series/in").valueStream().anyMatch(rate -> rate.asDouble() > 0), history.toString());
        assertEquals(topic, history.at("/groups/0/group_id").asText());

        open("#/groups/" + topic);
        browser.awaitText(".chart .now", "100");
        open("#/topics?name=" + topic);
        browser.awaitText("td[data-name=Messages]", "100");
        browser.awaitText("td[data-name=In]", "/s");
    }

    void aDiskQuotaShowsItsUse() {
        var topic = TestTopics.create(broker, "console-quota", 1);
        write(topic, "{\"value\": \"%s\"}".formatted("x".repeat(200 << 10)));
        try (var admin = TestTopics.admin(broker)) {
            setDiskQuota(admin, topic, 1048576.0);
            try {
                open("#/quotas");
                browser.awaitText("td", "1.0 MiB on disk");
                browser.awaitText("td", "200 KiB");
                assertTrue(HttpApi.of(broker)
                        .get("quotas")
                        .findValuesAsText("topic_prefix")
                        .contains(topic));
            } finally {
                setDiskQuota(admin, topic, null);
            }
        }
    }

    private static void setDiskQuota(Admin admin, String prefix, @Nullable Double bytes) {
        var change = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of("topic-prefix", prefix)),
                List.of(new ClientQuotaAlteration.Op("disk_bytes", bytes)));
        TestTopics.get(admin.alterClientQuotas(List.of(change)).all());
    }

    /// Registers an Avro record with these fields for the values of a topic.
    private void register(String topic, String fields) {
        browser.run("""
                const schema = `{"type": "record", "name": "Order", "fields": [${arguments[1]}]}`;
                return import('/console/api.js').then(api =>
                  api.send('POST', `/subjects/${arguments[0]}-value/versions`, {body: {schema}}))""", topic, fields);
    }

    void aSchemaShowsItsTypeUsersAndChanges() {
        var topic = TestTopics.create(broker, "console-schema", 1);
        open("");
        register(topic, "{\"name\": \"total\", \"type\": \"int\"}");
        register(topic, "{\"name\": \"total\", \"type\": \"long\"}");

        browser.clickText("Schemas");
        browser.awaitText("td", "Avro");
        browser.awaitText("td", "topic " + topic);
        browser.clickText(topic + "-value");
        browser.awaitText(".users", topic);
        browser.click("select[name=compare] option[value='1']");
        browser.awaitText(".diff del", "\"int\"");
        browser.awaitText(".diff ins", "\"long\"");
        assertEquals(
                2,
                browser.run("return document.querySelectorAll('ins, del').length")
                        .asInt());

        register(":.prod:referenced", "");
        browser.run("""
                const references = [{name: 'Order', subject: 'referenced-value', version: 1}];
                const body = {schema: '["null", "Order"]', references};
                return import('/console/api.js').then(api =>
                  api.send('POST', '/subjects/:.prod:referrer/versions', {body}))""");
        browser.clickText("Schemas");
        browser.clickText(":.prod:referenced-value");
        browser.awaitText(".users", ":.prod:referrer");
        browser.clickText("Delete the schema");
        browser.clickText("Delete");
        browser.awaitText("dialog .error", "refers to the subject");

        for (var version : List.of("2", "")) {
            open("#/schemas/" + topic + "-value");
            browser.clickText("Delete the schema");
            browser.click("dialog option[value='%s']".formatted(version));
            browser.clickText("Delete");
            browser.awaitText("td", ":.prod:referrer");
            assertEquals(!version.isEmpty(), browser.text("main").contains(topic));
        }
    }

    void aMessageIsWrittenWithItsSchemaAndSaved() {
        var topic = TestTopics.create(broker, "console-encoded", 1);
        open("#/topics/" + topic);
        register(
                ":.shop:" + topic,
                "{\"name\": \"id\", \"type\": \"long\"}, {\"name\": \"city\", \"type\": \"string\"}");
        browser.clickText("Write a message");
        browser.type("dialog textarea[name=value]", "{\"id\": 9007199254740993, \"city\": \"Zürich\"}");
        browser.clickText("Write");
        browser.awaitText(".message .value", "9007199254740993");

        var csv = save("Save as CSV");
        assertTrue(csv.startsWith("\ufefftime,") && csv.contains("Zürich"), csv);
        write(topic, save("Save as JSON"));
        var records = TestTopics.readAll(broker, topic);
        assertEquals(0, records.getFirst().value()[0], "the first byte of a value with a schema");
        assertArrayEquals(records.getFirst().value(), records.get(1).value());

        browser.click(".message");
        browser.clickText("Write again");
        browser.type("dialog input[name=key]", "another");
        browser.clickText("Write");
        browser.awaitText("#notes", "offset 2");
        assertArrayEquals(
                records.getFirst().value(),
                TestTopics.readAll(broker, topic).getLast().value());

        write(topic, "{\"value\": \"newest\"}");
        open("#/topics");
        open("#/topics/" + topic);
        browser.awaitText(".message .value", "newest");
        assertTrue(save("Save as JSON").lines().toList().getLast().contains("newest"));
    }

    /// The text of the file that a button offers.
    private String save(String button) {
        browser.run("""
                HTMLAnchorElement.prototype.click = () => {};
                URL.createObjectURL = file => { window.saved = file; return ''; }""");
        browser.clickText(button);
        return browser.run(
                        "return saved.arrayBuffer().then(all => new TextDecoder('utf-8', {ignoreBOM: true}).decode(all))")
                .asText();
    }

    void wordsStayWholeOnAPhone() {
        var topic = TestTopics.create(broker, "warehouse.fulfilment.shipment_notifications.international", 1);
        browser.setWidth(375);
        try {
            for (var page : List.of("#/topics", "#/topics/" + topic + "/settings")) {
                open(page);
                if (page.equals("#/topics")) browser.type("input[type=search]", "warehouse.");
                browser.awaitText("td", ".");
                assertEquals("", browser.run("""
                        const broken = [];
                        const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
                        for (let text; text = texts.nextNode();) {
                          for (const word of text.data.matchAll(/\\b[a-z]{2,20}\\b/gi)) {
                            const range = new Range();
                            range.setStart(text, word.index);
                            range.setEnd(text, word.index + word[0].length);
                            if (range.getClientRects().length > 1) broken.push(word[0]);
                          }
                        }
                        const table = document.querySelector('.table');
                        return table.scrollWidth > table.clientWidth ? 'too wide' : broken.join()""").asText(), page);
            }
        } finally {
            browser.setWidth(0);
        }
    }
}
