package io.millrace.node.token;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.model.Clock;
import io.millrace.node.listener.ListenerLogins;
import io.millrace.request.login.TokenVerifier;
import io.millrace.request.login.TokenVerifier.Result;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JwtVerifierTest {

    private static final long NOW_SECONDS = 1_800_000_000;

    private static final Clock CLOCK = new Clock() {
        @Override
        public long monotonicNs() {
            return 0;
        }

        @Override
        public long wallMs() {
            return NOW_SECONDS * 1000;
        }
    };

    private static final String CLAIMS = """
            {"iss":"https://id.example.org","aud":["payments","orders"],"sub":"billing","exp":1800000060}""";

    @TempDir
    private static Path dir;

    private static KeyPair rsa;
    private static KeyPair ec;
    private static KeyPair ed25519;
    private static KeyPair ed448;
    private static JwtVerifier.Rules rules;
    private static JwtVerifier verifier;

    @BeforeAll
    static void publishKeys() throws Exception {
        var rsaGenerator = KeyPairGenerator.getInstance("RSA");
        rsaGenerator.initialize(2048);
        rsa = rsaGenerator.generateKeyPair();
        var ecGenerator = KeyPairGenerator.getInstance("EC");
        ecGenerator.initialize(new ECGenParameterSpec("secp256r1"));
        ec = ecGenerator.generateKeyPair();
        ed25519 = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        ed448 = KeyPairGenerator.getInstance("Ed448").generateKeyPair();
        var rsaKey = (RSAPublicKey) rsa.getPublic();
        var ecPoint = ((ECPublicKey) ec.getPublic()).getW();
        var file = Files.writeString(dir.resolve("keys.json"), """
                {"keys":[
                  {"kty":"oct","kid":"shared","k":"c2VjcmV0"},
                  {"kty":"RSA","kid":"rsa","alg":"RS256","use":"sig","n":"%s","e":"%s"},
                  {"kty":"EC","kid":"ec","crv":"P-256","x":"%s","y":"%s"},
                  {"kty":"RSA","kid":"any","n":"%1$s","e":"%2$s"},
                  {"kty":"OKP","kid":"ed25519","alg":"EdDSA","crv":"Ed25519","x":"%s"},
                  {"kty":"OKP","kid":"ed448","crv":"Ed448","x":"%s"}]}
                """.formatted(
                        encode(rsaKey.getModulus()),
                        encode(rsaKey.getPublicExponent()),
                        encode(ecPoint.getAffineX()),
                        encode(ecPoint.getAffineY()),
                        encode(ed25519, 32),
                        encode(ed448, 57)));
        var keys = new PublishedKeys(file.toUri().toString(), Duration.ofHours(1));
        keys.refresh(new SavedKeys(dir.resolve("saved")));
        rules = new JwtVerifier.Rules(
                "https://id.example.org",
                new Audience.Expected(List.of("orders", "invoices")),
                new UserClaims("sub", "groups"),
                Duration.ofSeconds(30));
        verifier = new JwtVerifier(rules, keys, CLOCK);
    }

    private static String encode(BigInteger number) {
        byte[] bytes = number.toByteArray();
        return encode(bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    /// A public key of EdDSA is the end of its encoding.
    private static String encode(KeyPair pair, int length) {
        var encoded = pair.getPublic().getEncoded();
        return encode(Arrays.copyOfRange(encoded, encoded.length - length, encoded.length));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String token(String header, String claims) throws GeneralSecurityException {
        var content = encode(header.getBytes(UTF_8)) + "." + encode(claims.getBytes(UTF_8));
        boolean isRsa = header.contains("RS");
        var signature = Signature.getInstance(isRsa ? "SHA256withRSA" : "SHA256withECDSAinP1363Format");
        signature.initSign((isRsa ? rsa : ec).getPrivate());
        signature.update(content.getBytes(UTF_8));
        return content + "." + encode(signature.sign());
    }

    private static String reason(String token) {
        return verifier.verify(token) instanceof Result.Invalid(var reason) ? reason : "accepted";
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '\'',
            value = {"'{\"alg\":\"RS256\",\"kid\":\"rsa\"}'", "'{\"alg\":\"ES256\"}'"})
    void aTokenOfTheIssuerNamesItsUser(String header) throws Exception {
        assertValid(new Result.Valid("billing", Duration.ofSeconds(60 + 30)), verifier, token(header, CLAIMS));
    }

    private static void assertValid(Result.Valid expected, TokenVerifier tokens, String token) {
        var valid = assertInstanceOf(Result.Valid.class, tokens.verify(token));
        var key = Objects.requireNonNull(valid.signingKey());
        assertEquals(expected.signedBy(key), valid);
        assertTrue(tokens.hasKey(key));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"alg":"none"}                     | its algorithm is 'none'
            {"alg":"HS256","kid":"shared"}     | its algorithm is 'HS256'
            {}                                 | its algorithm is ''
            {"alg":"RS512","kid":"rsa"}        | the identity provider has no key 'rsa' for RS512
            {"alg":"RS256","kid":"ec"}         | the identity provider has no key 'ec' for RS256
            {"alg":"ES256","kid":"old"}        | the identity provider has no key 'old' for ES256
            {"alg":"ES256","crit":["b64"]}     | it has extensions that must be understood
            """)
    void onlyTheAlgorithmsOfThePublishedKeysAreAccepted(String header, String reason) throws Exception {
        assertEquals(reason, reason(token(header, CLAIMS)));
    }

    @ParameterizedTest
    @CsvSource({"PS256, any", "PS384, any", "PS512, any", "EdDSA, ed25519", "Ed25519, ed25519", "EdDSA, ed448"})
    void tokensMayBeSignedWithPssAndEdDsa(String algorithm, String id) throws Exception {
        boolean isRsa = id.equals("any");
        var signature = Signature.getInstance(isRsa ? "RSASSA-PSS" : "EdDSA");
        if (isRsa) {
            int bits = Integer.parseInt(algorithm.substring(2));
            var hash = "SHA-" + bits;
            signature.setParameter(new PSSParameterSpec(hash, "MGF1", new MGF1ParameterSpec(hash), bits / 8, 1));
        }
        signature.initSign((isRsa ? rsa : id.equals("ed448") ? ed448 : ed25519).getPrivate());
        var header = encode(
                "{\"alg\":\"%s\",\"kid\":\"%s\"}".formatted(algorithm, id).getBytes(UTF_8));
        var content = header + "." + encode(CLAIMS.getBytes(UTF_8));
        signature.update(content.getBytes(UTF_8));
        var signed = "." + encode(signature.sign());
        assertEquals("accepted", reason(content + signed));
        var otherClaims = encode(CLAIMS.replace("billing", "admin").getBytes(UTF_8));
        assertEquals("its signature is wrong", reason(header + "." + otherClaims + signed));
    }

    @Test
    void claimsThatAreNotCheckedMayHaveAnyType() throws Exception {
        var claims = CLAIMS.replace("{", "{\"jti\":7,\"iat\":\"now\",");
        assertEquals("accepted", reason(token("{\"alg\":\"ES256\",\"x5c\":1}", claims)));
    }

    /// Another program may take the other one of the two.
    @Test
    void aTokenWithAMemberTwiceIsRefused() throws Exception {
        var reason = reason(token("{\"alg\":\"ES256\"}", CLAIMS.replace("}", ",\"sub\":\"admin\"}")));
        assertTrue(reason.startsWith("a part of it is malformed"), reason);
    }

    /// The keys may be new, or the identity provider cannot be reached.
    @Test
    void aTokenIsNotRefusedBeforeTheKeysAreRead() throws Exception {
        var unread = new PublishedKeys(dir.resolve("keys.json").toUri().toString(), Duration.ofHours(1));
        var result = new JwtVerifier(rules, unread, CLOCK).verify(token("{\"alg\":\"ES256\",\"kid\":\"ec\"}", CLAIMS));
        assertEquals(new Result.Unknown("the identity provider has no key 'ec' for ES256"), result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id.example.org | evil.example.org | its issuer is 'https://evil.example.org'
            ,"orders"      | ,"other"         | its audience is [payments, other]
            1800000060     | 1799999970       | it has expired
            ,"exp"         | ,"expires"       | it does not expire
            {              | {"nbf":1800000031, | it is not valid yet
            "billing"      | null             | it has no claim 'sub'
            "billing"      | " "              | it has no claim 'sub'
            """)
    void theClaimsAreChecked(String text, String replacement, String reason) throws Exception {
        assertEquals(reason, reason(token("{\"alg\":\"ES256\"}", CLAIMS.replace(text, replacement))));
    }

    @Test
    void changedAndMalformedTokensAreRefused() throws Exception {
        var token = token("{\"alg\":\"RS256\"}", CLAIMS);
        var parts = token.split("\\.", -1);
        var otherClaims = encode(CLAIMS.replace("billing", "admin").getBytes(UTF_8));
        assertEquals("its signature is wrong", reason(parts[0] + "." + otherClaims + "." + parts[2]));
        assertEquals("its signature is wrong", reason(parts[0] + "." + parts[1] + "."));
        for (var malformed : List.of("", "a.b", "a.b.c.d", "#.#.#", "e30.e30", "W10.e30.e30", "bnVsbA.e30.e30"))
            assertEquals(true, !reason(malformed).equals("accepted"), malformed);
    }

    @Test
    void aSettingNamesTheClaimWithTheUser() throws Exception {
        var values = ConfigValues.of(Map.of(
                "sasl.enabled.mechanisms", "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url",
                        dir.resolve("keys.json").toUri().toString(),
                "sasl.oauthbearer.expected.issuer", "https://id.example.org",
                "sasl.oauthbearer.expected.audience", "orders",
                "sasl.oauthbearer.sub.claim.name", "client_id"));
        var logins = ListenerLogins.read(values, "CLIENT", CLOCK);
        Objects.requireNonNull(logins.keys()).refresh(new SavedKeys(dir.resolve("saved by the listener")));
        var token = token("{\"alg\":\"ES256\"}", CLAIMS.replace("{", "{\"client_id\":\"shop\","));
        assertValid(
                new Result.Valid("shop", Duration.ofSeconds(90)),
                logins.settings().tokens(),
                token);
    }
}
