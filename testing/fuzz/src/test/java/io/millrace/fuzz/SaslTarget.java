package io.millrace.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.request.login.DelegationTokenSecrets;
import io.millrace.request.login.PasswordChecks;
import io.millrace.request.login.SaslLogin;
import io.millrace.wire.MalformedRequestException;
import io.millrace.wire.Request;
import io.millrace.wire.RequestTooLargeException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// What a Kafka client sends before it has logged in. The first byte of an input is the [Mode].
final class SaslTarget implements FuzzTarget {

    private enum Mode {
        PLAIN,
        /// Messages with line breaks between them; [#NONCE] stands for the nonce of the server.
        SCRAM_256,
        SCRAM_512,
        OAUTHBEARER,
        /// The header and the claims of a token with a line break between them, which the issuer signs.
        SIGNED_TOKEN,
        /// A request with its header.
        REQUEST
    }

    private static final List<Mode> MODES = List.of(Mode.values());
    private static final String NONCE = "$NONCE";
    private static final Uuid TOKEN_ID = new Uuid(17, 4);
    private static final int MAX_REQUEST_HEAP_BYTES = 1 << 20;
    private static final Set<ApiKeys> BEFORE_LOGIN =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private static final Clock CLOCK = new Clock() {
        @Override
        public long monotonicNs() {
            return 0;
        }

        @Override
        public long wallMs() {
            return 1_800_000_000_000L;
        }
    };

    private final TokenIssuer issuer = new TokenIssuer();
    private final AccessControlImage users = users();
    private final PasswordChecks checks = new PasswordChecks(Runnable::run, new byte[32]);
    private final DelegationTokenSecrets secrets = DelegationTokenSecrets.of(new byte[32]);
    private final SaslLogin.Settings settings;

    SaslTarget() throws Exception {
        var sessions = new HashMap<String, Duration>();
        for (var mechanism : List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"))
            sessions.put(mechanism, Duration.ZERO);
        settings = new SaslLogin.Settings(sessions, Map.of("bob", "letmein"), issuer.verifier(CLOCK));
    }

    /// The user `ann`, whose password takes one iteration to check, and her delegation token.
    private static AccessControlImage users() throws GeneralSecurityException {
        var records = new ArrayList<MetadataRecord>();
        for (var mechanism : ScramMechanism.values()) {
            var stored = new ScramFormatter(mechanism).generateCredential("secret", 1);
            records.add(new MetadataRecord.ScramSet(
                    new ScramUser("ann", mechanism.mechanismName()),
                    ScramCredential.of(stored.salt(), stored.storedKey(), stored.serverKey(), 1)));
        }
        var times = new DelegationToken.Times(0, Long.MAX_VALUE, Long.MAX_VALUE);
        var token = new DelegationToken(TOKEN_ID, "User:ann", "User:ann", List.of(), times);
        records.add(new MetadataRecord.DelegationTokenSet(token));
        return ClusterImage.EMPTY.after(records, 1).accessControl();
    }

    @Override
    public void check(byte[] input) throws GeneralSecurityException {
        if (input.length == 0) return;
        var rest = Arrays.copyOfRange(input, 1, input.length);
        var text = new String(rest, ISO_8859_1);
        switch (MODES.get(Math.floorMod(input[0], MODES.size()))) {
            case PLAIN -> checkPlain(text);
            case SCRAM_256 ->
                assertFalse(logIn("SCRAM-SHA-256", text.split("\n", -1)).hasUser());
            case SCRAM_512 ->
                assertFalse(logIn("SCRAM-SHA-512", text.split("\n", -1)).hasUser());
            case OAUTHBEARER -> assertFalse(logIn("OAUTHBEARER", text, "\1").hasUser());
            case SIGNED_TOKEN -> checkSignedToken(new String(rest, UTF_8).split("\n", 2));
            case REQUEST -> checkRequest(rest);
        }
    }

    private void checkPlain(String message) {
        var correct = List.of("\0ann\0secret", "ann\0ann\0secret", "\0bob\0letmein", "bob\0bob\0letmein");
        assertEquals(correct.contains(message), logIn("PLAIN", message).hasUser());
    }

    private void checkSignedToken(String[] parts) throws GeneralSecurityException {
        if (parts.length < 2) return;
        var login = logIn("OAUTHBEARER", bearer(issuer.sign(parts[0], parts[1])), "\1");
        if (!login.hasUser()) return;
        assertFalse(login.principal().getName().isBlank());
        boolean hasEscapes = parts[0].contains("\\") || parts[1].contains("\\");
        var needed = List.of("\"exp\"", "\"issuer\"", "\"orders\"", "\"sub\"");
        assertTrue(hasEscapes || (parts[0].contains("ES256") && needed.stream().allMatch(parts[1]::contains)));
    }

    private static void checkRequest(byte[] frame) {
        try {
            var request = Request.read(ByteBuffer.wrap(frame));
            if (!BEFORE_LOGIN.contains(request.api()) || !request.api().isVersionSupported(request.version())) return;
            assertTrue(request.parse(MAX_REQUEST_HEAP_BYTES, () -> 0).heapBytes() <= MAX_REQUEST_HEAP_BYTES);
        } catch (MalformedRequestException | RequestTooLargeException e) {
            assertNotNull(e.getMessage());
        }
    }

    /// Sends messages until the login has succeeded or failed. Each failure must have a reason for the log.
    ///
    /// @param messages a character for each byte
    private SaslLogin logIn(String mechanism, String... messages) {
        // refusing an unknown user of PLAIN takes thousands of hashes on purpose, so that work is left undone
        boolean isSlow = mechanism.equals("PLAIN") && !messages[0].contains("\0ann\0");
        var login = new SaslLogin(
                () -> settings,
                () -> users,
                checks,
                secrets,
                CLOCK,
                work -> isSlow ? new Promise<>() : Promise.completed(work.get()));
        assertEquals(0, login.start(mechanism, false).errorCode());
        var nonce = NONCE; // the first message is sent as it is
        for (var message : messages) {
            var response = login.respond(message.replace(NONCE, nonce).getBytes(ISO_8859_1));
            if (!response.isDone() || login.hasUser()) break;
            assertEquals(response.value().errorCode() == 0, login.failure().isEmpty());
            if (response.value().errorCode() != 0) break;
            nonce = new String(response.value().authBytes(), ISO_8859_1).split(",", 2)[0];
        }
        return login;
    }

    private static String bearer(String token) {
        return "n,,\1auth=Bearer " + token + "\1\1";
    }

    @Override
    public List<byte[]> seeds() {
        var header = "{\"alg\":\"ES256\",\"kid\":\"k\",\"typ\":\"JWT\"}";
        var claims = "{\"iss\":\"issuer\",\"aud\":[\"orders\"],\"sub\":\"ann\",\"nbf\":1.5e9,\"exp\":1800000060}";
        var unsigned = TokenIssuer.encode(header.getBytes(UTF_8)) + "." + TokenIssuer.encode(claims.getBytes(UTF_8));
        var proof = "\nc=biws," + NONCE + ",p=" + "A".repeat(43) + "=";
        return List.of(
                seed(Mode.PLAIN, "\0ann\0secret"),
                seed(Mode.PLAIN, "bob\0bob\0letmein"),
                seed(Mode.SCRAM_256, "n,,n=ann,r=abc" + proof),
                seed(Mode.SCRAM_256, "n,,n=" + TOKEN_ID + ",r=abc,tokenauth=true" + proof),
                seed(Mode.SCRAM_512, "n,a=a=2Cb=3D,m=x,n=a=2Cb=3D,r=abc,x=y" + proof),
                seed(Mode.SCRAM_512, "n,,n=" + "a=2C".repeat(5_000) + ",r=abc" + ",x=y".repeat(5_000)),
                seed(Mode.SCRAM_256, "n,,n=ann,r=abc\nc=biws," + NONCE + ",x=y".repeat(5_000) + ",p=AAAA"),
                seed(Mode.OAUTHBEARER, "n,,\1" + "x=y\1".repeat(5_000) + "\1"),
                seed(Mode.OAUTHBEARER, bearer(unsigned + "." + "A".repeat(86))),
                seed(Mode.OAUTHBEARER, "n,a=ann,\1host=h\1auth=Bearer e30.e30.\1trace=1\1\1"),
                seed(Mode.OAUTHBEARER, "n,a=" + "a=2C".repeat(5_000) + ",\1auth=Bearer x\1\1"),
                seed(Mode.SIGNED_TOKEN, header + "\n" + claims),
                seed(Mode.SIGNED_TOKEN, "{\"alg\":\"ES256\",\"crit\":[\"b64\"],\"b64\":false,\"jwk\":{}}\n" + claims),
                request("0012" + "0003" + "00000001" + "000163" + "00" + "026a" + "0231" + "00"),
                request("0011" + "0001" + "00000002" + "ffff" + "0005504c41494e"),
                request("0024" + "0002" + "00000003" + "000163" + "01050100" + "03006100"));
    }

    private static byte[] request(String hex) {
        return seed(Mode.REQUEST, new String(HexFormat.of().parseHex(hex), ISO_8859_1));
    }

    private static byte[] seed(Mode mode, String text) {
        return FuzzTarget.withMode(MODES.indexOf(mode), text.getBytes(ISO_8859_1));
    }
}
