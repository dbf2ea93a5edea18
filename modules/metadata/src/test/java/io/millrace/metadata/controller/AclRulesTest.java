package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.DeleteAcls;
import io.millrace.metadata.command.AccessCommand.NewAcl;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AclsDeleted;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.AclFilter;
import io.millrace.model.access.AclFilter.Names;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class AclRulesTest {

    private static final Acl READ = acl("orders", Operation.READ);
    private static final Acl WRITE = acl("orders", Operation.WRITE);

    private ClusterImage image = ClusterImage.EMPTY.after(
            List.of(new ClusterCreated("c-1"), new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.USERS.number())),
            1);

    private static Acl acl(String topic, Operation operation) {
        return new Acl(ResourcePattern.of(ResourceType.TOPIC, topic), "User:anna", "*", operation, Permission.ALLOW);
    }

    private static AclFilter filter(Operation operation) {
        return new AclFilter(ResourceType.TOPIC, "orders", Names.ANY, null, null, operation, null);
    }

    private ControllerResponse apply(ControllerResult result) {
        image = image.after(result.records(), image.index() + 1);
        return result.response();
    }

    private ControllerResponse create(NewAcl... acls) {
        return apply(AclRules.create(image, new CreateAcls(List.of(acls))));
    }

    @Test
    void anAclIsAddedOnce() {
        assertEquals(new Done(), create(new NewAcl(new Uuid(1, 1), READ), new NewAcl(new Uuid(1, 2), READ)));
        assertEquals(new Done(), create(new NewAcl(new Uuid(1, 3), READ), new NewAcl(new Uuid(1, 4), WRITE)));
        assertEquals(
                Map.of(new Uuid(1, 1), READ, new Uuid(1, 4), WRITE),
                image.accessControl().acls().byId());
    }

    @Test
    void eachFilterGetsTheAclsThatItDeletes() {
        create(new NewAcl(new Uuid(1, 1), READ), new NewAcl(new Uuid(1, 2), WRITE));
        var deletion = new DeleteAcls(List.of(filter(Operation.READ), filter(Operation.ALTER), filter(Operation.READ)));
        assertEquals(
                new AclsDeleted(List.of(List.of(READ), List.of(), List.of(READ))),
                apply(AclRules.delete(image, deletion)));
        assertEquals(
                List.of(WRITE), List.copyOf(image.accessControl().acls().byId().values()));
    }

    /// Nodes of an older release would not obey them.
    @Test
    void aclsNeedTheFeatureLevel() {
        image = ClusterImage.EMPTY.after(List.of(new ClusterCreated("c-1")), 1);
        var refused = assertInstanceOf(Refused.class, create(new NewAcl(new Uuid(1, 1), READ)));
        assertEquals(Errors.UNSUPPORTED_VERSION, refused.code());
        assertTrue(refused.message().contains("millrace cluster upgrade"), refused.message());
    }

    @Test
    void accessControlNeedsTheFeatureLevelAndIsNeverTakenBack() {
        assertInstanceOf(Refused.class, apply(AclRules.setMode(image, AccessControlMode.WITH_ADMIN)));
        image = image.after(
                List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.RECORDED_ACCESS.number())), 9);

        for (var mode : List.of(
                AccessControlMode.PREPARING,
                AccessControlMode.WITH_ADMIN,
                AccessControlMode.UNSET,
                AccessControlMode.PREPARING)) apply(AclRules.setMode(image, mode));

        assertEquals(
                AccessControlMode.WITH_ADMIN,
                ClusterImage.EMPTY.after(image.records(), 1).accessControl().mode());
    }

    @Test
    void thereIsALimit() {
        var tooMany = IntStream.rangeClosed(0, 100_000)
                .mapToObj(i -> new NewAcl(new Uuid(1, i), acl("t" + i, Operation.READ)))
                .toArray(NewAcl[]::new);
        assertEquals(
                Errors.POLICY_VIOLATION,
                assertInstanceOf(Refused.class, create(tooMany)).code());
        assertEquals(Map.of(), image.accessControl().acls().byId());
    }
}
