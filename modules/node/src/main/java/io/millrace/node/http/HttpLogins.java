package io.millrace.node.http;

import io.millrace.config.SaslSettings;
import io.millrace.request.login.SaslLogin;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// How clients log in to the HTTP port now. They have no SCRAM, so they send their password. It is encrypted, or
/// local, unless the settings allow more. Any thread may use it.
///
/// @param own         from the settings of the HTTP port
/// @param hasOwnUsers whether these settings have a login module of PLAIN, even an empty module
/// @param listeners   their users of PLAIN count unless the HTTP port has its own; for a name, the first counts
record HttpLogins(
        Supplier<SaslLogin.Settings> own,
        BooleanSupplier hasOwnUsers,
        List<? extends Supplier<SaslLogin.Settings>> listeners)
        implements Supplier<SaslLogin.Settings> {

    @Override
    public SaslLogin.Settings get() {
        var settings = own.get();
        var sessions = new LinkedHashMap<>(settings.sessions());
        sessions.remove(SaslSettings.GSSAPI);
        sessions.putIfAbsent(SaslSettings.PLAIN, Duration.ZERO);
        sessions.put(SaslLogin.DELEGATION_TOKEN, Duration.ZERO);
        var passwords = hasOwnUsers.getAsBoolean() ? settings.passwords() : passwordsOfListeners();
        return new SaslLogin.Settings(sessions, passwords, settings.tokens());
    }

    private Map<String, String> passwordsOfListeners() {
        var passwords = new LinkedHashMap<String, String>();
        for (var listener : listeners) {
            var logins = listener.get();
            if (logins.acceptsPasswords()) logins.passwords().forEach(passwords::putIfAbsent);
        }
        return passwords;
    }
}
