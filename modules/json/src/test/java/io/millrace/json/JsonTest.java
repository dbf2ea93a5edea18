package io.millrace.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonTest {

    @Test
    void aDocumentIsWrittenAsItWasRead() {
        var document = "{\"b\":[1,2.5,true,null],\"a\":{\"text\":\"x\\ny\"}}";
        assertEquals(document, Json.toJson(Json.parse(document.getBytes(UTF_8))));
    }

    @Test
    void theLastMemberWithANameCounts() {
        assertEquals(Map.of("a", List.of(2L)), Json.parse("{\"a\":1,\"a\":[2]}".getBytes(UTF_8)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "[] | the body is no object", "{\"max\":11} | max is not a whole number from 0 to 10",
                "{\"max\":1} 2 | there is more after the object",
                        "{\"max\":1 | the body is not valid JSON: it ends too early"
            })
    void fieldsAreRefusedWithTheExceptionOfTheCaller(String body, String message) {
        var failure = assertThrows(
                IllegalStateException.class,
                () -> JsonFields.parse(body.getBytes(UTF_8), IllegalStateException::new, json -> {
                    long max = 0;
                    while (json.nextField() != null) max = json.number(10);
                    return max;
                }));
        assertEquals(message, failure.getMessage());
    }

    @ParameterizedTest
    @CsvSource({
        "2000, 2000",
        "2000.0, 2000",
        "3.6e6, 3600000",
        "0.0, 0",
        "1.5, -1",
        "1e19, -1",
        "1e999999999, -1",
        "1e99999999999, -1",
        "true, -1"
    })
    void aWholeNumberMayHaveAFractionOfZeroOrAnExponent(String value, long expected) {
        long read;
        try {
            read = JsonFields.parse(("{\"ms\":" + value + "}").getBytes(UTF_8), IllegalStateException::new, json -> {
                long ms = 0;
                while (json.nextField() != null) ms = json.number(Long.MAX_VALUE);
                return ms;
            });
        } catch (IllegalStateException _) {
            read = -1;
        }
        assertEquals(expected, read);
    }

    @Test
    void aLineBreakIsQuotedByItsNameOrByItsCode() {
        assertEquals("\"a\\n\\\"\"", JsonText.quote("a\n\""));
        assertEquals("\"a\\u000a\\\"\"", JsonText.quoteWithCodes("a\n\""));
    }
}
