package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// How [ConsoleScenario] writes messages with arbitrary bytes again. Repeat a run with `-Dconsole.seed`.
record WriteAgainSteps(Browser browser, BrokerProcess broker) {

    /// What a form would change, or what could be taken for something else.
    private static final List<String> TEXTS = List.of(
            "",
            "\0\0\0\n",
            "\b\r\u0012\u0003tea",
            "a\r\nb\r\n",
            "a\rb\nc",
            "\nfirst",
            " padded ",
            "\ufeffmark \ufffd",
            "{\"id\": 12345678901234567890, \"total\": 9.90}",
            "(header 1, no value)",
            "long ".repeat(25_000));

    /// JavaScript sorts the names that are numbers, and a JSON object groups those that are repeated.
    private static final List<String> NAMES = List.of("a", "a", "a", "2", "1", "", " x: y\n", "__proto__");

    /// The field of the form that is edited, by turns; none for the first.
    private static final List<String> EDITED = List.of("", "key", "value", "headers");

    void uneditedPartsKeepTheirBytes() {
        long seed = Long.getLong("console.seed", System.nanoTime());
        var topic = TestTopics.create(broker, "console-again", 1);
        int count = write(topic, new Random(seed));
        ConsoleScenario.open(broker, "#/topics/" + topic + "?order=oldest");
        browser.awaitText(".status", count + " messages");
        for (int i = 0; i < count; i++) writeAgain(i, EDITED.get(i % EDITED.size()), count + i);

        var records = TestTopics.readAll(broker, topic);
        for (int i = 0; i < count; i++) {
            var expected = parts(records.get(i));
            switch (EDITED.get(i % EDITED.size())) {
                case "key" -> expected.set(0, hex("new: text".getBytes(UTF_8)));
                case "value" -> expected.set(1, hex("new: text".getBytes(UTF_8)));
                case "headers" -> expected.add("new=" + hex("text".getBytes(UTF_8)));
                default -> {}
            }
            assertEquals(expected, parts(records.get(count + i)), "message %d of seed %d".formatted(i, seed));
        }
    }

    /// Each kind of bytes is a key once, and a value once.
    private int write(String topic, Random random) {
        var keys = samples(random);
        var values = samples(random);
        var settings = Map.<String, Object>of("bootstrap.servers", broker.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < keys.size(); i++) {
                var record = new ProducerRecord<>(topic, keys.get(i), values.get(i));
                for (var value : samples(random).subList(0, random.nextInt(7)))
                    record.headers().add(NAMES.get(random.nextInt(NAMES.size())), value);
                var _ = producer.send(record);
            }
        }
        return keys.size();
    }

    private static List<byte @Nullable []> samples(Random random) {
        var samples = new ArrayList<byte @Nullable []>();
        for (var text : TEXTS) samples.add(text.getBytes(UTF_8));
        for (int i = 0; i < 2; i++) {
            var bytes = new byte[1 + random.nextInt(40)];
            random.nextBytes(bytes);
            samples.add(bytes);
            samples.add(null);
        }
        Collections.shuffle(samples, random);
        return samples;
    }

    /// Scripts click, because the notes of earlier messages may cover a button.
    private void writeAgain(int row, String edited, int newOffset) {
        browser.run("""
                const row = document.querySelectorAll('.messages > li')[arguments[0]];
                row.firstChild.click();
                row.querySelector('.toolbar').lastChild.click();
                row.firstChild.click();""", row);
        browser.awaitText("dialog[open]", "keeps its bytes");
        browser.run("""
                const form = document.querySelector('dialog[open] form');
                const field = form.elements[arguments[0]];
                if (field) {
                  field.value = (field.name === 'headers' ? field.value + '\\n' : '') + 'new: text';
                  field.dispatchEvent(new Event('input'));
                }
                form.requestSubmit();""", edited);
        browser.awaitText("#notes", "offset " + newOffset);
    }

    private static List<String> parts(ConsumerRecord<byte[], byte[]> record) {
        var parts = new ArrayList<>(List.of(hex(record.key()), hex(record.value())));
        for (var header : record.headers()) parts.add(header.key() + "=" + hex(header.value()));
        return parts;
    }

    private static String hex(byte @Nullable [] bytes) {
        return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
    }
}
