package io.millrace.node.sso;

import com.nimbusds.jose.CompressionAlgorithm;
import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.DirectDecrypter;
import com.nimbusds.jose.crypto.DirectEncrypter;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.millrace.model.Clock;
import io.millrace.rpc.KeyRing;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Encrypts claims that a browser keeps for the cluster, and can neither read nor change. Any thread may use it.
final class ClaimsCipher {

    /// Compressed, because proxies limit the size of headers, and users may have many groups.
    private static final JWEHeader HEADER = new JWEHeader.Builder(JWEAlgorithm.DIR, EncryptionMethod.A256GCM)
            .compressionAlgorithm(CompressionAlgorithm.DEF)
            .build();

    private static final String PREFIX = HEADER.toBase64URL() + "..";

    private final KeyRing keys;
    private final String purpose;
    private final Clock clock;

    /// @param purpose different for each kind of claims
    ClaimsCipher(KeyRing keys, String purpose, Clock clock) {
        this.keys = keys;
        this.purpose = purpose;
        this.clock = clock;
    }

    /// Names the key, which changes with the token of the cluster.
    String keyId() {
        return keys.current().id().toString();
    }

    /// Whether a text looks like a result of [#encrypt].
    static boolean isEncrypted(String text) {
        return text.startsWith(PREFIX);
    }

    /// Claims that have not expired.
    ///
    /// @param remaining for how long they are still valid; positive
    record Claims(Map<String, Object> values, Duration remaining) {

        /// Empty if there is no such claim.
        String text(String name) {
            return values.get(name) instanceof String text ? text : "";
        }

        List<String> texts(String name) {
            return values.get(name) instanceof List<?> list
                    ? list.stream().map(String::valueOf).toList()
                    : List.of();
        }
    }

    String encrypt(Map<String, Object> claims, Duration lifetime) {
        var all = new TreeMap<>(claims);
        all.put("expiry_ms", clock.wallMs() + lifetime.toMillis());
        var object = new JWEObject(HEADER, new Payload(all));
        try {
            object.encrypt(new DirectEncrypter(keys.current().derive(purpose)));
        } catch (JOSEException e) {
            throw new IllegalStateException("this JDK does not support AES-GCM", e);
        }
        return object.serialize();
    }

    /// Empty if the claims have expired, or were not encrypted with this key.
    Optional<Claims> decrypt(String text) {
        if (!isEncrypted(text)) return Optional.empty();
        try {
            var object = JWEObject.parse(text);
            object.decrypt(new DirectDecrypter(keys.current().derive(purpose)));
            var values = object.getPayload().toJSONObject();
            var remaining = Duration.ofMillis(JSONObjectUtils.getLong(values, "expiry_ms") - clock.wallMs());
            return remaining.isPositive() ? Optional.of(new Claims(values, remaining)) : Optional.empty();
        } catch (ParseException | JOSEException _) {
            return Optional.empty(); // forged, damaged, or of another cluster
        }
    }
}
