package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.ECFieldFp;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Computes a key pair on the curve P-256 from a secret: the same one from the same secret, on every node and with
/// every JDK.
///
/// The JDK has no method that computes the public key of a private key, which is a multiple of the generator of
/// the curve. But a key agreement with the generator as the peer's public key results in the x coordinate of
/// exactly that point. There are two points with this x coordinate, with opposite private keys. We take the one
/// with the even y coordinate, as BIP 340 does.
final class DerivedKey {

    private static final byte[] PROBE = "which of two keys is it".getBytes(US_ASCII);

    private final ECParameterSpec curve;
    private final KeyFactory keys;

    private DerivedKey() throws GeneralSecurityException {
        var parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec("secp256r1"));
        curve = parameters.getParameterSpec(ECParameterSpec.class);
        keys = KeyFactory.getInstance("EC");
    }

    /// @param secret  at least 32 bytes that nobody can guess
    /// @param purpose different purposes have different keys, from which nothing about the others or the secret
    ///                follows
    static KeyPair derive(byte[] secret, String purpose) throws GeneralSecurityException {
        return new DerivedKey().compute(secret, purpose);
    }

    private KeyPair compute(byte[] secret, String purpose) throws GeneralSecurityException {
        var order = curve.getOrder();
        // 512 bits, so that the remainder is distributed evenly (FIPS 186-5, appendix A.2.1)
        var mac = Mac.getInstance("HmacSHA512");
        mac.init(new SecretKeySpec(secret, "HmacSHA512"));
        var number = new BigInteger(1, mac.doFinal(purpose.getBytes(US_ASCII)))
                .mod(order.subtract(BigInteger.ONE))
                .add(BigInteger.ONE);
        var privateKey = privateKey(number);
        var publicKey = keys.generatePublic(new ECPublicKeySpec(pointWithEvenY(publicX(privateKey)), curve));
        return new KeyPair(
                publicKey, belongTogether(privateKey, publicKey) ? privateKey : privateKey(order.subtract(number)));
    }

    private PrivateKey privateKey(BigInteger number) throws GeneralSecurityException {
        return keys.generatePrivate(new ECPrivateKeySpec(number, curve));
    }

    private BigInteger publicX(PrivateKey privateKey) throws GeneralSecurityException {
        var agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(privateKey);
        agreement.doPhase(keys.generatePublic(new ECPublicKeySpec(curve.getGenerator(), curve)), true);
        return new BigInteger(1, agreement.generateSecret());
    }

    /// Solves the equation of the curve, y² = x³ + ax + b, in its field of prime size p. Because p mod 4 is 3, a
    /// square root is the power of (p + 1) / 4.
    private ECPoint pointWithEvenY(BigInteger x) {
        var equation = curve.getCurve();
        var p = ((ECFieldFp) equation.getField()).getP();
        var square = x.pow(3).add(equation.getA().multiply(x)).add(equation.getB());
        var y = square.modPow(p.add(BigInteger.ONE).shiftRight(2), p);
        return new ECPoint(x, y.testBit(0) ? p.subtract(y) : y);
    }

    private static boolean belongTogether(PrivateKey privateKey, PublicKey publicKey) throws GeneralSecurityException {
        var signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(privateKey);
        signature.update(PROBE);
        var signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(PROBE);
        return signature.verify(signed);
    }
}
