package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.AccessCommand.SetAccessControl;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.MetadataRecord.StoreClockSet;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.metadata.image.StoreClock;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// After the older metadata, anna was deleted, ben got another password, and access control was turned on.
class FollowedUsersTest {

    private static final Acl DENIAL = acl(Acl.Permission.DENY);

    private final Controller controller = new Controller(new KafkaConfigSchema());
    private final ClusterImage older;
    private final ClusterImage newest;

    FollowedUsersTest() {
        var source = TestController.createWithNodes(1, 2, 3);
        var token = new DelegationToken(
                new Uuid(2, 1), "User:anna", "User:ben", List.of(), new DelegationToken.Times(1, 2, 3));
        source.apply(List.of(
                new StoreClockSet(new StoreClock(100, 0, 0)),
                password("anna", 1),
                password("ben", 2),
                password("cleo", 3),
                new AclAdded(new Uuid(1, 1), acl(Acl.Permission.ALLOW)),
                new AclAdded(new Uuid(1, 2), DENIAL),
                new DelegationTokenSet(token)));
        older = source.image();
        source.apply(List.of(new ScramUnset(user("anna")), password("ben", 4), password("later", 5)));
        source.execute(new SetAccessControl(AccessControlMode.WITH_ADMIN));
        newest = source.image();
    }

    @Test
    void aRecoveredQuorumDeletesOnlyUsersOfTheLostQuorum() {
        var recovered = RecoveredMetadataTest.recover(older).image();
        var image = follow(with(recovered, password("new", 6)));

        assertEquals(List.of("ben", "cleo", "new"), FollowedUsers.names(image));
        assertNothingIsLeftOfAnnaOrTheOldPassword(image);
        assertTrue(image.accessControl().mode().isEnforced());
    }

    @Test
    void aReadOnlyClusterFollowsAUserUntilItGetsAPasswordThere() {
        var copy = RestoredMetadata.of(older, "copy", 1, true);
        // the marks survive a snapshot
        var image =
                follow(ClusterImage.EMPTY.after(with(copy, password("cleo", 7)).records(), 1));

        assertNothingIsLeftOfAnnaOrTheOldPassword(image);
        assertFalse(image.accessControl().mode().isEnforced());
        assertEquals(List.of(), FollowedUsers.commands(image, newest));
        var withoutUsers = follow(image, with(with(newest, new ScramUnset(user("ben"))), new ScramUnset(user("cleo"))));
        assertEquals(List.of("cleo"), FollowedUsers.names(withoutUsers));
    }

    @Test
    void aCopyWithoutMarksFollowsTheUsersThatItHasUnchanged() {
        var image = follow(follow(older, older));

        assertNothingIsLeftOfAnnaOrTheOldPassword(image);
    }

    @Test
    void aRestoreToAnEarlierTimeHasNoDeletedUserAndStaysClosed() {
        var image = RestoredMetadata.of(FollowedUsers.update(older, newest), "restored", 1, false);

        assertEquals(List.of("ben", "cleo"), FollowedUsers.names(image));
        assertNothingIsLeftOfAnnaOrTheOldPassword(image);
        assertEquals(AccessControlMode.WITH_ADMIN, image.accessControl().mode());
    }

    @Test
    void aUserThatMayBeAnotherOfTheSameNameKeepsOnlyThePermissionsThatItStillHas() {
        var resources = DENIAL.resources();
        var lost = new Acl(resources, "User:ben", "*", Operation.DELETE, Acl.Permission.ALLOW);
        var kept = new AclAdded(
                new Uuid(3, 2), new Acl(resources, "User:ben", "*", Operation.WRITE, Acl.Permission.ALLOW));
        var before = with(with(older, new AclAdded(new Uuid(3, 1), lost)), kept);
        var after = with(newest, kept);

        for (var image : List.of(
                FollowedUsers.update(before, after),
                follow(RecoveredMetadataTest.recover(before).image(), after)))
            assertEquals(
                    Set.of(DENIAL, kept.acl()),
                    Set.copyOf(image.accessControl().acls().byId().values()));
    }

    @Test
    void theAdministratorIsASuperUserOnlyWhileItIsAStoredUser() {
        assertEquals(
                Set.of(), AccessPolicy.DEFAULT.rulesIn(newest.accessControl()).superUsers());

        var withAdmin = with(newest, password("admin", 8));
        assertEquals(
                Set.of("User:admin"),
                AccessPolicy.DEFAULT.rulesIn(withAdmin.accessControl()).superUsers());
        assertFalse(withAdmin.hasSameRights(newest));
    }

    private void assertNothingIsLeftOfAnnaOrTheOldPassword(ClusterImage image) {
        var access = image.accessControl();
        assertFalse(access.hasPassword("User:anna"));
        assertEquals(List.of(DENIAL), List.copyOf(access.acls().byId().values()));
        assertEquals(Map.of(), access.delegationTokens());
        assertEquals(password("ben", 4).credential(), access.scramCredentials().get(user("ben")));
    }

    private ClusterImage follow(ClusterImage image) {
        return follow(image, newest);
    }

    private ClusterImage follow(ClusterImage before, ClusterImage backup) {
        var image = before;
        for (var command : FollowedUsers.commands(before, backup))
            image = image.after(controller.decide(image, command, 0).records(), image.index() + 1);
        return image;
    }

    private static ClusterImage with(ClusterImage image, MetadataRecord record) {
        return image.after(List.of(record), image.index() + 1);
    }

    private static ScramUser user(String name) {
        return new ScramUser(name, "SCRAM-SHA-512");
    }

    private static ScramSet password(String name, int salt) {
        return new ScramSet(user(name), ScramCredential.of(new byte[] {(byte) salt}, new byte[1], new byte[1], 4096));
    }

    private static Acl acl(Acl.Permission permission) {
        return new Acl(ResourcePattern.of(ResourceType.TOPIC, "pay"), "User:anna", "*", Operation.READ, permission);
    }
}
