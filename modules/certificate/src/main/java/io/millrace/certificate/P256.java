package io.millrace.certificate;

import java.math.BigInteger;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECPoint;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/// What the JDK cannot do on the curve P-256, done by Bouncy Castle. The first call loads that library, which a node
/// avoids when it restarts.
final class P256 {

    static final String NAME = "secp256r1";

    private static final ECDomainParameters CURVE = new ECDomainParameters(CustomNamedCurves.getByName(NAME));

    private P256() {}

    /// The public key of a private key.
    static ECPoint publicPoint(BigInteger privateKey) {
        var point = new FixedPointCombMultiplier()
                .multiply(CURVE.getG(), privateKey)
                .normalize();
        return new ECPoint(
                point.getAffineXCoord().toBigInteger(), point.getAffineYCoord().toBigInteger());
    }

    /// A signature of ECDSA with SHA-256 that is the same each time (RFC 6979), in DER.
    static byte[] signRepeatably(ECPrivateKey key, byte[] content) {
        var signer =
                new DSADigestSigner(new ECDSASigner(new HMacDSAKCalculator(new SHA256Digest())), new SHA256Digest());
        signer.init(true, new ECPrivateKeyParameters(key.getS(), CURVE));
        signer.update(content, 0, content.length);
        return signer.generateSignature();
    }
}
