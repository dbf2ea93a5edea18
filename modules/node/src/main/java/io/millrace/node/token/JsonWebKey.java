package io.millrace.node.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.millrace.model.UserText;
import java.io.IOException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A public key of an identity provider (RFC 7517).
///
/// @param id         the `kid` of tokens that it signs; empty if it has none
/// @param thumbprint the hash of the key (RFC 7638): a provider may give a new key the id of an old key
/// @param algorithm  the only algorithm that it may be used for; empty for all that fit the key
record JsonWebKey(String id, String thumbprint, String algorithm, JWSVerifier verifier) {

    private static final Logger LOG = LoggerFactory.getLogger(JsonWebKey.class);

    private static final List<String> TYPES = List.of("RSA", "EC", "OKP");
    private static final int MIN_RSA_BITS = 2048;

    /// What a signature is checked with. A mistake in another member, such as `x5c`, must not lock all clients out.
    private static final List<String> MEMBERS = List.of("kty", "kid", "alg", "n", "e", "crv", "x", "y");

    /// Reads the keys for signatures in a JSON Web Key Set. Keys of other kinds are left out.
    ///
    /// @throws IOException when it is not a key set, or has no such key
    static List<JsonWebKey> parseSet(byte[] document) throws IOException {
        var keys = new ArrayList<JsonWebKey>();
        for (var item : items(UserText.decode(document))) {
            boolean isForSignatures = "sig".equals(item.getOrDefault("use", "sig"));
            if (!isForSignatures || !TYPES.contains(String.valueOf(item.get("kty")))) continue;
            try {
                keys.add(parse(item));
            } catch (ParseException | JOSEException | IllegalArgumentException e) {
                LOG.warn("key '{}' of the identity provider cannot be used: {}", item.get("kid"), e.getMessage());
            }
        }
        if (keys.isEmpty()) throw new IOException("there is no key for signatures");
        return List.copyOf(keys);
    }

    private static List<Map<String, Object>> items(String document) throws IOException {
        try {
            var set = JSONObjectUtils.parse(document);
            var items = set == null ? null : JSONObjectUtils.getJSONObjectArray(set, "keys");
            if (items == null) throw new IOException("there is no list \"keys\"");
            return Stream.of(items).filter(Objects::nonNull).toList();
        } catch (ParseException e) {
            throw new IOException("this is not a JSON Web Key Set: " + e.getMessage(), e);
        }
    }

    private static JsonWebKey parse(Map<String, Object> item) throws ParseException, JOSEException {
        var members = new HashMap<>(item);
        members.entrySet()
                .removeIf(member -> !MEMBERS.contains(member.getKey()) || !(member.getValue() instanceof String));
        var key = JWK.parse(members);
        return new JsonWebKey(
                Objects.requireNonNullElse(key.getKeyID(), ""),
                key.computeThumbprint().toString(),
                Objects.toString(key.getAlgorithm(), ""),
                verifier(key));
    }

    private static JWSVerifier verifier(JWK key) throws JOSEException {
        return switch (key) {
            case RSAKey rsa
            when rsa.getModulus().decodeToBigInteger().bitLength() < MIN_RSA_BITS ->
                throw new JOSEException("it has fewer than %d bits".formatted(MIN_RSA_BITS));
            case RSAKey rsa -> new RSASSAVerifier(rsa);
            case ECKey ec -> new ECDSAVerifier(ec);
            case OctetKeyPair edwards -> new EdDsaVerifier(edwards);
            default -> throw new JOSEException("it is not a public key");
        };
    }

    /// Whether the key may be used with this algorithm. Keys decide that, not tokens.
    boolean fits(JWSAlgorithm wanted) {
        var supported = verifier.supportedJWSAlgorithms();
        if (!supported.contains(wanted)) return false;
        if (algorithm.isEmpty() || algorithm.equals(wanted.getName())) return true;
        // EdDSA and the name of the curve are two names of one algorithm
        return verifier instanceof EdDsaVerifier && supported.contains(JWSAlgorithm.parse(algorithm));
    }

    boolean verifies(JWSAlgorithm used, byte[] content, Base64URL signature) {
        try {
            return verifier.verify(new JWSHeader(used), content, signature);
        } catch (JOSEException _) {
            return false; // the signature is malformed
        }
    }
}
