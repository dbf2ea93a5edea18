package io.millrace.request.login;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoggedInUserTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # limit of the server, lifetime of the token, session
            PT0S,  PT1M,                PT1M
            PT1H,  PT1M,                PT1M
            PT30S, PT1M,                PT30S
            PT0S,  PT2562047788015H,    PT0S
            PT1H,  PT2562047788015H,    PT1H
            """)
    void aSessionEndsWithTheTokenOrAtTheLimitOfTheServer(Duration max, Duration token, Duration session) {
        assertEquals(session, new LoggedInUser("ada", null, token, Set.of()).session(max));
    }

    @ParameterizedTest
    @CsvSource({"PT0S", "PT1H"})
    void passwordsDoNotExpire(Duration max) {
        assertEquals(max, new LoggedInUser("ada", null).session(max));
    }
}
