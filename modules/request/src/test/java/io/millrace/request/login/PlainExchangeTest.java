package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.metadata.image.ClusterImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainExchangeTest {

    private static final ClusterImage IMAGE = ClusterImage.EMPTY.after(
            List.of(
                    new TestUser("ada", "secret", "SCRAM-SHA-512").record(),
                    new TestUser("bob", "hunter2", "SCRAM-SHA-256").record()),
            1);

    private static LoginStep respond(String message) {
        var exchange = new PlainExchange(
                Map.of("alice", "alice-secret"), IMAGE::accessControl, new PasswordChecks(Runnable::run, new byte[32]));
        var step = exchange.respond(message.replace('|', '\0').getBytes(UTF_8));
        return step instanceof LoginStep.Compute(var work) ? work.get() : step;
    }

    @ParameterizedTest
    @CsvSource({"|ada|secret,ada", "ada|ada|secret,ada", "|bob|hunter2,bob", "|alice|alice-secret,alice"})
    void usersOfTheSettingsAndOfTheMetadataLogIn(String message, String user) {
        var step = assertInstanceOf(LoginStep.Accept.class, respond(message));
        assertEquals(user, step.user().name());
    }

    @ParameterizedTest
    @CsvSource({
        "|ada|guess,wrong password",
        "|alice|guess,wrong password",
        "|eve|guess,there is no such user",
        "bob|ada|secret,it would act as another user",
        "||secret,the name or the password is missing",
        "|ada|,the name or the password is missing",
        "ada,'a message of PLAIN has three parts, this one 1'"
    })
    void onlyTheLogSaysWhyALoginHasFailed(String message, String reason) {
        var step = assertInstanceOf(LoginStep.Refuse.class, respond(message));
        assertEquals(reason, step.reason().replaceAll("^the login of user '.*' has failed: ", ""));
        assertEquals("Authentication failed: Invalid username or password", step.message());
    }
}
