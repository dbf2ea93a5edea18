package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PlainJsonTextTest {

    /// Those before and after the limits of each rule.
    private static final String[] CHARACTERS = {"\"", "\\", "\u001f", " ", "!", "#", "[", "]", "~", "\u007f", "ä", "\0"
    };

    private static int endByRule(byte[] json, int start) {
        for (int i = start; i < json.length; i++) {
            if (json[i] == '"') return i;
            if (json[i] < ' ' || json[i] == '\\') return -1;
        }
        return -1;
    }

    private static boolean isAsciiByRule(byte[] json, int start, int end) {
        for (int i = start; i < end; i++) if (json[i] < 0) return false;
        return true;
    }

    /// Several bytes are compared at once.
    @Test
    void everyPositionCounts() {
        long seed = Seeds.any();
        var random = new Random(seed);
        for (int i = 0; i < 100_000; i++) {
            var text = new StringBuilder("x".repeat(random.nextInt(30)));
            for (int n = random.nextInt(4); n > 0; n--)
                text.insert(random.nextInt(text.length() + 1), CHARACTERS[random.nextInt(CHARACTERS.length)]);
            var json = text.toString().getBytes(UTF_8);
            int start = random.nextInt(json.length + 1);
            int end = start + random.nextInt(json.length - start + 1);
            assertEquals(endByRule(json, start), PlainJsonText.endOf(json, start), () -> "seed " + seed + ": " + text);
            assertEquals(
                    isAsciiByRule(json, start, end),
                    PlainJsonText.isAscii(json, start, end),
                    () -> "seed " + seed + ": " + text);
        }
    }
}
