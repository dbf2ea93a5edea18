package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenRemoved;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.Promise;
import io.millrace.request.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Logins of Kafka's own SCRAM client.
class SaslLoginTest {

    private static final TestUser ADA = new TestUser("ada", "secret", "SCRAM-SHA-512");
    private static final TestUser BOB = new TestUser("bob", "hunter2", "SCRAM-SHA-256");
    private static final long HOUR_NS = Duration.ofHours(1).toNanos();

    private ClusterImage image = ClusterImage.EMPTY.after(List.of(ADA.record(), BOB.record()), 1);
    /// The users of the listener's settings.
    private Map<String, String> passwords = Map.of();

    /// Checks of passwords that have not begun; null if they are done at once.
    private @Nullable List<Runnable> waitingChecks;

    private final ManualClock clock = new ManualClock();
    private DelegationTokenSecrets tokenSecrets = DelegationTokenSecrets.of(new byte[] {1});
    private SaslLogin login = newLogin(Duration.ZERO);

    private SaslLogin newLogin(Duration maxSession) {
        var sessions = Map.of("SCRAM-SHA-256", maxSession, "SCRAM-SHA-512", maxSession, "PLAIN", maxSession);
        return newLogin(() -> new SaslLogin.Settings(sessions, passwords, TokenVerifier.NONE));
    }

    private SaslLogin newLogin(Supplier<SaslLogin.Settings> settings) {
        return new SaslLogin(
                settings,
                () -> image.accessControl(),
                new PasswordChecks(Runnable::run, new byte[32]),
                tokenSecrets,
                clock,
                this::check);
    }

    private Promise<LoginStep> check(Supplier<LoginStep> work) {
        var result = new Promise<LoginStep>();
        Runnable check = () -> result.complete(work.get());
        if (waitingChecks == null) check.run();
        else waitingChecks.add(check);
        return result;
    }

    private Promise<SaslAuthenticateResponseData> sendPlain(String user, String password) {
        assertEquals(Errors.NONE.code(), login.start("PLAIN", false).errorCode());
        return login.respond(("\0" + user + "\0" + password).getBytes(UTF_8));
    }

    private void apply(MetadataRecord record) {
        image = image.after(List.of(record), image.index() + 1);
    }

    /// The error code of the login.
    private Errors logIn(TestUser user) throws SaslException {
        assertEquals(Errors.NONE.code(), login.start(user.mechanism(), false).errorCode());
        var client = user.client();
        byte[] message = client.evaluateChallenge(new byte[0]);
        while (!client.isComplete()) {
            var response = login.respond(message).value();
            if (response.errorCode() != Errors.NONE.code()) return Errors.forCode(response.errorCode());
            message = client.evaluateChallenge(response.authBytes());
        }
        return Errors.NONE;
    }

    @Test
    void aUserLogsInWithEitherMechanism() throws SaslException {
        assertFalse(login.refusal(0).isEmpty());
        assertEquals(Errors.NONE, logIn(ADA));
        assertTrue(login.isComplete());
        assertEquals("", login.refusal(1_000 * HOUR_NS));

        login = newLogin(Duration.ZERO);
        assertEquals(Errors.NONE, logIn(BOB));
    }

    @Test
    void aWrongPasswordAndAnUnknownUserAreRefusedAlike() throws SaslException {
        for (var unknown : List.of(
                new TestUser("eve", "guess", "SCRAM-SHA-512"),
                new TestUser("ada", "secret", "SCRAM-SHA-256"),
                new TestUser("ada", "guess", "SCRAM-SHA-512"))) {
            login = newLogin(Duration.ZERO);
            assertEquals(Errors.SASL_AUTHENTICATION_FAILED, logIn(unknown));
        }
        assertFalse(login.refusal(0).isEmpty());
        assertTrue(login.failure().startsWith("the login of user 'ada' has failed: "), login.failure());
    }

    @Test
    void unknownMechanismsAndUnexpectedMessagesAreRefused() {
        var response = login.start("GSSAPI", false);
        assertEquals(Errors.UNSUPPORTED_SASL_MECHANISM.code(), response.errorCode());
        assertEquals(Set.of("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"), Set.copyOf(response.mechanisms()));
        assertEquals(
                Errors.ILLEGAL_SASL_STATE.code(),
                login.respond(new byte[10]).value().errorCode());
    }

    @Test
    void aUserOfTheListenerMayUseScramIfThatIsEnabled() throws SaslException {
        var eve = new TestUser("eve", "word", "SCRAM-SHA-512");
        passwords = Map.of("eve", "word", "ada", "word");
        assertEquals(Errors.SASL_AUTHENTICATION_FAILED, logIn(eve));
        Supplier<SaslLogin.Settings> enabled = () -> new SaslLogin.Settings(
                Map.of(eve.mechanism(), Duration.ZERO), passwords, TokenVerifier.NONE, null, true);
        for (var wrong :
                List.of(new TestUser("eve", "guess", eve.mechanism()), new TestUser("ada", "word", eve.mechanism()))) {
            login = newLogin(enabled);
            assertEquals(Errors.SASL_AUTHENTICATION_FAILED, logIn(wrong));
        }
        login = newLogin(enabled);
        assertEquals(Errors.NONE, logIn(eve));
        assertEquals("", login.refusal(0));
        passwords = Map.of();
        assertEquals("user 'eve' was removed from the settings of the listener", login.refusal(0));
    }

    @Test
    void aDeletedUserIsRefused() throws SaslException {
        logIn(ADA);
        apply(new ScramUnset(new ScramUser("bob", BOB.mechanism())));
        assertEquals("", login.refusal(0));
        apply(new ScramUnset(new ScramUser("ada", ADA.mechanism())));
        assertEquals("user 'ada' was deleted", login.refusal(0));
    }

    /// So clients can be restarted with it one by one.
    @Test
    void aNewPasswordMattersAtTheNextLogin() throws SaslException {
        logIn(ADA);
        var changed = new TestUser("ada", "changed", ADA.mechanism());
        apply(changed.record());
        assertEquals("", login.refusal(0));
        assertEquals(Errors.NONE, logIn(changed));
        assertEquals(Errors.SASL_AUTHENTICATION_FAILED, logIn(ADA));
    }

    /// A node may apply both records at once, so that no image lacks the user.
    @Test
    void aUserThatIsDeletedAndCreatedAgainIsRefused() throws SaslException {
        logIn(ADA);
        var deletion = new ScramUnset(new ScramUser("ada", ADA.mechanism()));
        image = image.after(List.of(deletion, ADA.record()), image.index() + 1);
        assertEquals("user 'ada' was deleted", login.refusal(0));
    }

    @Test
    void aConnectionOutlastsSeveralPasswordsButNotItsUser() throws SaslException {
        apply(ADA.record());
        logIn(ADA);
        for (var password : List.of("second", "third")) apply(new TestUser("ada", password, ADA.mechanism()).record());
        assertEquals("", login.refusal(0));
        apply(new ScramUnset(new ScramUser("ada", ADA.mechanism())));
        apply(ADA.record());
        assertEquals("user 'ada' was deleted", login.refusal(0));
    }

    @Test
    void aSnapshotEndsNoLoginWithTheCurrentPassword() throws SaslException {
        apply(ADA.record());
        logIn(ADA);
        image = ClusterImage.EMPTY.after(image.records(), image.index());
        assertEquals("", login.refusal(0));
    }

    @Test
    void aLoginFailsIfItsPasswordChangesBetweenItsMessages() throws SaslException {
        var client = ADA.client();
        login.start(ADA.mechanism(), false);
        var challenge = login.respond(client.evaluateChallenge(new byte[0])).value();
        apply(new TestUser("ada", "changed", ADA.mechanism()).record());
        login.respond(client.evaluateChallenge(challenge.authBytes()));
        assertEquals("the credential of user 'ada' has changed during its login", login.failure());
        assertFalse(login.hasUser());
        assertFalse(login.hasResponse(), "the client tries again, since the same password may have been set");
    }

    /// PLAIN prefers the password for SCRAM-SHA-512, and bob has only the other one.
    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512"})
    void aLoginIsNotReusedAfterANewPasswordThatTheEventLoopLacks(String mechanism) {
        sendPlain("bob", "hunter2");
        assertEquals("", login.reuseRefusal(0, image.accessControl()));
        var newest = image.after(List.of(new TestUser("bob", "changed", mechanism).record()), 2);
        assertEquals("the credential of user 'bob' has changed", login.reuseRefusal(0, newest.accessControl()));
    }

    @Test
    void aLoginIsNotReusedAfterItsMechanismIsTurnedOff() {
        var sessions = new HashMap<>(Map.of("PLAIN", Duration.ZERO));
        login = newLogin(() -> new SaslLogin.Settings(sessions, passwords, TokenVerifier.NONE));
        sendPlain("ada", "secret");
        sessions.clear();
        assertEquals("", login.refusal(0));
        assertEquals("the credential of user 'ada' has changed", login.reuseRefusal(0, image.accessControl()));
    }

    @Test
    void oneConnectionTriesOnePassword() {
        waitingChecks = new ArrayList<>();
        var first = sendPlain("ada", "secret");
        assertEquals(
                Errors.ILLEGAL_SASL_STATE.code(), login.start("PLAIN", false).errorCode());
        waitingChecks.forEach(Runnable::run);
        assertEquals(1, waitingChecks.size());
        assertEquals(Errors.ILLEGAL_SASL_STATE.code(), first.value().errorCode());
        assertEquals("the login has failed", login.refusal(0));
        assertEquals(
                Errors.ILLEGAL_SASL_STATE.code(), login.start("PLAIN", false).errorCode());
    }

    @Test
    void aPasswordThatWasCorrectIsNotComputedAgain() {
        assertEquals(Errors.NONE.code(), sendPlain("ada", "secret").value().errorCode());
        waitingChecks = new ArrayList<>();
        assertEquals(Errors.NONE.code(), sendPlain("ada", "secret").value().errorCode());
        assertFalse(sendPlain("ada", "guess").isDone());
    }

    /// Otherwise the time of the response would tell whether a user exists.
    @Test
    void thePasswordOfAnUnknownUserIsComputedToo() {
        waitingChecks = new ArrayList<>();
        assertFalse(sendPlain("eve", "guess").isDone());
    }

    @Test
    void aUserThatIsRemovedFromTheSettingsIsRefused() {
        passwords = Map.of("alice", "alice-secret");
        assertEquals(
                Errors.NONE.code(), sendPlain("alice", "alice-secret").value().errorCode());
        assertEquals("", login.refusal(0));
        passwords = Map.of();
        assertEquals("user 'alice' was removed from the settings of the listener", login.refusal(0));
    }

    @Test
    void aSessionIsExtendedByAnotherLoginOfTheSameUser() throws SaslException {
        login = newLogin(Duration.ofHours(1));
        logIn(ADA);
        assertEquals("", login.refusal(clock.monotonicNs() + HOUR_NS));
        clock.advance(3_600_000);
        assertEquals(Errors.NONE, logIn(ADA));
        assertEquals("", login.refusal(clock.monotonicNs() + HOUR_NS));
        assertEquals("the session of the client has expired", login.refusal(clock.monotonicNs() + HOUR_NS + 1));
        assertEquals(Errors.SASL_AUTHENTICATION_FAILED, logIn(BOB));
    }

    /// Creates a token of ada that is valid for an hour.
    private DelegationToken createToken() {
        long nowMs = clock.wallMs();
        var times = new DelegationToken.Times(nowMs, nowMs + 3_600_000, Long.MAX_VALUE);
        var token = new DelegationToken(new Uuid(1, 2), "User:ada", "User:bob", List.of(), times);
        apply(new DelegationTokenSet(token));
        return token;
    }

    private TestUser clientWith(DelegationToken token, String mechanism) {
        var secret = Base64.getEncoder().encodeToString(tokenSecrets.secretOf(token.id()));
        return new TestUser(token.id().toString(), secret, mechanism, Map.of("tokenauth", "true"));
    }

    @Test
    void aProgramLogsInWithADelegationToken() throws SaslException {
        var token = createToken();
        for (var mechanism : List.of("SCRAM-SHA-256", "SCRAM-SHA-512")) {
            login = newLogin(Duration.ZERO);
            assertEquals(Errors.NONE, logIn(clientWith(token, mechanism)));
            assertEquals(new KafkaPrincipal("User", "ada"), login.principal());
            assertTrue(login.principal().tokenAuthenticated());
            assertEquals("", login.refusal(clock.monotonicNs() + HOUR_NS));
            assertEquals("the session of the client has expired", login.refusal(clock.monotonicNs() + HOUR_NS + 1));
        }
        login = newLogin(Duration.ZERO);
        assertEquals(Errors.NONE, logIn(ADA));
        assertFalse(login.principal().tokenAuthenticated());
    }

    @Test
    void aTokenWithoutItsSecretIsRefused() throws SaslException {
        var token = createToken();
        var invented = new TestUser(token.id().toString(), "guess", ADA.mechanism(), Map.of("tokenauth", "true"));
        assertEquals(Errors.SASL_AUTHENTICATION_FAILED, logIn(invented));

        var client = clientWith(token, ADA.mechanism());
        login = newLogin(Duration.ZERO);
        apply(new DelegationTokenRemoved(token.id()));
        assertEquals(Errors.SASL_AUTHENTICATION_FAILED, logIn(client));
        var missing = "the login with delegation token '%s' has failed: there is no such token, or it has expired";
        assertEquals(missing.formatted(token.id()), login.failure());

        createToken();
        clock.advance(3_600_001);
        login = newLogin(Duration.ZERO);
        assertEquals(Errors.SASL_AUTHENTICATION_FAILED, logIn(client));
        assertEquals(missing.formatted(token.id()), login.failure());

        createToken();
        tokenSecrets = DelegationTokenSecrets.NONE;
        login = newLogin(Duration.ZERO);
        assertEquals(Errors.SASL_AUTHENTICATION_FAILED, logIn(client));
    }

    /// Its owner or a renewer has let it expire sooner than it did at the login.
    @Test
    void aSessionEndsWhenItsDelegationTokenDoes() throws SaslException {
        var token = createToken();
        assertEquals(Errors.NONE, logIn(clientWith(token, ADA.mechanism())));
        apply(new DelegationTokenSet(token.withExpiry(clock.wallMs() + 1_000)));
        assertEquals("", login.refusal(0));
        clock.advance(1_001);
        var expired = "delegation token %s of user 'ada' has expired".formatted(token.id());
        assertEquals(expired, login.refusal(0));
        apply(new DelegationTokenRemoved(token.id()));
        assertEquals(expired, login.refusal(0));
    }

    /// Its credential takes thousands of hashes, once.
    @Test
    void aDelegationTokenIsCheckedOnAnotherThread() throws SaslException {
        var client = clientWith(createToken(), ADA.mechanism());
        waitingChecks = new ArrayList<>();
        login.start(ADA.mechanism(), false);
        var first = login.respond(client.client().evaluateChallenge(new byte[0]));
        assertFalse(first.isDone());
        waitingChecks.forEach(Runnable::run);
        assertEquals(Errors.NONE.code(), first.value().errorCode());
        login = newLogin(Duration.ZERO);
        assertEquals(Errors.NONE, logIn(client));
        assertEquals(1, waitingChecks.size());
    }

    @Test
    void aSessionEndsWithItsToken() {
        TokenVerifier verifier = token -> {
            clock.advance(300); // the check of the signature
            return new TokenVerifier.Result.Valid(token, Duration.ofMinutes(1));
        };
        var settings = new SaslLogin.Settings(Map.of("OAUTHBEARER", Duration.ZERO), Map.of(), verifier);
        login = newLogin(() -> settings);
        assertEquals(Errors.NONE.code(), login.start("OAUTHBEARER", false).errorCode());
        var message = "n,,\u0001auth=Bearer cleo\u0001\u0001".getBytes(UTF_8);
        assertEquals(60_000, login.respond(message).value().sessionLifetimeMs());
        assertEquals("", login.refusal(clock.monotonicNs() + HOUR_NS / 60));
        assertEquals("the session of the client has expired", login.refusal(clock.monotonicNs() + HOUR_NS / 60 + 1));
    }

    private String logInWithToken(String name) {
        TokenVerifier verifier =
                token -> new TokenVerifier.Result.Valid(token, Duration.ofMinutes(1), Set.of(), new Uuid(1, 1));
        login = newLogin(() ->
                new SaslLogin.Settings(Map.of("OAUTHBEARER", Duration.ZERO), Map.of("operator", "secret"), verifier));
        assertEquals(Errors.NONE.code(), login.start("OAUTHBEARER", false).errorCode());
        var _ = login.respond(
                "n,,\u0001auth=Bearer %s\u0001\u0001".formatted(name).getBytes(UTF_8));
        // the client confirms a refusal
        if (!login.hasUser())
            assertEquals(
                    Errors.SASL_AUTHENTICATION_FAILED.code(),
                    login.respond(new byte[] {1}).value().errorCode());
        return login.failure();
    }

    @Test
    void aProviderCannotNameAUserOfTheClusterWhicheverComesFirst() {
        for (var name : List.of("ada", "operator", "admin", "ANONYMOUS"))
            assertTrue(logInWithToken(name).contains("belongs to a user of the cluster"), name);

        assertEquals("", logInWithToken("cleo"));
        assertEquals("", login.refusal(clock.monotonicNs()));
        apply(new TestUser("cleo", "secret", "SCRAM-SHA-512").record());
        assertTrue(login.refusal(clock.monotonicNs()).contains("belongs to a user of the cluster"));
    }
}
