package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.read.StoredMessage;
import io.millrace.json.FieldFilter;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageFilterTest {

    private static final StoredMessage MESSAGE = new StoredMessage(
            0,
            7,
            1_000,
            ByteBuffer.wrap("Order-1".getBytes(UTF_8)),
            ByteBuffer.wrap("{\"customer\":\"Łukasz\"}".getBytes(UTF_8)),
            List.of(new RecordHeader("region", "EU".getBytes(UTF_8)), new RecordHeader("retry", null)));

    @ParameterizedTest
    @CsvSource({
        "'','','','',true",
        "łUKASZ,'','','',true",
        "order,'','','',true",
        "eu,'','','',true",
        "regio,'','','',true",
        "absent,'','','',false",
        "'',ORDER-1,'','',true",
        "'',customer,'','',false",
        "'','',Region,'',true",
        "'','',retry,'',true",
        "'','',reg,'',false",
        "'','',region,e,true",
        "'','',retry,e,false",
        "'','','',EU,true",
        "customer,order,region,eu,true",
        "customer,other,region,eu,false"
    })
    void textsAreFoundAnywhere(String text, String key, String header, String headerValue, boolean isFound) {
        var filter = new MessageFilter(text, key, header, headerValue, Long.MIN_VALUE, Long.MAX_VALUE, null);
        assertEquals(isFound, filter.matches(MESSAGE, "", ""));
    }

    @ParameterizedTest
    @CsvSource({"needle,true", "needles,false"})
    void aTextIsFoundAcrossThePiecesOfALargeValue(String text, boolean isFound) {
        var filter = new MessageFilter(text, "", "", "", Long.MIN_VALUE, Long.MAX_VALUE, null);
        assertEquals(isFound, filter.matches(MESSAGE, "", "x".repeat(MessageFilter.PIECE_CHARS - 5) + "NEEDLE"));
    }

    @ParameterizedTest
    @CsvSource({"1000,1001,true", "1001,2000,false", "0,1000,false"})
    void theEndIsExclusive(long sinceMs, long endMs, boolean isFound) {
        assertEquals(isFound, new MessageFilter("", "", "", "", sinceMs, endMs, null).matches(MESSAGE, "", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "a.city=oslo,true",
        "a.city=Os,false",
        "city=Oslo,false",
        "lines.n=9.9,true",
        "lines.n=x,false",
        "x.y=null,true",
        "a=,false"
    })
    void aFieldIsFoundByItsPath(String field, boolean isFound) {
        var filter = new MessageFilter(
                "", "", "", "", 0, 2_000, FieldFilter.parse(field).orElseThrow());
        assertEquals(isFound, filter.matches(MESSAGE, "", """
    {"a": {"city": "Oslo"}, "lines": [{"n": 1}, {"n": 9.90}], "x.y": null}"""));
    }

    @Test
    void aDeletionHasNoText() {
        var deletion = new StoredMessage(0, 8, 1_000, null, null, List.of());
        assertEquals(false, new MessageFilter("null", "", "", "", 0, 2_000, null).matches(deletion, "", ""));
        assertEquals(true, new MessageFilter("", "", "", "", 0, 2_000, null).matches(deletion, "", ""));
    }
}
