package io.millrace.model;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ArgumentEncodingTest {

    @Test
    void argumentsWithLostLettersAreNamed() {
        assertEquals(Optional.empty(), ArgumentEncoding.explain(List.of("produce", "names", "Zoe"), US_ASCII));
        assertEquals(Optional.empty(), ArgumentEncoding.explain(List.of("Zo\u00eb", "\uFFFD"), UTF_8));
        assertEquals(
                Optional.of(
                        "'Zo??' has letters that do not exist in the encoding of the locale, US-ASCII; choose a UTF-8"
                                + " locale, for example LC_ALL=C.UTF-8 (locale -a lists them)"),
                ArgumentEncoding.explain(List.of("names", "Zo\uFFFD\uFFFD"), US_ASCII));
    }
}
