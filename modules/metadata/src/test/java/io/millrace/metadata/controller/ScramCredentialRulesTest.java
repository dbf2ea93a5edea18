package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.metadata.command.AccessCommand.AlterScramCredentials;
import io.millrace.metadata.command.AccessCommand.ScramChange;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AlteredScram;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.ControllerResponse.ScramAltered;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ScramCredentialRulesTest {

    private static final ScramUser ADA = new ScramUser("ada", "SCRAM-SHA-256");
    private static final ScramUser BOB = new ScramUser("bob", "SCRAM-SHA-512");
    private static final ScramCredential CREDENTIAL = new ScramCredential("c2FsdA==", "c3RvcmVk", "c2VydmVy", 4096);

    private ClusterImage image = ClusterImage.EMPTY.after(
            List.of(new ClusterCreated("c-1"), new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.USERS.number())),
            1);

    private ControllerResponse alter(ScramChange... changes) {
        var result = ScramCredentialRules.alter(image, new AlterScramCredentials(List.of(changes)));
        image = image.after(result.records(), image.index() + 1);
        return result.response();
    }

    @Test
    void usersAreCreatedAndDeleted() {
        var created = new AlteredScram("ada", Errors.NONE, null);
        assertEquals(new ScramAltered(List.of(created)), alter(new ScramChange(ADA, CREDENTIAL)));
        assertEquals(Map.of(ADA, CREDENTIAL), image.accessControl().scramCredentials());
        var response =
                assertInstanceOf(ScramAltered.class, alter(new ScramChange(BOB, null), new ScramChange(ADA, null)));
        assertEquals(
                List.of(Errors.RESOURCE_NOT_FOUND, Errors.NONE),
                response.users().stream().map(AlteredScram::code).toList());
        assertEquals(Map.of(), image.accessControl().scramCredentials());
    }

    /// Also those that the user has created for others, because the user may know their secrets.
    @Test
    void theDelegationTokensOfADeletedUserAreDeleted() {
        var other = new ScramUser("ada", "SCRAM-SHA-512");
        alter(new ScramChange(ADA, CREDENTIAL), new ScramChange(other, CREDENTIAL), new ScramChange(BOB, CREDENTIAL));
        var ofBob = token(3, "User:bob", "User:bob");
        var tokens = List.<MetadataRecord>of(
                new DelegationTokenSet(token(1, "User:ada", "User:bob")),
                new DelegationTokenSet(token(2, "User:bob", "User:ada")),
                new DelegationTokenSet(ofBob));
        image = image.after(tokens, image.index() + 1);

        alter(new ScramChange(ADA, null));
        assertEquals(3, image.accessControl().delegationTokens().size(), "the user has another password");
        alter(new ScramChange(other, null));
        assertEquals(Map.of(ofBob.id(), ofBob), image.accessControl().delegationTokens());
    }

    private static DelegationToken token(int id, String owner, String requester) {
        return new DelegationToken(new Uuid(0, id), owner, requester, List.of(), new DelegationToken.Times(1, 2, 3));
    }

    /// Nodes of an older release would let everybody in.
    @Test
    void usersNeedTheFeatureLevel() {
        image = ClusterImage.EMPTY.after(List.of(new ClusterCreated("c-1")), 1);
        var refused = assertInstanceOf(Refused.class, alter(new ScramChange(ADA, CREDENTIAL)));
        assertEquals(Errors.UNSUPPORTED_VERSION, refused.code());
    }
}
