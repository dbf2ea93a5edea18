package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.image.TokenIds;
import io.millrace.rpc.KeyRing;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.jspecify.annotations.Nullable;

/// The secrets with which programs log in with delegation tokens. They are derived from the ids of the tokens, with
/// a key that all nodes have, so they are stored nowhere.
///
/// Kafka calls such a secret the HMAC of the token. Here it is the id, followed by an HMAC of the id: so a token is
/// found by its secret without a search. Any thread may use this class.
public final class DelegationTokenSecrets {

    /// There are no delegation tokens.
    public static final DelegationTokenSecrets NONE = new DelegationTokenSecrets(null, UnaryOperator.identity());

    private static final String ALGORITHM = "HmacSHA384";
    private static final int ID_BYTES = 2 * Long.BYTES;

    /// As many bytes as in Kafka, together with the id.
    private static final int HMAC_BYTES = 48;

    /// Above this, the oldest credential is forgotten.
    private static final int MAX_CREDENTIALS = 10_000;

    /// @param mechanism SCRAM-SHA-256 or SCRAM-SHA-512
    private record CredentialKey(String password, String mechanism) {}

    /// The key for the token with an id.
    private final @Nullable Function<Uuid, byte[]> keys;

    private final UnaryOperator<Uuid> newIds;

    /// What logins are checked with. Guarded by itself: the event loops and the threads for passwords share it.
    private final Map<CredentialKey, ScramCredential> credentials = new LinkedHashMap<>();

    private DelegationTokenSecrets(@Nullable Function<Uuid, byte[]> keys, UnaryOperator<Uuid> newIds) {
        this.keys = keys;
        this.newIds = newIds;
    }

    /// @param key a secret of all nodes, not empty
    public static DelegationTokenSecrets of(byte[] key) {
        return new DelegationTokenSecrets(_ -> key, UnaryOperator.identity());
    }

    /// Secrets that follow from the cluster key. New tokens use the newest key, and their ids say so: they stay
    /// valid when that key replaces the key in use.
    public static DelegationTokenSecrets of(KeyRing ring) {
        return new DelegationTokenSecrets(
                id -> {
                    var all = ring.all();
                    var key = TokenIds.isMarked(id, all.getLast().id()) ? all.getLast() : all.getFirst();
                    return ("delegation tokens of " + key.token()).getBytes(UTF_8);
                },
                random -> TokenIds.mark(random, ring.newest().id()));
    }

    /// The id for a new token.
    public Uuid newId(Uuid random) {
        return newIds.apply(random);
    }

    /// Whether there are delegation tokens.
    public boolean isEnabled() {
        return keys != null;
    }

    /// The secret of the token with this id.
    public byte[] secretOf(Uuid token) {
        if (keys == null) throw new IllegalStateException("there are no delegation tokens");
        var id = handleOf(token);
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(keys.apply(token), ALGORITHM));
            return ByteBuffer.allocate(ID_BYTES + HMAC_BYTES)
                    .put(id)
                    .put(mac.doFinal(id))
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support " + ALGORITHM, e);
        }
    }

    /// The public part of a secret. It names a token in a revocation, but nobody can log in with it.
    public static byte[] handleOf(Uuid token) {
        return ByteBuffer.allocate(ID_BYTES)
                .putLong(token.getMostSignificantBits())
                .putLong(token.getLeastSignificantBits())
                .array();
    }

    /// The token that has this secret, or this [handle][#handleOf].
    public Optional<Uuid> findToRevoke(byte[] secret) {
        return secret.length == ID_BYTES ? claimedId(secret) : find(secret);
    }

    /// The id with which a secret or a handle begins. It is not verified, and is no secret itself.
    public static Optional<Uuid> claimedId(byte[] secret) {
        var bytes = ByteBuffer.wrap(secret);
        return secret.length < ID_BYTES ? Optional.empty() : Optional.of(new Uuid(bytes.getLong(), bytes.getLong()));
    }

    /// The token that has this secret. It may be deleted by now.
    public Optional<Uuid> find(byte[] secret) {
        if (secret.length != ID_BYTES + HMAC_BYTES) return Optional.empty();
        return claimedId(secret).filter(id -> MessageDigest.isEqual(secretOf(id), secret));
    }

    /// Whether [#credential] takes microseconds.
    boolean hasCredential(Uuid token, String mechanism) {
        synchronized (credentials) {
            return credentials.containsKey(new CredentialKey(passwordOf(token), mechanism));
        }
    }

    /// What a login with a token is checked with. The first call for a token takes milliseconds, so it must not be
    /// on an event loop.
    ///
    /// @param mechanism SCRAM-SHA-256 or SCRAM-SHA-512
    ScramCredential credential(Uuid token, String mechanism) {
        var credentialKey = new CredentialKey(passwordOf(token), mechanism);
        synchronized (credentials) {
            var known = credentials.get(credentialKey);
            if (known != null) return known;
        }
        var credential = computeCredential(credentialKey.password(), mechanism);
        synchronized (credentials) {
            credentials.put(credentialKey, credential);
            if (credentials.size() > MAX_CREDENTIALS)
                credentials.remove(credentials.keySet().iterator().next());
        }
        return credential;
    }

    private String passwordOf(Uuid token) {
        return Base64.getEncoder().encodeToString(secretOf(token));
    }

    private static ScramCredential computeCredential(String password, String mechanism) {
        try {
            var scram = SaslMechanisms.scram(mechanism);
            return new ScramFormatter(scram).generateCredential(password, scram.minIterations());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java has no algorithm for " + mechanism, e);
        }
    }
}
