package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.AccessCommand;
import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.DeleteExpiredTokens;
import io.millrace.metadata.command.AccessCommand.ExpireDelegationToken;
import io.millrace.metadata.command.AccessCommand.RenewDelegationToken;
import io.millrace.metadata.command.AccessCommand.TokenLifetime;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.DelegationTokenChanged;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class DelegationTokenRulesTest {

    private static final Uuid ID = new Uuid(1, 1);
    private static final TokenLifetime LIFETIME = new TokenLifetime(1_000, 100);

    private final Controller controller = new Controller(new KafkaConfigSchema());
    private ClusterImage image = clusterAt(ClusterLevel.MULTI_TENANCY);

    private static ClusterImage clusterAt(ClusterLevel level) {
        return ClusterImage.EMPTY.after(
                List.of(new ClusterCreated("c-1"), new FeatureLevelSet(ClusterLevel.FEATURE, level.number())), 1);
    }

    private ControllerResponse execute(ControllerCommand command, long nowMs) {
        var result = controller.decide(image, command, nowMs);
        image = image.after(result.records(), image.index() + 1);
        return result.response();
    }

    private long expiryAfter(ControllerCommand command, long nowMs) {
        var changed = assertInstanceOf(DelegationTokenChanged.class, execute(command, nowMs));
        return changed.token().times().expiryMs();
    }

    private Errors refusalOf(ControllerCommand command, long nowMs) {
        return assertInstanceOf(Refused.class, execute(command, nowMs)).code();
    }

    private static CreateDelegationToken create(Uuid id, String client, TokenLifetime lifetime) {
        return new CreateDelegationToken(id, client, false, "User:ada", List.of("User:cleo"), lifetime);
    }

    @Test
    void aTokenIsValidForTheInitialTimeButNotLongerThanItsMaximum() {
        assertEquals(5_100, expiryAfter(create(ID, "User:bob", LIFETIME), 5_000));
        var token = new DelegationToken(
                ID, "User:ada", "User:bob", List.of("User:cleo"), new DelegationToken.Times(5_000, 5_100, 6_000));
        assertEquals(Map.of(ID, token), image.accessControl().delegationTokens());
        assertEquals(5_100, expiryAfter(create(ID, "User:bob", LIFETIME), 5_001), "the same command a second time");

        assertEquals(5_010, expiryAfter(create(new Uuid(1, 2), "User:bob", new TokenLifetime(10, 100)), 5_000));
        var forever = new TokenLifetime(Long.MAX_VALUE, Long.MAX_VALUE);
        assertEquals(Long.MAX_VALUE, expiryAfter(create(new Uuid(1, 3), "User:bob", forever), 5_000));
    }

    @Test
    void ownerAndRenewersMayRenewItUpToTheMaximum() {
        execute(create(ID, "User:bob", LIFETIME), 0);
        assertEquals(150, expiryAfter(new RenewDelegationToken(ID, "User:ada", 100), 50));
        assertEquals(1_000, expiryAfter(new RenewDelegationToken(ID, "User:cleo", Long.MAX_VALUE), 150));
        assertEquals(
                Errors.DELEGATION_TOKEN_OWNER_MISMATCH, refusalOf(new RenewDelegationToken(ID, "User:bob", 100), 200));
        assertEquals(Errors.DELEGATION_TOKEN_EXPIRED, refusalOf(new RenewDelegationToken(ID, "User:ada", 100), 1_001));
        assertEquals(
                Errors.DELEGATION_TOKEN_NOT_FOUND,
                refusalOf(new RenewDelegationToken(new Uuid(1, 9), "User:ada", 100), 200));
    }

    @Test
    void ownerAndRenewersMayEndItSooner() {
        execute(create(ID, "User:bob", LIFETIME), 0);
        assertEquals(60, expiryAfter(new ExpireDelegationToken(ID, "User:ada", 10), 50));
        assertEquals(
                Errors.DELEGATION_TOKEN_OWNER_MISMATCH, refusalOf(new ExpireDelegationToken(ID, "User:bob", -1), 55));
        assertEquals(Errors.DELEGATION_TOKEN_EXPIRED, refusalOf(new ExpireDelegationToken(ID, "User:ada", 10), 61));
        assertEquals(62, expiryAfter(new ExpireDelegationToken(ID, "User:cleo", -1), 62));
        assertEquals(Map.of(), image.accessControl().delegationTokens());
    }

    @Test
    void aNewUserDoesNotShareItsNameWithEarlierTokensButANewPasswordKeepsThem() {
        var password = new AccessCommand.AlterScramCredentials(List.of(new AccessCommand.ScramChange(
                new ScramUser("ada", "SCRAM-SHA-512"),
                ScramCredential.of(new byte[] {1}, new byte[] {2}, new byte[] {3}, 4096))));
        execute(create(ID, "User:ada", LIFETIME), 0);
        execute(password, 1);
        assertEquals(Map.of(), image.accessControl().delegationTokens());

        execute(create(ID, "User:ada", LIFETIME), 2);
        execute(password, 3);
        assertEquals(1, image.accessControl().delegationTokens().size());
    }

    @Test
    void expiredTokensAreDeleted() {
        execute(create(ID, "User:bob", LIFETIME), 0);
        var later = new Uuid(1, 2);
        execute(create(later, "User:bob", LIFETIME), 50);
        execute(new DeleteExpiredTokens(), 120);
        assertEquals(Set.of(later), image.accessControl().delegationTokens().keySet());
    }

    @Test
    void whatOneUserCanCreateIsLimited() {
        var tooLong =
                new CreateDelegationToken(ID, "User:bob", false, "User:ada", List.of("x".repeat(2_000)), LIFETIME);
        assertEquals(Errors.POLICY_VIOLATION, refusalOf(tooLong, 0));
        var times = new DelegationToken.Times(0, 100, 1_000);
        var tokens = new ArrayList<MetadataRecord>();
        for (int user = 1; user <= 10; user++)
            for (int i = 0; i < 2_000; i++)
                tokens.add(new DelegationTokenSet(
                        new DelegationToken(new Uuid(user + 1, i), "User:ada", "User:" + user, List.of(), times)));
        var full = image.after(tokens, image.index() + 1);
        image = image.after(tokens.subList(0, 2_000), image.index() + 1);
        assertEquals(Errors.POLICY_VIOLATION, refusalOf(create(ID, "User:1", LIFETIME), 0));
        expiryAfter(create(ID, "User:ada", LIFETIME), 0);
        image = full;
        assertEquals(Errors.POLICY_VIOLATION, refusalOf(create(new Uuid(20, 1), "User:ada", LIFETIME), 0));
    }

    /// The request may have been on its way when the user was deleted, and with it all its tokens.
    @Test
    void aDeletedUserGetsNoToken() {
        var late = new CreateDelegationToken(ID, "User:bob", true, "User:bob", List.of(), LIFETIME);
        assertEquals(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, refusalOf(late, 0));
        var credential = ScramCredential.of(new byte[1], new byte[1], new byte[1], 4_096);
        var user = new MetadataRecord.ScramSet(new ScramUser("bob", "SCRAM-SHA-512"), credential);
        image = image.after(List.of(user), image.index() + 1);
        expiryAfter(late, 0);
    }

    /// Nodes of an older release could not read the records.
    @Test
    void tokensNeedTheFeatureLevel() {
        image = clusterAt(ClusterLevel.USERS);
        for (var command : List.of(
                create(ID, "User:bob", LIFETIME),
                new RenewDelegationToken(ID, "User:bob", 1),
                new ExpireDelegationToken(ID, "User:bob", -1))) {
            var refused = assertInstanceOf(Refused.class, execute(command, 0));
            assertEquals(Errors.UNSUPPORTED_VERSION, refused.code());
            assertTrue(refused.message().contains("`millrace cluster upgrade`"), refused::message);
        }
    }
}
