package io.millrace.node.token;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A public key of an identity provider (RFC 7517).
///
/// @param id        the `kid` of tokens that it signs; empty if it has none
/// @param algorithm the only algorithm that it may be used for; empty for all that fit the key
record JsonWebKey(String id, String algorithm, PublicKey key) {

    private static final Logger LOG = LoggerFactory.getLogger(JsonWebKey.class);

    private static final Map<String, String> CURVES =
            Map.of("P-256", "secp256r1", "P-384", "secp384r1", "P-521", "secp521r1");

    /// Reads the keys for signatures in a JSON Web Key Set. Keys of other kinds are left out.
    ///
    /// @throws IllegalArgumentException when it is not a key set, or has no such key
    static List<JsonWebKey> parseSet(byte[] document) {
        var keys = new ArrayList<JsonWebKey>();
        for (var item : JsonMembers.parse(document).objects("keys")) {
            boolean isForSignatures = !item.has("use") || item.text("use").equals("sig");
            if (!isForSignatures || !List.of("RSA", "EC").contains(item.text("kty"))) continue;
            try {
                keys.add(new JsonWebKey(item.text("kid"), item.text("alg"), publicKey(item)));
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                LOG.warn("key '{}' of the identity provider cannot be used", item.text("kid"), e);
            }
        }
        if (keys.isEmpty()) throw new IllegalArgumentException("has no key for signatures");
        return List.copyOf(keys);
    }

    private static PublicKey publicKey(JsonMembers item) throws GeneralSecurityException {
        if (item.text("kty").equals("RSA"))
            return KeyFactory.getInstance("RSA")
                    .generatePublic(new RSAPublicKeySpec(number(item, "n"), number(item, "e")));
        var curve = CURVES.get(item.text("crv"));
        if (curve == null) throw new IllegalArgumentException("unknown curve " + item.text("crv"));
        var parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(curve));
        var point = new ECPoint(number(item, "x"), number(item, "y"));
        return KeyFactory.getInstance("EC")
                .generatePublic(new ECPublicKeySpec(point, parameters.getParameterSpec(ECParameterSpec.class)));
    }

    private static BigInteger number(JsonMembers item, String name) {
        return new BigInteger(1, Base64.getUrlDecoder().decode(item.text(name)));
    }
}
