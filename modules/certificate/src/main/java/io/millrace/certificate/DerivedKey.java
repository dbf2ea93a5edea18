package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// A key pair on the curve P-256 that follows from a secret: the same one on every node and in every release.
///
/// The secret gives a number. It and its negative are two private keys, whose public keys differ only in the sign of
/// the y coordinate. The pair is the one whose y coordinate is even.
final class DerivedKey {

    static final String CURVE = "secp256r1";

    private final ECParameterSpec curve;
    private final BigInteger number;

    /// @param secret  at least 32 bytes that nobody can guess
    /// @param purpose different purposes have different keys, from which nothing about the others or the secret
    ///                follows
    DerivedKey(byte[] secret, String purpose) throws GeneralSecurityException {
        var parameters = AlgorithmParameters.getInstance("EC");
        parameters.init(new ECGenParameterSpec(CURVE));
        curve = parameters.getParameterSpec(ECParameterSpec.class);
        // 512 bits, so that the remainder is distributed evenly (FIPS 186-5, appendix A.2.1)
        var mac = Mac.getInstance("HmacSHA512");
        mac.init(new SecretKeySpec(secret, "HmacSHA512"));
        number = new BigInteger(1, mac.doFinal(purpose.getBytes(US_ASCII)))
                .mod(curve.getOrder().subtract(BigInteger.ONE))
                .add(BigInteger.ONE);
    }

    /// Computes the pair. This loads Bouncy Castle.
    KeyPair keyPair() throws GeneralSecurityException {
        var operations = BouncyCastleLoader.operations();
        var even = operations.publicPoint(number).getAffineY().testBit(0) ? negative() : number;
        var publicKey = new ECPublicKeySpec(operations.publicPoint(even), curve);
        return new KeyPair(KeyFactory.getInstance("EC").generatePublic(publicKey), privateKey(even));
    }

    /// Whether this public key follows from the secret. It needs only the JDK.
    boolean hasPublicKey(PublicKey key) throws GeneralSecurityException {
        return KeyMatch.matches(privateKey(number), key) || KeyMatch.matches(privateKey(negative()), key);
    }

    private BigInteger negative() {
        return curve.getOrder().subtract(number);
    }

    private PrivateKey privateKey(BigInteger value) throws GeneralSecurityException {
        return KeyFactory.getInstance("EC").generatePrivate(new ECPrivateKeySpec(value, curve));
    }
}
