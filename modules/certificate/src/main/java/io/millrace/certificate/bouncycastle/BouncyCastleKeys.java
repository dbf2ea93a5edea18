package io.millrace.certificate.bouncycastle;

import io.millrace.certificate.KeyOperations;
import java.io.IOException;
import java.math.BigInteger;
import java.security.spec.ECPoint;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/// The operations on keys, done by Bouncy Castle.
public final class BouncyCastleKeys implements KeyOperations {

    private final ECDomainParameters curve = new ECDomainParameters(CustomNamedCurves.getByName("secp256r1"));

    @Override
    public ECPoint publicPoint(BigInteger privateKey) {
        var point = new FixedPointCombMultiplier()
                .multiply(curve.getG(), privateKey)
                .normalize();
        return new ECPoint(
                point.getAffineXCoord().toBigInteger(), point.getAffineYCoord().toBigInteger());
    }

    @Override
    public byte[] signRepeatably(BigInteger privateKey, byte[] content) {
        var signer =
                new DSADigestSigner(new ECDSASigner(new HMacDSAKCalculator(new SHA256Digest())), new SHA256Digest());
        signer.init(true, new ECPrivateKeyParameters(privateKey, curve));
        signer.update(content, 0, content.length);
        return signer.generateSignature();
    }

    @Override
    public byte[] toPkcs8(String pem, String password) throws IOException {
        return OpenSslKeys.toPkcs8(pem, password);
    }
}
