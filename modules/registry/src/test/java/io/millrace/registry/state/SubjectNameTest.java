package io.millrace.registry.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectNameTest {

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "orders-value, ., orders-value, orders-value",
                ":.:orders, ., orders, orders",
                ":.test:orders, .test, orders, :.test:orders",
                ":.test:, .test, '', :.test:",
                ":.test, .test, '', :.test:",
                ":.:, ., '', ''",
                "a:b, ., a:b, a:b",
            })
    void aNameHasOneSpelling(String text, String context, String name, String normalized) {
        assertEquals(new SubjectName(context, name), SubjectName.parse(text));
        assertEquals(normalized, SubjectName.normalize(text));
    }

    @ParameterizedTest
    @CsvSource({
        "orders, :*:, true",
        ":.test:orders, :*:, true",
        ":.test:orders, :*:ord, true",
        "orders, '', true",
        ":.test:orders, '', false",
        ":.test:orders, :.test:, true",
        ":.test:orders, :.test:x, false",
        "orders, ord, true",
        "orders, orders-, false",
    })
    void aPrefixMayNameAContext(String subject, String prefix, boolean matches) {
        assertEquals(matches, SubjectName.hasPrefix(subject, prefix));
    }

    @Test
    void aReferenceIsInTheContextOfItsSchemaUnlessItNamesOne() {
        assertEquals(":.test:other", SubjectName.parse(":.test:orders").resolve("other"));
        assertEquals(":.shared:other", SubjectName.parse(":.test:orders").resolve(":.shared:other"));
        assertEquals("other", SubjectName.parse("orders").resolve("other"));
    }
}
