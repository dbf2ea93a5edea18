package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.ScramChange;
import io.millrace.metadata.command.AccessCommand.TokenLifetime;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.TokenCommand.AnnounceToken;
import io.millrace.metadata.command.TokenCommand.SwitchToken;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.metadata.image.TokenIds;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TokenRulesTest {

    private static final Uuid NEXT = new Uuid(7, 7);
    private static final Uuid OTHER = new Uuid(8, 8);
    private static final ScramUser ADMIN = new ScramUser("admin", "SCRAM-SHA-512");
    private static final ScramCredential NEW_PASSWORD = new ScramCredential("bmV3", "", "", 4096);

    private final Controller controller = new Controller(new KafkaConfigSchema());
    private ClusterImage image = ClusterImage.EMPTY.after(
            List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number())), 1);

    @Test
    void anAnnouncedTokenIsOnlyReplacedByACommandThatNamesIt() {
        run(new AnnounceToken(NEXT, Uuid.ZERO_UUID, List.of(1)));
        assertInstanceOf(Done.class, run(new AnnounceToken(NEXT, Uuid.ZERO_UUID, List.of(1))));
        assertInstanceOf(Refused.class, run(new AnnounceToken(OTHER, Uuid.ZERO_UUID, List.of(1))));

        assertInstanceOf(Done.class, run(new AnnounceToken(OTHER, NEXT, List.of(1))));
        assertInstanceOf(Refused.class, run(new SwitchToken(NEXT, List.of(), List.of(), null, true)));
    }

    @Test
    void theRecipientsOfATokenAreRememberedUntilAnotherIsAnnounced() {
        run(new AnnounceToken(NEXT, Uuid.ZERO_UUID, List.of(3)));
        run(new AnnounceToken(NEXT, NEXT, List.of(1)));
        assertEquals(List.of(1, 3), image.properties().tokenIds().recipients());

        run(new AnnounceToken(OTHER, NEXT, List.of(2)));
        assertEquals(List.of(2), image.properties().tokenIds().recipients());
    }

    @Test
    void aNodeThatWasNotAskedStopsTheSwitch() {
        run(new AnnounceToken(NEXT, Uuid.ZERO_UUID, List.of(1)));
        apply(new NodeRegistered(new Node(4, OTHER, OTHER, "", List.of(), NodeState.FENCED)));

        assertInstanceOf(Refused.class, run(new SwitchToken(NEXT, List.of(1), List.of(), null, true)));
        for (int i = 0; i < 2; i++)
            assertInstanceOf(Done.class, run(new SwitchToken(NEXT, List.of(1, 4), List.of(), null, true)));
        assertEquals(
                new TokenIds(NEXT, Uuid.ZERO_UUID, List.of(1)),
                image.properties().tokenIds());
    }

    @Test
    void onlyDelegationTokensOfTheNextTokenAndOfOtherUsersOutlastTheSwitch() {
        apply(new MetadataRecord.AccessControlSet(AccessControlMode.WITH_ADMIN));
        apply(new ScramSet(ADMIN, new ScramCredential("b2xk", "", "", 4096)));
        run(new AnnounceToken(NEXT, Uuid.ZERO_UUID, List.of(1)));
        var kept = TokenIds.mark(new Uuid(2, 2), NEXT);
        createToken(new Uuid(1, 1), "User:ann");
        createToken(kept, "User:ann");
        createToken(TokenIds.mark(new Uuid(3, 3), NEXT), "User:admin");

        run(new SwitchToken(NEXT, List.of(), List.of(), new ScramChange(ADMIN, NEW_PASSWORD), true));

        assertEquals(Set.of(kept), image.accessControl().delegationTokens().keySet());
        assertEquals(NEW_PASSWORD, image.accessControl().firstCredential(ADMIN), "its connections end");
        assertTrue(image.records().contains(new MetadataRecord.AccessControlSet(AccessControlMode.WITH_ADMIN)));
    }

    @Test
    void aSecretKeyInTheSettingsKeepsDelegationTokensAndADeletedAdministratorStaysDeleted() {
        run(new AnnounceToken(NEXT, Uuid.ZERO_UUID, List.of(1)));
        createToken(OTHER, "User:ann");

        run(new SwitchToken(NEXT, List.of(), List.of(), new ScramChange(ADMIN, NEW_PASSWORD), false));

        assertEquals(Set.of(OTHER), image.accessControl().delegationTokens().keySet());
        assertEquals(List.of(), image.accessControl().passwordsOfUser(ADMIN.name()));
    }

    @Test
    void nothingIsStoredThatAnOlderReleaseCannotRead() {
        image = ClusterImage.EMPTY;
        assertInstanceOf(Refused.class, run(new AnnounceToken(NEXT, Uuid.ZERO_UUID, List.of(1))));
    }

    private void createToken(Uuid id, String owner) {
        run(new CreateDelegationToken(id, owner, false, owner, List.of(), new TokenLifetime(9, 9)));
        assertTrue(image.accessControl().delegationTokens().containsKey(id));
    }

    private void apply(MetadataRecord record) {
        image = image.after(List.of(record), image.index() + 1);
    }

    private ControllerResponse run(ControllerCommand command) {
        var result = controller.decide(image, command, 0);
        image = image.after(result.records(), image.index() + 1);
        return result.response();
    }
}
