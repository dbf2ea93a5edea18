package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.UUID;

/// Uses the pages of queues, in the browser of [ConsoleScenario].
record QueuePageSteps(Browser browser, BrokerProcess broker) {

    void aQueueIsCreatedAndItsDelayedMessagesAndDeadLettersAreHandled() {
        var queue = "console-queue-" + UUID.randomUUID();
        var api = HttpApi.of(broker);
        ConsoleScenario.open(broker, "#/queues");
        browser.clickText("Create a queue");
        browser.type("dialog input[name=name]", queue);
        browser.type("dialog input[name=retries]", "2");
        browser.clickText("Create");
        browser.awaitText(".content dl", "2 (3 deliveries in all)");

        var value = new ObjectMapper().valueToTree(ConsoleScenario.MARKUP).toString();
        api.expect(201, "POST", "topics/" + queue + "/messages", """
                {"key": %s, "value": %s}
                {"value": [%s], "headers": {"deliver-after": "1h"}}
                {"keyBase64": "/w==", "value": 3, "headers": {"deliver-after": "2h"}}""".formatted(value, value, value));
        var deadLetters = "topics/dlq." + queue;
        api.expect(200, "PATCH", deadLetters, "{\"config\": {\"errors.deadletterqueue.group.enable\": false}}");
        QueueCommandsScenario.work(api, queue, "reject");
        ConsoleScenario.open(broker, "#/groups/" + queue);
        browser.awaitText(".stall", "its dead letters cannot be written");
        ConsoleScenario.open(broker, "#/queues/" + queue + "/delayed");
        browser.awaitText(".stall", "Correct or delete the dead-letter topic");
        api.expect(200, "PATCH", deadLetters, "{\"config\": {\"errors.deadletterqueue.group.enable\": true}}");
        browser.awaitText("td[data-name=Value] .json-string", value);
        browser.clickText("Cancel by key");
        browser.clickText("Cancel them");
        browser.awaitText("body", "Cancelled 1 delayed message");
        browser.awaitText("[data-state=delayed] dd", "1");
        browser.clickText("Purge delayed messages");
        browser.clickText("Purge");
        browser.awaitText("[data-state=delayed] dd", "0");

        browser.clickText("Dead letters");
        browser.awaitText("td[data-name=State]", "waiting");
        browser.clickText("Read");
        browser.awaitText("dialog pre", ConsoleScenario.MARKUP);
        assertEquals(
                0,
                browser.run("return document.querySelectorAll('#injected, main img, dialog img').length")
                        .asInt());
        browser.clickText("Close");
        browser.clickText("Redrive");
        browser.awaitText(".preview", "1 message would be sent");
        assertEquals(
                "group",
                browser.run("return document.querySelector('select[name=to]').value")
                        .asText());
        browser.clickText("Send");
        browser.awaitText("td[data-name=State]", "redriven");
        QueueCommandsScenario.work(api, queue, "accept");
        browser.clickText("Purge dead letters");
        browser.awaitText(".preview", "1 dead letter would be deleted");
        browser.clickText("Purge");
        browser.awaitText(".empty", "No dead letters");
        ConsoleScenario.open(broker, "#/queues");
        browser.awaitText("tbody", queue);
    }

    void aQueueIsPurgedAndDeleted() {
        var queue = "console-queue-" + UUID.randomUUID();
        var api = HttpApi.of(broker);
        api.expect(201, "POST", "queues", "{\"name\": \"%s\", \"num_partitions\": 1}".formatted(queue));
        api.expect(201, "POST", "topics/" + queue + "/messages", "{\"value\": 1} {\"value\": 2}");
        ConsoleScenario.open(broker, "#/queues/" + queue);
        browser.awaitText("[data-state=ready] dd", "2");

        browser.clickText("Pause the queue");
        browser.clickText("Pause");
        browser.awaitText(".summary .badge", "paused");
        ConsoleScenario.open(broker, "#/queues");
        browser.awaitText("td:has(a[href$='%s']) .badge".formatted(queue), "paused");
        ConsoleScenario.open(broker, "#/queues/" + queue);
        browser.clickText("Resume the queue");
        browser.clickText("Resume");
        browser.awaitText(".toolbar", "Pause the queue");

        browser.clickText("Purge the queue");
        browser.clickText("Purge");
        browser.awaitText("[data-state=ready] dd", "0");
        browser.clickText("Delete the queue");
        browser.awaitText("dialog p", "This deletes dlq." + queue);
        browser.type("dialog input[name=name]", queue);
        browser.clickText("Delete");

        browser.awaitText("h1", "Queues");
        api.expect(404, "GET", "queues/" + queue, "");
    }
}
