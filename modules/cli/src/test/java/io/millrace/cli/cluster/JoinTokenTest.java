package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JoinTokenTest {

    private static final String TOKEN = "millrace-q6urq6urq6urq6urq6urq6urq6urq6urq6urq6urq6vZissI";

    @Test
    void bothFormsOfASecretGiveTheSameToken() {
        assertEquals(Optional.of(TOKEN), JoinToken.parse("ab".repeat(32)));
        assertEquals(Optional.of(TOKEN), JoinToken.parse(TOKEN));
    }

    @Test
    void aDamagedTokenIsRefused() {
        for (var text : List.of("", "ab".repeat(31), TOKEN + "A", TOKEN.replace('q', 'p')))
            assertEquals(Optional.empty(), JoinToken.parse(text), text);
    }
}
