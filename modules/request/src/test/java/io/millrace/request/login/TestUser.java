package io.millrace.request.login;

import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/// A user with a password, or a delegation token with its secret, and the client's side of a login.
///
/// @param extensions what the client sends besides
public record TestUser(String name, String password, String mechanism, Map<String, String> extensions) {

    private static final int ITERATIONS = 4096;

    public TestUser(String name, String password, String mechanism) {
        this(name, password, mechanism, Map.of());
    }

    /// The record that creates the user.
    public ScramSet record() {
        try {
            var credential =
                    new ScramFormatter(SaslMechanisms.scram(mechanism)).generateCredential(password, ITERATIONS);
            var base64 = Base64.getEncoder();
            return new ScramSet(
                    new ScramUser(name, mechanism),
                    new ScramCredential(
                            base64.encodeToString(credential.salt()),
                            base64.encodeToString(credential.storedKey()),
                            base64.encodeToString(credential.serverKey()),
                            credential.iterations()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Kafka's own client.
    public ScramSaslClient client() {
        try {
            return new ScramSaslClient(SaslMechanisms.scram(mechanism), this::provide);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void provide(Callback... callbacks) {
        for (var callback : callbacks) {
            switch (callback) {
                case NameCallback asked -> asked.setName(name);
                case PasswordCallback asked -> asked.setPassword(password.toCharArray());
                case ScramExtensionsCallback asked -> asked.extensions(extensions);
                default -> throw new IllegalArgumentException(callback.toString());
            }
        }
    }
}
