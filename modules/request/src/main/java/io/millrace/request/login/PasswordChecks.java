package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.ScramPasswords;
import io.millrace.request.login.LoggedInUser.StoredPassword;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/// Compares passwords with what the metadata has of them. That takes thousands of hashes, so it has threads of its
/// own, and correct passwords are remembered: clients that connect again need no further check.
///
/// Only an HMAC of a password is remembered, with a key that this process never stores. Any thread may use it.
public final class PasswordChecks {

    private static final String HMAC = "HmacSHA256";

    /// Above this, the oldest one is forgotten.
    private static final int MAX_REMEMBERED = 10_000;

    private final Executor executor;
    private final SecretKeySpec key;

    /// The HMACs of correct passwords. Guarded by itself: the event loops and the threads of `executor` share it.
    private final Map<StoredPassword, byte[]> correct = new LinkedHashMap<>();

    /// @param executor runs the checks, in a node a `SetupQueue`
    /// @param key      random bytes
    public PasswordChecks(Executor executor, byte[] key) {
        this.executor = executor;
        this.key = new SecretKeySpec(key, HMAC);
    }

    public Executor executor() {
        return executor;
    }

    /// Whether the password was found correct before. Takes microseconds.
    boolean isRemembered(StoredPassword stored, String password) {
        byte[] known;
        synchronized (correct) {
            known = correct.get(stored);
        }
        return known != null && MessageDigest.isEqual(known, hmac(password));
    }

    /// Whether the password is correct. Takes milliseconds, so it is called on a thread of [#executor].
    boolean isCorrect(StoredPassword stored, String password) {
        // the clients of one user log in together after a restart, and all but the first have waited for nothing
        if (isRemembered(stored, password)) return true;
        var credential = stored.credential();
        var base64 = Base64.getDecoder();
        try {
            var formatter =
                    new ScramFormatter(SaslMechanisms.scram(stored.user().mechanism()));
            var salted = formatter.hi(
                    ScramPasswords.key(password, formatter::hash),
                    base64.decode(credential.salt()),
                    credential.iterations());
            var storedKey = formatter.storedKey(formatter.clientKey(salted));
            if (!MessageDigest.isEqual(storedKey, base64.decode(credential.storedKey()))) return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a password cannot be checked", e);
        }
        remember(stored, hmac(password));
        return true;
    }

    private void remember(StoredPassword stored, byte[] hmac) {
        synchronized (correct) {
            correct.put(stored, hmac);
            if (correct.size() > MAX_REMEMBERED)
                correct.remove(correct.keySet().iterator().next());
        }
    }

    private byte[] hmac(String password) {
        try {
            var mac = Mac.getInstance(HMAC);
            mac.init(key);
            return mac.doFinal(password.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support " + HMAC, e);
        }
    }
}
