package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.produce.IdempotencyKey;
import io.millrace.http.rest.route.Problem;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class IdempotencyKeyTest {

    private static final IdempotencyKey KEY = new IdempotencyKey(1L << 62);

    private static int sequence(String json) {
        try {
            return KEY.firstSequence(MessageParser.parse(json.getBytes(UTF_8)).messages());
        } catch (Problem e) {
            throw new AssertionError(json, e);
        }
    }

    /// Other messages must not count as a repetition.
    @Test
    void everyPartOfAMessageCounts() {
        var different = List.of(
                "{\"value\": \"ab\"}",
                "{\"value\": \"a\"}",
                "{\"value\": null}",
                "{\"value\": \"\"}",
                "{\"value\": \"b\", \"key\": \"a\"}",
                "{\"value\": \"\", \"key\": \"ab\"}",
                "{\"value\": \"ab\", \"headers\": {\"c\": \"d\"}}",
                "{\"value\": \"ab\", \"headers\": {\"cd\": \"\"}}",
                "{\"value\": \"ab\", \"timestamp\": 1}",
                "[{\"value\": \"a\"}, {\"value\": \"b\"}]",
                "[{\"value\": \"b\"}, {\"value\": \"a\"}]");
        var sequences = new TreeSet<Integer>();
        for (var json : different) sequences.add(sequence(json));
        assertEquals(different.size(), sequences.size());
    }

    @Test
    void theFormOfTheRequestDoesNotCount() {
        assertEquals(
                sequence("{\"value\": \"a\", \"key\": \"b\"}"), sequence("[{\"key\":\"b\",\"value\":\"\\u0061\"}]"));
    }
}
