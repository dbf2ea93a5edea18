package io.millrace.node.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.impl.BaseJWSProvider;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64URL;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;

/// Checks signatures of EdDSA (RFC 8037) with the JDK. The verifier of Nimbus needs a further library, Google Tink,
/// and does not know Ed448.
final class EdDsaVerifier extends BaseJWSProvider implements JWSVerifier {

    /// What precedes the bytes of a key in the encoding that the JDK reads (RFC 8410), by curve.
    private static final Map<String, String> PREFIXES =
            Map.of("Ed25519", "302a300506032b6570032100", "Ed448", "3043300506032b6571033a00");

    private final PublicKey key;

    /// @throws JOSEException if it is not a key for signatures
    EdDsaVerifier(OctetKeyPair published) throws JOSEException {
        super(Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.parse(published.getCurve().getName())));
        var prefix = PREFIXES.get(published.getCurve().getName());
        if (prefix == null) throw new JOSEException("its curve is " + published.getCurve());
        var start = HexFormat.of().parseHex(prefix);
        var point = published.getDecodedX();
        var encoded =
                ByteBuffer.allocate(start.length + point.length).put(start).put(point);
        try {
            key = KeyFactory.getInstance("EdDSA").generatePublic(new X509EncodedKeySpec(encoded.array()));
        } catch (GeneralSecurityException e) {
            throw new JOSEException("it is not a key of " + published.getCurve(), e);
        }
    }

    @Override
    public boolean verify(JWSHeader header, byte[] content, Base64URL signature) throws JOSEException {
        try {
            var verification = Signature.getInstance("EdDSA");
            verification.initVerify(key);
            verification.update(content);
            return verification.verify(signature.decode());
        } catch (GeneralSecurityException e) {
            throw new JOSEException("the signature is malformed", e);
        }
    }
}
