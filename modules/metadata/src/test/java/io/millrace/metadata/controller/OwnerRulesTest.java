package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.QuotaUnset;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class OwnerRulesTest {

    private static final Uuid ID = new Uuid(1, 1);
    private static final OwnedObject ORDERS = OwnedObject.topic("orders");
    private static final Acl ACL = new Acl(
            ResourcePattern.of(ResourceType.GROUP, "a b"), "User:ann", "*", Operation.READ, Acl.Permission.DENY);

    private ClusterImage image = ClusterImage.EMPTY.after(
            List.of(
                    new ClusterCreated("c-1"),
                    new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.UNDO.number()),
                    new TopicCreated(ID, "orders")),
            1);

    @Test
    void anOwnerGoesWithItsObject() {
        var jobs = ConfigResource.group("jobs");
        var ann = new ScramUser("ann", "SCRAM-SHA-512");
        var quota = QuotaEntity.ofClient("ann", "");
        assertGoes(
                OwnedObject.queue("jobs"),
                new ConfigSet(jobs, "share.isolation.level", "read_committed"),
                new ConfigUnset(jobs, "share.isolation.level"));
        assertGoes(
                OwnedObject.user("ann"), new ScramSet(ann, new ScramCredential("", "", "", 4096)), new ScramUnset(ann));
        assertGoes(OwnedObject.quota(quota.parts()), new QuotaSet(quota, "q", 1), new QuotaUnset(quota, "q"));
        assertGoes(OwnedObject.acl(ACL), new AclAdded(ID, ACL), new AclRemoved(ID));
        assertGoes(OwnedObject.topic("old"), new TopicCreated(new Uuid(2, 2), "old"), new TopicDeleted(new Uuid(2, 2)));
    }

    @Test
    void namesWithSpacesAndBackslashesFindTheirObjects() {
        var quota = QuotaEntity.ofClient("CN=a b\\", " ");
        assertGoes(OwnedObject.quota(quota.parts()), new QuotaSet(quota, "q", 1), new QuotaUnset(quota, "q"));
        var acl = new Acl(ACL.resources(), "User:CN=a \\ b\\", "*", Operation.READ, Acl.Permission.DENY);
        assertGoes(OwnedObject.acl(acl), new AclAdded(ID, acl), new AclRemoved(ID));
    }

    @Test
    void onlySettingsThatExistHaveAnOwner() {
        var topic = ConfigResource.topic("orders");
        apply(new ConfigSet(topic, "a", "1"), new ConfigSet(topic, "b", "1"));
        set(ORDERS, "", "shop", "a", "b", "c");
        apply(new ConfigUnset(topic, "a"), new ConfigSet(topic, "a", "2"));
        assertEquals(Map.of(ORDERS, new Ownership("shop", "f", List.of("b"))), image.owners());
        assertEquals(image.owners(), RestoredMetadata.of(image, "c-2", 1, false).owners());
    }

    @Test
    void theSecondOfTwoConcurrentOwnersIsRefused() {
        assertEquals(Errors.NONE, set(ORDERS, "", "shop"));
        assertEquals(Errors.NONE, set(ORDERS, "", "shop"));
        assertEquals(Errors.INVALID_REQUEST, set(ORDERS, "", "billing"));
        assertEquals(Errors.NONE, set(ORDERS, "shop", "billing"));
    }

    @Test
    void subjectsNamesAndTheLevelAreLimits() {
        assertEquals(Errors.INVALID_REQUEST, set(ORDERS, "", "x".repeat(101)));
        apply(IntStream.range(0, OwnerRules.MAX_SUBJECTS)
                .mapToObj(i -> new MetadataRecord.OwnerSet(
                        OwnedObject.subject("s" + i), new Ownership("shop", "f", List.of())))
                .toArray(MetadataRecord[]::new));
        assertEquals(Errors.POLICY_VIOLATION, set(OwnedObject.subject("more"), "", "shop"));
        apply(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LARGE_CLUSTERS.number()));
        assertEquals(Errors.UNSUPPORTED_VERSION, set(ORDERS, "", "shop"));
    }

    @Test
    void theStoredNamesNeverChange() {
        assertEquals(
                "User:ann deny read group literal a\\ b *", OwnedObject.acl(ACL).name());
        assertEquals(
                "client-id= user=ann",
                OwnedObject.quota(QuotaEntity.ofClient("ann", "").parts()).name());
    }

    private void assertGoes(OwnedObject object, MetadataRecord creation, MetadataRecord deletion) {
        assertEquals(Errors.RESOURCE_NOT_FOUND, set(object, "", "shop"));
        apply(creation);
        set(object, "", "shop");
        assertEquals(Set.of(object), image.owners().keySet());
        apply(deletion);
        assertEquals(Map.of(), image.owners());
    }

    private Errors set(OwnedObject object, String previous, String owner, String... settings) {
        var change = new OwnerChange(object, previous, new Ownership(owner, "f", List.of(settings)));
        var result = OwnerRules.set(image, new ConfigCommand.SetOwners(List.of(change)));
        apply(result.records().toArray(MetadataRecord[]::new));
        return result.response() instanceof Refused refused ? refused.code() : Errors.NONE;
    }

    private void apply(MetadataRecord... records) {
        image = image.after(List.of(records), image.index() + 1);
    }
}
