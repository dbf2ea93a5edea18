package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.CliRun;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Crosses every [LossyChange] with every interface: without consent nothing changes, and the refusal has the count.
@Tag("full")
@Tag("commands")
@MillraceOnly("the commands, routes and pages are Millrace's")
@Weight(2)
@Slow
class ConsentScenario {

    /// These need a second cluster, a stopped node, logins or an object store, so their own scenarios refuse them.
    private static final Set<String> TESTED_ELSEWHERE =
            Set.of("acl enable", "link", "rabbitmq", "storage", "topic recover-partition");

    private static BrokerProcess broker;
    private static HttpApi api;
    private static Browser browser;

    @TempDir
    private static Path files;

    @BeforeAll
    static void start() {
        broker = BrokerProcess.start(Map.of("auto.create.topics.enable", "true"));
        api = HttpApi.of(broker);
        browser = Browser.open();
    }

    @AfterAll
    static void stop() {
        browser.close();
        broker.close();
    }

    @TestFactory
    Stream<DynamicTest> nothingIsLostWithoutConsent() {
        var tests = new ArrayList<DynamicTest>();
        for (var change : LossyChange.ALL) {
            for (var line : change.commandLines()) {
                tests.add(test(change, "script: " + line, trial -> trial.inScript(line)));
                tests.add(test(change, "terminal: " + line, trial -> trial.onTerminal(line)));
            }
            for (var line : change.commands())
                tests.add(test(
                        change,
                        "--yes: " + line,
                        trial -> trial.run(line + " --yes").exits(0)));
            var request = change.request();
            if (request != null) tests.add(test(change, "REST", trial -> trial.overRest(request)));
            var dialog = change.dialog();
            if (dialog != null) tests.add(test(change, "console", trial -> trial.inConsole(dialog)));
        }
        return tests.stream();
    }

    private static DynamicTest test(LossyChange change, String how, Consumer<Trial> consenting) {
        return dynamicTest(change.name() + ", " + how, () -> {
            var trial = new Trial(change);
            consenting.accept(trial);
            Await.until(
                    "the change", Duration.ofSeconds(60), () -> !trial.state().equals(trial.before));
        });
    }

    @Test
    void everyCommandWithAllowLossIsInTheTable() throws Exception {
        var declared = new DeclaredInterface().commands();
        var tested = LossyChange.ALL.stream().flatMap(change -> change.commandLines().stream());
        var covered = Stream.concat(tested, TESTED_ELSEWHERE.stream()).toList();
        var missing = new TreeSet<String>();
        for (var subject : declared.subjects()) {
            var name = subject.replaceFirst(".*millrace ", "") + " ";
            if (declared.of(subject).contains("--allow-loss")
                    && covered.stream().noneMatch(line -> line.startsWith(name) || name.startsWith(line + " ")))
                missing.add(name);
        }
        assertEquals(Set.of(), missing);
    }

    @Test
    void aChangeWithoutALossNeverAsks() {
        var trial = new Trial(named("delete a topic"));
        for (var line : List.of(
                "config set retention.ms=1d retention.bytes=5KiB --topic @",
                "config set log.retention.ms=6d --broker default",
                "topic alter @ --partitions 2",
                "queue create @.q",
                "queue purge @.q",
                "queue delete @.q",
                "topic create @.empty",
                "config set retention.ms=1s --topic @.empty",
                "topic delete @.empty")) trial.run(line).exits(0);
        trial.send(200, "PATCH topics/@ {'config': {'retention.ms': '2h'}}");
        trial.send(200, "POST partitions/recover {'all': true}");
        assertEquals(10, TestTopics.readAll(broker, trial.topic).size());
    }

    @Test
    void aPersonIsAskedAgainIfTheLossHasGrownByFar() {
        var trial = new Trial(named("delete a topic"));
        var answers = new ByteArrayInputStream("y\n".getBytes(UTF_8)) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                if (available() > 0) trial.write(11);
                return super.read(buffer, offset, length);
            }
        };

        var said = trial.type("topic delete @", answers).exits(2).err();

        assertTrue(said.matches("(?s).*10 of 10.*y/N.*has grown.*21 of 21.*y/N.*"), said);
        assertEquals(trial.before, trial.state());
    }

    @Test
    void theConsentOfADryRunCoversOnlyWhatItHasShown() {
        var trial = new Trial(named("delete a topic"));
        var request = "DELETE topics/@?allow_loss="
                + trial.send(200, "DELETE topics/@?dry_run=true").at("/consent").asText();
        trial.write(11);

        var refusal = trial.send(409, request);

        assertEquals(21, refusal.at("/costs/0/count").asInt());
        trial.send(400, "DELETE topics/@?allow_loss=yes");
        trial.write(1);
        trial.send(200, "DELETE topics/@?allow_loss=" + refusal.at("/consent").asText());
    }

    @Test
    void theConsoleAsksAgainIfAnEmptyTopicHasGotMessages() {
        var trial = new Trial(named("delete a topic"));
        trial.run("topic delete-records @ --before latest --allow-loss").exits(0);
        trial.open(new LossyChange.Dialog("/topics/@/settings", "Delete the topic", Map.of("name", "@")));
        browser.awaitText(".preview", "No messages are lost");
        trial.write(500);

        browser.click("dialog [type=submit]");

        browser.awaitText("dialog + dialog", "500 of 500 records");
        assertEquals(trial.before, trial.state());
        browser.clickText("Delete anyway");
        Await.until("the deletion", () -> !trial.state().equals(trial.before));
    }

    @Test
    void aNewQueueDoesNotReorderTheKeysOfOtherReaders() {
        var trial = new Trial(named("create a queue whose jobs have expired"));
        assertEquals(1, TestTopics.readAll(broker, trial.topic + ".q").size());

        var said = trial.run("queue create @.q --partitions 4").exits(0).err();

        assertTrue(said.contains("add partitions with: millrace topic alter"), said);
        assertEquals(1, trial.send(200, "GET topics/@.q").at("/num_partitions").asInt());
    }

    @Test
    void theConsoleAsksBeforeANewQueueLetsJobsExpire() {
        var trial = new Trial(named("create a queue whose jobs have expired"));
        trial.open(new LossyChange.Dialog("/queues", "Create a queue", Map.of("name", "@.q", "ttl", "60000")));

        browser.click("dialog [type=submit]");

        browser.awaitText("dialog + dialog", "will expire");
        assertEquals(trial.before, trial.state());
        browser.clickText("Create anyway");
        Await.until("the queue", () -> !trial.state().equals(trial.before));
    }

    @Test
    void countingRecordsMakesNobodyAReaderOfThem() {
        var trial = new Trial(named("create a queue whose jobs have expired"));
        assertTrue(trial.run("topic delete @.q --dry-run").exits(0).err().contains(": 1 of 1 record "));

        trial.run("queue create @.q").exits(0);

        var consumers = trial.send(200, "GET topics/@.q").at("/config/retention.consumers");
        assertEquals(trial.topic + ".q", consumers.asText(), "the queue has the topic to itself");
    }

    private static LossyChange named(String name) {
        return LossyChange.ALL.stream()
                .filter(change -> change.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// One attempt at a change, on objects of its own.
    private static final class Trial {

        final String topic = TestTopics.uniqueName("consent");
        final LossyChange change;
        final String loss;
        final String before;

        Trial(LossyChange change) {
            this.change = change;
            this.loss = change.loss().replace("@", topic);
            send(201, "POST topics {'name': '@', 'config': {'retention.ms': -1}}");
            write(10);
            send(200, "POST consumer-groups/@.g/offsets {'topic': '@', 'partitions': [{'partition': 0, 'offset': 2}]}");
            for (var step : change.setUp())
                if (step.startsWith("POST ")) assertEquals(2, send(step).status() / 100, step);
                else if (step.equals(LossyChange.FIRST_USE)) writeFirst();
                else if (step.equals(LossyChange.DEAD_LETTERS)) Await.until(step, () -> storedDeadLetters() == 2);
                else run(step).exits(0);
            this.before = state();
        }

        /// The count of the queue also has those that are not in the dead-letter topic yet.
        private int storedDeadLetters() {
            var topic = send("GET topics/dlq.@.q").json();
            return topic.at("/partitions/0/latest_offset").asInt(0);
        }

        void write(int records) {
            send(201, "POST topics/@/messages " + "{'value': 1} ".repeat(records));
        }

        private void writeFirst() {
            try (var producer = broker.producer(Map.of())) {
                var _ = producer.send(new ProducerRecord<>(topic + ".q", 0, 1_000L, "key", "an old job"));
            }
        }

        String state() {
            var probe = change.probe().split(" ", 2);
            return send("GET " + probe[0]).json().at(probe[1]).toString();
        }

        void assertRefused(String said) {
            assertTrue(said.contains(loss), () -> "'%s' is not in:%n%s".formatted(loss, said));
            assertEquals(before, state());
        }

        void inScript(String line) {
            var refusal = run(line + " --json").exits(2);
            assertEquals("", refusal.out());
            assertTrue(refusal.err().contains("add --allow-loss"), refusal.err());
            assertRefused(refusal.err());
            run(line + " --allow-loss").exits(0);
        }

        void onTerminal(String line) {
            var declined =
                    type(line, new ByteArrayInputStream("n\n".getBytes(UTF_8))).exits(2);
            assertTrue(declined.err().contains("[y/N]"), declined.err());
            assertRefused(declined.err());
            type(line, new ByteArrayInputStream("y\n".getBytes(UTF_8))).exits(0);
        }

        /// A `DELETE` and a reset are their own consent, unless they withhold it.
        void overRest(String request) {
            boolean isOwnConsent = request.startsWith("DELETE") || request.contains("/reset");
            var refusal = send(409, isOwnConsent ? withConsent(request, "false") : request);
            assertTrue(refusal.at("/next").asText().contains("allow_loss=true"), refusal::toString);
            assertRefused(refusal.at("/detail").asText());
            assertEquals(
                    2,
                    send(isOwnConsent ? request : withConsent(request, "true")).status() / 100);
        }

        private static String withConsent(String request, String value) {
            return request.replaceFirst("^\\w+ \\S+", "$0?allow_loss=" + value);
        }

        /// The button of a deletion accepts the preview. Any other change asks in a second dialog.
        void inConsole(LossyChange.Dialog dialog) {
            open(dialog);
            browser.awaitText(".preview", loss);
            boolean isDeletion = browser.run("return !!document.querySelector('dialog [type=submit].dangerous')")
                    .asBoolean();
            browser.click("dialog [type=submit]");
            if (isDeletion) return;
            browser.awaitText("dialog + dialog", "Accept this loss?");
            assertRefused(browser.text("dialog + dialog"));
            browser.click("dialog + dialog [type=submit]");
        }

        void open(LossyChange.Dialog dialog) {
            browser.open(URI.create("about:blank"));
            browser.open(broker.httpUri("/#" + dialog.page().replace("@", topic)));
            // some buttons are hidden, or do nothing, until the page has its figures
            Await.until("the dialog", () -> browser.run("""
                    [...document.querySelectorAll('main button')]
                      .find(each => each.checkVisibility() && (each.ariaLabel ?? each.innerText) === arguments[0])?.click();
                    return !!document.querySelector('dialog')""", dialog.button()).asBoolean());
            dialog.values().forEach((name, value) -> browser.run("""
                    const field = document.querySelector(`dialog [name=${arguments[0]}]`);
                    field.value = arguments[1];
                    field.dispatchEvent(new Event('input', {bubbles: true}))""", name, value.replace("@", topic)));
        }

        CliRun run(String line) {
            return CliRun.at(broker.bootstrap(), new byte[0], words(line));
        }

        CliRun type(String line, InputStream answers) {
            return CliRun.onTerminal(broker.bootstrap(), answers, words(line));
        }

        /// What stands in braces becomes the file of `apply`.
        private String[] words(String template) {
            var line = template.replace("@", topic);
            if (!line.contains("{")) return line.split(" ", -1);
            var yaml = line.substring(line.indexOf('{'), line.lastIndexOf('}') + 1);
            try {
                var file = Files.writeString(files.resolve(topic + ".yaml"), yaml);
                return line.replace(yaml, "-f " + file).split(" ", -1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        JsonNode send(int status, String request) {
            var response = send(request);
            assertEquals(status, response.status(), () -> request + ": " + response.json());
            return response.json();
        }

        HttpApi.Response send(String request) {
            var parts = (request + " ").replace("@", topic).replace('\'', '"').split(" ", 3);
            return api.send(parts[0], parts[1], parts[2].strip());
        }
    }
}
