package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.request.login.LoggedInUser.Credential;
import io.millrace.request.login.LoggedInUser.ListenerPassword;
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
    private static final ScramCredential NO_CREDENTIAL = new ScramCredential("bm9ib2R5", "", "", 8_192);

    private static final StoredPassword NOBODY =
            new StoredPassword(new ScramUser("", "SCRAM-SHA-512"), NO_CREDENTIAL, NO_CREDENTIAL);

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
            return accept(name, new ListenerPassword(expected));
        var stored = storedPassword(name, accessControl.get());
        if (stored != null && checks.isRemembered(stored, password)) return accept(name, stored);
        var reason = stored == null && expected == null ? "there is no such user" : "wrong password";
        return new LoginStep.Compute(() -> {
            boolean isCorrect = checks.isCorrect(stored == null ? NOBODY : stored, password);
            return isCorrect && stored != null ? accept(name, stored) : refuse(name, reason);
        });
    }

    /// What the password of this user is compared with; null if the metadata has no such user.
    static @Nullable StoredPassword storedPassword(String name, AccessControlImage accessControl) {
        for (var mechanism : MECHANISMS) {
            var stored = StoredPassword.find(new ScramUser(name, mechanism), accessControl);
            if (stored != null) return stored;
        }
        return null;
    }

    private static LoginStep accept(String name, Credential password) {
        return new LoginStep.Accept(new LoggedInUser(name, password), "");
    }

    private static LoginStep refuse(String name, String reason) {
        return new LoginStep.Refuse(
                "the login of user '%s' has failed: %s".formatted(SaslLogin.excerpt(name), reason),
                "Authentication failed: Invalid username or password");
    }
}
