package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.read.StoredMessage;
import io.millrace.http.rest.route.Problem;
import io.millrace.json.JsonOutput;
import io.millrace.json.JsonText;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import io.millrace.model.Seeds;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageWriterTest {

    private static final byte[] NOT_TEXT = {(byte) 0xff, 0, 'a'};

    private static StoredMessage message(byte[] key, byte[] value, Header... headers) {
        return new StoredMessage(3, 77, 1_000, ByteBuffer.wrap(key), ByteBuffer.wrap(value), List.of(headers));
    }

    private static String write(StoredMessage message) {
        var out = new JsonOutput();
        MessageWriter.write("orders", message, out);
        return new String(out.toBytes(), UTF_8);
    }

    private static String valueOf(String value) {
        var json = write(message(new byte[0], value.getBytes(UTF_8)));
        return json.substring(json.indexOf("\"value\":") + 8, json.indexOf(",\"headers\""));
    }

    @Test
    void largeBytesAreWrittenLikeSmallBytes() {
        int count = StoredMessage.MAX_COPIED_BYTES;
        var text = "\"€\0".repeat(count);
        assertTrue(valueOf(text).equals(JsonText.quote(text)));
        var faces = "x😀".repeat(count);
        assertTrue(JsonValues.parse(valueOf(faces)).equals(new JsonString(faces)));
        var json = "[\"" + "abc".repeat(count) + "\",\n1.10]";
        assertTrue(valueOf(json).equals(json));
        assertTrue(valueOf(json + "]").equals(JsonText.quote(json + "]")));

        var binary = new byte[count + 1];
        binary[count] = (byte) 0xc3;
        assertEquals(
                writeEverywhere(NOT_TEXT).replace(JsonText.toBase64(NOT_TEXT), "..."),
                writeEverywhere(binary).replace(JsonText.toBase64(binary), "..."));
    }

    private static String writeEverywhere(byte[] bytes) {
        return write(message(bytes, bytes, new RecordHeader("a", bytes), new RecordHeader("a", bytes)));
    }

    @Test
    void aValueThatIsJsonStandsAsItIs() {
        var expected = "{\"topic\":\"orders\",\"partition\":3,\"offset\":77,\"timestamp\":1000,"
                + "\"time\":\"1970-01-01T00:00:01.000Z\",\"key\":\"7\","
                + "\"value\":{\"id\": 12345678901234567890,\"p\":1.10},\"headers\":{}}";
        var value = "{\"id\": 12345678901234567890,\"p\":1.10}";
        assertEquals(expected, write(message("7".getBytes(UTF_8), value.getBytes(UTF_8))));
        assertEquals("1.50", valueOf("1.50"));
        assertEquals("false", valueOf("false"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "null", " {}", "{} ", "007", "1.", "{} {}", "{\"a\":", "text", "\uFEFF{}", "\"a\"", "\uFFFD"
            })
    void otherTextIsAString(String value) {
        assertEquals(JsonText.quote(value), valueOf(value));
    }

    @Test
    void whatIsNotTextIsInBase64() {
        var json =
                write(message(NOT_TEXT, NOT_TEXT, new RecordHeader("h", NOT_TEXT), new RecordHeader("i", new byte[0])));
        assertTrue(json.contains("\"key\":\"/wBh\",\"key_encoding\":\"base64\""), json);
        assertTrue(json.contains("\"value\":\"/wBh\",\"encoding\":\"base64\""), json);
        assertTrue(json.endsWith("\"headers\":{\"h\":\"/wBh\",\"i\":\"\"},\"headers_encoding\":\"base64\"}"), json);
    }

    @Test
    void aMessageThatWasReadIsWrittenWithTheSameBytes() throws Problem {
        long seed = Seeds.any();
        var random = new Random(seed);
        var parts = new String[] {
            "{", "}", "\"a\"", ":", "1", "0", ".", " ", "[", "]", ",", "true", "\n", "\\", "é", "😀", "-"
        };
        for (int i = 0; i < 2_000; i++) {
            var text = new StringBuilder();
            for (int n = random.nextInt(6); n >= 0; n--) text.append(parts[random.nextInt(parts.length)]);
            var bytes = text.toString().getBytes(UTF_8);
            if (random.nextInt(4) == 0) bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            var read = message(bytes, bytes, new RecordHeader("h", bytes), new RecordHeader("h", NOT_TEXT));
            var written =
                    MessageParser.parse(write(read).getBytes(UTF_8)).messages().getFirst();
            var seedText = "seed " + seed;
            assertEquals(read.key(), written.key(), seedText);
            assertEquals(read.value(), written.value(), seedText);
            assertEquals(read.headers(), written.headers(), seedText);
            assertEquals(3, written.partition());
            assertEquals(1_000, written.timestamp());
        }
    }
}
