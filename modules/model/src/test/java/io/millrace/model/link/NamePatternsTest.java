package io.millrace.model.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.model.CpuTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamePatternsTest {

    @ParameterizedTest
    @CsvSource({
        "orders, orders, true",
        "orders, orders2, false",
        "orders*, orders, true",
        "*.eu, a.b.eu, true",
        "a?c, abc, true",
        "a?c, ac, false",
        "a.c, abc, false",
        "*a*b, aXbYb, true",
        "*a*b, aXbY, false"
    })
    void aStarIsAnyTextAndADotIsItself(String pattern, String name, boolean matches) {
        assertEquals(matches, NamePatterns.of(pattern).matches(name));
        assertEquals(!matches, new NamePatterns(List.of("*"), List.of(pattern)).matches(name));
    }

    @Test
    void manyStarsTakeNoExponentialTime() throws Exception {
        var patterns = NamePatterns.of("*a".repeat(100) + "b");
        CpuTime.assertAtMost(Duration.ofSeconds(5), () -> assertFalse(patterns.matches("a".repeat(249))));
    }
}
