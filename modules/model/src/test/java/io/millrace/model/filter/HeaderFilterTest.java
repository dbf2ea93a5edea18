package io.millrace.model.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Seeds;
import io.millrace.model.filter.HeaderFilter.Result;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What filters mean, and what is said about invalid ones.
class HeaderFilterTest {

    private static HeaderFilter filter(String text) {
        return assertInstanceOf(
                        Result.Valid.class,
                        HeaderFilter.parse(text),
                        () -> HeaderFilter.parse(text).toString())
                .filter();
    }

    /// @param headers name, value, name, value; a value may be null
    private static boolean matches(String text, @Nullable String... headers) {
        var filter = filter(text);
        var values = filter.newValues();
        for (int i = 0; i < headers.length; i += 2) {
            byte[] name = String.valueOf(headers[i]).getBytes(StandardCharsets.UTF_8);
            var value = headers[i + 1];
            byte[] bytes = value == null ? new byte[0] : value.getBytes(StandardCharsets.UTF_8);
            values.find(ByteBuffer.wrap(name), 0, name.length);
            values.setValue(ByteBuffer.wrap(bytes), 0, value == null ? -1 : bytes.length);
        }
        return filter.matches(values);
    }

    private static String problem(String text) {
        return assertInstanceOf(Result.Invalid.class, HeaderFilter.parse(text), text)
                .message();
    }

    @Test
    void aTextIsCompared() {
        assertTrue(matches("tag = 'payment'", "tag", "payment"));
        assertFalse(matches("tag = 'payment'", "tag", "payments"));
        assertFalse(matches("tag = 'payment'", "Tag", "payment"));
        assertFalse(matches("tag = 'payment'", "tag", null));
        assertFalse(matches("tag = 'payment'"));
        assertTrue(matches("tag = ''", "tag", ""));
        assertTrue(matches("tag = 'it''s größer'", "tag", "it's größer"));
        assertTrue(matches("\"a \"\"b\" = 'x'", "a \"b", "x"));
    }

    @Test
    void aMissingHeaderIsNeitherEqualNorDifferent() {
        assertTrue(matches("region != 'EU'", "region", "US"));
        assertFalse(matches("region != 'EU'", "region", "EU"));
        assertFalse(matches("region != 'EU'"));
        assertFalse(matches("region <> 'EU'", "region", null));
        assertFalse(matches("region NOT IN ('EU')"));
        assertTrue(matches("NOT region = 'EU'"));
    }

    @Test
    void listsPrefixesAndExistence() {
        assertTrue(matches("region IN ('EU', 'US')", "region", "US"));
        assertFalse(matches("region in ('EU', 'US')", "region", "UK"));
        assertTrue(matches("region NOT IN ('EU', 7)", "region", "UK"));
        assertFalse(matches("region NOT IN ('EU', 7)", "region", "7.0"));
        assertTrue(matches("id STARTS WITH 'eu-'", "id", "eu-1234567890123456789012345678901234567890"));
        assertFalse(matches("id STARTS WITH 'eu-'", "id", "eu"));
        assertTrue(matches("EXISTS id", "id", null));
        assertFalse(matches("EXISTS id", "other", "1"));
    }

    @Test
    void numbersAreComparedByValue() {
        assertTrue(matches("size = 5", "size", "5.00"));
        assertTrue(matches("size > -1.5", "size", "-1.49"));
        assertFalse(matches("size > -1.5", "size", "-1.5"));
        assertTrue(matches("size >= 10", "size", "10"));
        assertTrue(matches("size < 10", "size", "9"));
        assertTrue(matches("size <= 123456789012345678901234567890", "size", "123456789012345678901234567890"));
        assertFalse(matches("size < 123456789012345678901234567890", "size", "123456789012345678901234567891"));
        for (var text : new String[] {"", "-", ".", "5.", ".5", "1e3", "0x1", " 5", "5 ", "1.2.3", "abc"}) {
            assertFalse(matches("size < 1000 OR size >= 1000", "size", text), text);
            assertTrue(matches("size != 5", "size", text), text);
        }
    }

    @Test
    void andBindsStrongerThanOr() {
        assertTrue(matches("a = '1' OR a = '2' AND b = '1'", "a", "1"));
        assertFalse(matches("(a = '1' OR a = '2') AND b = '1'", "a", "1"));
        assertTrue(matches("not a = '1' and b = '1'", "b", "1"));
        assertFalse(matches("NOT (a = '1' OR b = '1')", "b", "1"));
    }

    @Test
    void theLastOfSeveralHeadersCounts() {
        assertTrue(matches("tag = 'b'", "tag", "a", "tag", "b"));
        assertFalse(matches("tag = 'a'", "tag", "a", "tag", "b"));
    }

    @Test
    void anErrorSaysWhere() {
        assertEquals("at character 1: expected the name of a header, found the end", problem(""));
        assertEquals("at character 7: a text is in single quotes: 'payment'", problem("tag = payment"));
        assertEquals("at character 7: a text is in single quotes: 'payment'", problem("tag = \"payment\""));
        assertEquals("at character 7: the quote is not closed", problem("tag = 'payment"));
        assertEquals(
                "at character 5: expected =, !=, <, <=, >, >=, IN, NOT IN, STARTS WITH or MATCHES, found 'a'",
                problem("tag 'a'"));
        assertEquals("at character 11: expected AND, OR or the end, found b", problem("tag = 'a' b = 'c'"));
        assertEquals("at character 12: expected AND, OR or ), found the end", problem("(tag = 'a' "));
        assertEquals("at character 16: expected , or ), found the end", problem("tag IN ('a','b'"));
        assertEquals("at character 5: unexpected 😀", problem("tag 😀"));
        assertEquals("at character 7: expected a number, found 'a'", problem("tag > 'a'"));
        assertEquals("at character 7: 1.2.3 is not a number", problem("tag = 1.2.3"));
        assertEquals(
                "at character 5: there is no LIKE; STARTS WITH 'abc' compares the beginning", problem("tag LIKE 'a%'"));
        assertEquals("at character 5: expected the name of a header, found AND", problem("NOT AND"));
    }

    @Test
    void sizeAndDepthAreLimited() {
        assertEquals("at character 34: more than 32 nested conditions", problem("(".repeat(1_000)));
        assertTrue(problem("NOT ".repeat(900)).endsWith("more than 32 nested conditions"));
        assertEquals("the filter has 4,001 characters, more than the limit of 4,000", problem("a".repeat(4_001)));
        var many = new StringBuilder("h0 = '1'");
        for (int i = 1; i < 17; i++) many.append(" OR h").append(i).append(" = '1'");
        assertTrue(problem(many.toString()).endsWith("more than 16 headers"));
        assertTrue(matches("(".repeat(32) + "a = '1'" + ")".repeat(32), "a", "1"));
    }

    @Test
    void anyTextIsParsedOrRefused() {
        long seed = Seeds.any();
        var random = new Random(seed);
        var words = new String[] {
            "a", "\"b c\"", "'x'", "5", "-1.5", "=", "!=", "<", ">=", "(", ")", ",", "AND", "OR", "NOT", "IN", "EXISTS",
            "STARTS", "WITH", "'", "\"", "\ud800", "*"
        };
        int valid = 0;
        for (int round = 0; round < 200_000; round++) {
            var text = new StringBuilder();
            for (int i = random.nextInt(8); i >= 0; i--)
                text.append(words[random.nextInt(words.length)]).append(random.nextBoolean() ? " " : "");
            switch (HeaderFilter.parse(text.toString())) {
                case Result.Valid(var filter) -> {
                    valid++;
                    filter.matches(filter.newValues());
                }
                case Result.Invalid(var message) ->
                    assertTrue(message.startsWith("at character "), () -> "seed %d: %s".formatted(seed, text));
            }
        }
        assertTrue(valid > 0, "seed " + seed);
    }

    @Test
    void wildcardsStandForWholeWords() {
        assertTrue(matches("key MATCHES 'eu.*.paid'", "key", "eu.köln.paid"));
        assertTrue(matches("key MATCHES 'eu.*.paid'", "key", "eu..paid"));
        assertFalse(matches("key MATCHES 'eu.*.paid'", "key", "eu.paid"));
        assertTrue(matches("key matches 'eu.#'", "key", "eu"));
        assertFalse(matches("key MATCHES 'eu.#'", "key", "europe"));
        assertTrue(matches("key MATCHES '#.a.b.#.c'", "key", "a.a.b.c.c"));
        assertFalse(matches("key MATCHES 'eu*'", "key", "europe"));
    }

    @Test
    void anEmptyValueHasNoWords() {
        assertTrue(matches("key MATCHES '#.#'", "key", ""));
        assertTrue(matches("key MATCHES ''", "key", ""));
        assertFalse(matches("key MATCHES '*'", "key", ""));
        assertTrue(matches("key MATCHES '*.*'", "key", "."));
    }

    @Test
    void onlyWhatCanBeARoutingKeyMatchesAPattern() {
        assertTrue(matches("key MATCHES '#'", "key", "a".repeat(255)));
        assertFalse(matches("key MATCHES '#'", "key", "a".repeat(256)));
        assertFalse(matches("key MATCHES '#'", "key", null));
        assertFalse(matches("key MATCHES '#'"));
    }

    @Test
    void manyWildcardsTakeNoExponentialTime() {
        assertFalse(matches("key MATCHES '" + "#.a.".repeat(60) + "b'", "key", "a.".repeat(127) + "a"));
    }

    @Test
    void aHeaderMayBeCalledMatches() {
        assertTrue(matches("matches = 'x'", "matches", "x"));
        assertFalse(filter("matches = 'x'").hasWordPattern());
        assertTrue(filter("NOT matches MATCHES 'x'").hasWordPattern());
    }

    @Test
    void unusualSpacesAreStoredAsPlainSpacesOutsideOfQuotes() {
        assertEquals(
                " a = 'it''s\u00A0$1' OR \"'\u00A0\" = 1",
                filter("\uFEFFa\u00A0=\u202F'it''s\u00A0$1'\u2007OR \"'\u00A0\"\u200B= 1")
                        .text());
    }
}
