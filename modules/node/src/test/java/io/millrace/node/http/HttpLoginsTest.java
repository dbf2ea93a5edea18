package io.millrace.node.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.request.login.SaslLogin;
import io.millrace.request.login.TokenVerifier;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class HttpLoginsTest {

    private static Supplier<SaslLogin.Settings> logins(String mechanism, Map<String, String> passwords) {
        return () -> new SaslLogin.Settings(Map.of(mechanism, Duration.ZERO), passwords, TokenVerifier.NONE);
    }

    @Test
    void theUsersOfListenersWithPlainMayLogIn() {
        var listeners = List.of(
                logins("PLAIN", Map.of("ada", "first")),
                logins("PLAIN", Map.of("ada", "second", "bob", "secret")),
                logins("SCRAM-SHA-512", Map.of("former", "secret")));
        assertEquals(
                Map.of("ada", "first", "bob", "secret"),
                new HttpLogins(logins("SCRAM-SHA-512", Map.of()), () -> false, listeners)
                        .get()
                        .passwords());
    }

    @Test
    void usersOfTheHttpPortReplaceTheUsersOfListeners() {
        for (var own : List.of(Map.of("web", "secret"), Map.<String, String>of()))
            assertEquals(
                    own,
                    new HttpLogins(logins("PLAIN", own), () -> true, List.of(logins("PLAIN", Map.of("ada", "secret"))))
                            .get()
                            .passwords());
    }

    @Test
    void usersOfScramNeedAListenerWithScram() {
        Map.of("SCRAM-SHA-256", 1, "OAUTHBEARER", 0).forEach((mechanism, users) -> {
            Supplier<SaslLogin.Settings> listener = () -> new SaslLogin.Settings(
                    Map.of(mechanism, Duration.ZERO), Map.of("ada", "secret"), TokenVerifier.NONE, null, true);
            var http = new HttpLogins(logins("PLAIN", Map.of()), () -> false, List.of(listener));
            assertEquals(users, http.get().passwords().size(), mechanism);
        });
    }
}
