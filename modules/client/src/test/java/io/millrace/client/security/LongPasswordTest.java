package io.millrace.client.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.ScramPasswords;
import java.security.GeneralSecurityException;
import java.util.List;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LongPasswordTest {

    @ParameterizedTest
    @EnumSource(ScramMechanism.class)
    void aShortKeyGivesTheHashThatKafkaComputes(ScramMechanism mechanism) throws GeneralSecurityException {
        var formatter = new ScramFormatter(mechanism);
        byte[] salt = {1, 2, 3};
        for (int length : List.of(1, 64, 65, 128, 129, 10_000)) {
            var password = "p".repeat(length);
            var key = ScramPasswords.key(password, formatter::hash);

            assertTrue(key.length <= 128);
            assertArrayEquals(formatter.saltedPassword(password, salt, 3), formatter.hi(key, salt, 3));
        }
    }
}
