package io.millrace.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonScanTest {

    @Test
    void bytesAreJsonIfTheirTextIsWhateverEncodingTheyResemble() {
        for (var text : List.of("{\"a\":\"\u20ac\"}", "[1,]", "12", "[\0]\0]", "[\0]\0", "{\0\0\0}"))
            assertEquals(JsonText.isJson(text), JsonText.isJson(ByteBuffer.wrap(text.getBytes(UTF_8))), text);
    }
}
