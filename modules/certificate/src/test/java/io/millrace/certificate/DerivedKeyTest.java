package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DerivedKeyTest {

    /// The keys that release 0.2 computes. The first and the third are the negative of the secret's number.
    @ParameterizedTest
    @CsvSource(textBlock = """
            millrace-token, e69683790e6cc2906a87c9776e61f4e590cc55a7121e753a553d6aace4896ef8, 6b8fb4103d343a4be5ab8b9ef68c3fe934711483726bc2f29d54a8767ea96bd2
            token 1, 6540a32c97038a61f17821737db9fad70a42f92ae8e242f01458e0d0f53f250d, 5a9875c519a65a6b5d155cb08833bf27e3e177024ba3176e509d041820f6b3a6
            token 2, 5a395b4b41c3cfdce88309dc05667e3aa04f64e4b450d363b4595dfe41f38753, 89023c07e82363b7ac59d2643f9bc4efcc7fb07c472a83667bd6ed995a7850b9
            token 3, 496d03a224883a99902d7ec106f129d83d0966fa4ce94562149863277c107540, f3fe078b351f2a7e7453ff3556a90f82912a0f86cff8ac33a76ab9b2d4f5b980
            """)
    void theKeysOfExistingClustersStayTheSame(String secret, String privateKey, String x) throws Exception {
        var derived = new DerivedKey(secret.getBytes(US_ASCII), "millrace certificate authority");
        var pair = derived.keyPair();
        assertEquals(new BigInteger(privateKey, 16), ((ECPrivateKey) pair.getPrivate()).getS());
        var point = ((ECPublicKey) pair.getPublic()).getW();
        assertEquals(new BigInteger(x, 16), point.getAffineX());
        assertFalse(point.getAffineY().testBit(0));
        assertTrue(derived.hasPublicKey(pair.getPublic()));
        assertFalse(new DerivedKey(secret.getBytes(US_ASCII), "another purpose").hasPublicKey(pair.getPublic()));
    }
}
