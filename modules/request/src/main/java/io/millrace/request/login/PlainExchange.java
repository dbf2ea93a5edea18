package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.request.login.LoggedInUser.StoredPassword;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// PLAIN (RFC 4616): the client sends its name and password. They belong to a user of the listener's settings, or
/// to one in the metadata, who may log in with SCRAM as well.
final class PlainExchange implements SaslExchange {

    /// The order in which a user's passwords are looked for. Both are the same, unless somebody sets them apart.
    private static final List<String> MECHANISMS = List.of("SCRAM-SHA-512", "SCRAM-SHA-256");

    /// What the password of an unknown user is compared with, so that the response takes as long as for others.
    private static final StoredPassword NOBODY =
            new StoredPassword(new ScramUser("", "SCRAM-SHA-512"), new ScramCredential("bm9ib2R5", "", "", 8_192));

    private final Map<String, String> passwords;
    private final Supplier<AccessControlImage> accessControl;

    private final PasswordChecks checks;

    /// @param passwords those of the users in the listener's settings, by name
    PlainExchange(Map<String, String> passwords, Supplier<AccessControlImage> accessControl, PasswordChecks checks) {
        this.passwords = passwords;
        this.accessControl = accessControl;
        this.checks = checks;
    }

    /// The message has the name to act as, which is optional, the user's name, and the password, with zeros
    /// between them.
    @Override
    public LoginStep respond(byte[] message) {
        var parts = new String(message, UTF_8).split("\0", -1);
        if (parts.length != 3) return refuse("", "a message of PLAIN has three parts, this one " + parts.length);
        var name = parts[1];
        var password = parts[2];
        if (name.isEmpty() || password.isEmpty()) return refuse(name, "the name or the password is missing");
        if (!parts[0].isEmpty() && !parts[0].equals(name)) return refuse(name, "it would act as another user");

        var expected = passwords.get(name);
        if (expected != null && MessageDigest.isEqual(expected.getBytes(UTF_8), password.getBytes(UTF_8)))
            return accept(name, null);
        var stored = storedPassword(name);
        if (stored != null && checks.isRemembered(stored, password)) return accept(name, stored);
        var reason = stored == null && expected == null ? "there is no such user" : "wrong password";
        return new LoginStep.Compute(() -> {
            boolean isCorrect = checks.isCorrect(stored == null ? NOBODY : stored, password);
            return isCorrect && stored != null ? accept(name, stored) : refuse(name, reason);
        });
    }

    private @Nullable StoredPassword storedPassword(String name) {
        for (var mechanism : MECHANISMS) {
            var user = new ScramUser(name, mechanism);
            var credential = accessControl.get().scramCredentials().get(user);
            if (credential != null) return new StoredPassword(user, credential);
        }
        return null;
    }

    private static LoginStep accept(String name, @Nullable StoredPassword password) {
        return new LoginStep.Accept(new LoggedInUser(name, password), "");
    }

    private static LoginStep refuse(String name, String reason) {
        return new LoginStep.Refuse(
                "the login of user '%s' has failed: %s".formatted(SaslLogin.excerpt(name), reason),
                "Authentication failed: Invalid username or password");
    }
}
