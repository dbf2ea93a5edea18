package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.LinkSamples;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.BackupAwaited;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.DeletionRecorded;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.ExportsSet;
import io.millrace.metadata.image.MetadataRecord.LinkSet;
import io.millrace.metadata.image.MetadataRecord.MirrorPartitionSet;
import io.millrace.metadata.image.MetadataRecord.MirrorSet;
import io.millrace.metadata.image.MetadataRecord.OwnerSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.SessionRevoked;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicFollowed;
import io.millrace.metadata.image.MetadataRecord.TopicLockSet;
import io.millrace.metadata.image.MetadataRecord.TopicTombstone;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreatorSet;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.metadata.image.TopicLock;
import io.millrace.metadata.image.TopicView;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.model.PartitionId;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.link.MirrorState;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.Ownership;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// Builds images that have the same number of objects of every kind. The objects of a kind are numbered from 0.
final class CrowdedCluster {

    static final String SHA_256 = "SCRAM-SHA-256";
    static final String SHA_512 = "SCRAM-SHA-512";
    static final ScramCredential CREDENTIAL = new ScramCredential("c2FsdA==", "c3Q=", "c2U=", 4096);
    static final Ownership OWNERSHIP = new Ownership("team", "cluster.yaml", List.of());
    static final PartitionState STATE = PartitionState.ofReplicas(List.of(1, 2));
    static final Mirror MIRROR = new Mirror(LinkSamples.ID, LinkSamples.ORIGIN, MirrorState.PROMOTED, "");
    static final TopicLock LOCK = new TopicLock(topicId(0), 1, new Uuid(1, 1), 1, false);

    /// An image keeps no more deletions than this.
    private static final int MAX_DELETIONS = 1_000;

    private static final HeaderFilter FILTER = ((HeaderFilter.Result.Valid) HeaderFilter.parse("a = 'b'")).filter();

    private CrowdedCluster() {}

    /// Three nodes with `count` objects of each kind. The topic `plain` has no objects of other kinds.
    static ClusterImage with(int count) {
        var cluster = TestController.createWithNodes(1, 2, 3);
        cluster.create("plain", 1, 2);
        var records = new ArrayList<MetadataRecord>();
        for (int i = 0; i < count; i++) {
            addTopic(i, records);
            addUser(i, records);
        }
        for (int i = 0; i < MAX_DELETIONS; i++) records.add(new DeletionRecorded(deletion(i)));
        records.add(new TopicLockSet(LOCK, true));
        cluster.apply(records);
        return cluster.image();
    }

    private static void addTopic(int i, List<MetadataRecord> records) {
        var id = topicId(i);
        var name = "topic." + i;
        var partition = new PartitionId(id, 0);
        records.addAll(List.of(
                new TopicCreated(id, name),
                new PartitionCreated(id, 0, STATE),
                new ConfigSet(ConfigResource.topic(name), "retention.ms", "1000"),
                new TopicTombstone(new Uuid(11, i)),
                new ViewCreated(new TopicView("view." + i, viewId(i), id, FILTER)),
                new ViewCreatorSet(viewId(i), new Client("User:user-" + i, "")),
                new DeadLetterSourcesSet(id, DeadLetterSources.AUTOMATIC),
                new RemoteLogSet(partition, new RemoteLog(1, 0, null)),
                new TopicFollowed(id),
                new BackupAwaited(id, true),
                new LinkSet(link(i)),
                new MirrorSet(id, MIRROR),
                new MirrorPartitionSet(partition, LinkSamples.STATE),
                new ExportsSet(id, List.of(LinkSamples.EXPORT)),
                new OwnerSet(OwnedObject.topic(name), OWNERSHIP)));
    }

    private static void addUser(int i, List<MetadataRecord> records) {
        var name = "user-" + i;
        var principal = "User:" + name;
        var times = new DelegationToken.Times(0, 1_000, 2_000);
        records.addAll(List.of(
                new ScramSet(new ScramUser(name, SHA_256), CREDENTIAL),
                new ScramSet(new ScramUser(name, SHA_512), CREDENTIAL),
                new QuotaSet(QuotaEntity.ofClient(name, null), "producer_byte_rate", 1),
                new QuotaSet(QuotaEntity.ofTopicPrefix("tenant-" + i), DiskQuota.NAME, 1),
                new DiskQuotaExceeded("tenant-" + i, true),
                new AclAdded(new Uuid(13, i), acl(principal, "tenant-" + i)),
                new AclAdded(new Uuid(14, i), acl(principal, "shared")),
                new DelegationTokenSet(new DelegationToken(tokenId(i), principal, principal, List.of(), times)),
                new MetadataRecord.UserFollowed("user-" + i),
                new SessionRevoked(new Uuid(16, i), i == 0 ? -1 : 1_000)));
    }

    static Uuid topicId(int number) {
        return new Uuid(10, number);
    }

    static Uuid viewId(int number) {
        return new Uuid(12, number);
    }

    static Uuid tokenId(int number) {
        return new Uuid(15, number);
    }

    static Link link(int number) {
        return new Link(new Uuid(17, number), "link-" + number, LinkSamples.SPEC, LinkSamples.LINK.source());
    }

    static Acl acl(String principal, String prefix) {
        return new Acl(
                ResourcePattern.startingWith(ResourceType.TOPIC, prefix),
                principal,
                Acl.ANY_HOST,
                Operation.ALL,
                Acl.Permission.ALLOW);
    }

    static Deletion deletion(int number) {
        var saved = new Deletion.Saved(0, 0, 1, new TreeMap<>(), List.of(), List.of(), false, "", "");
        return new Deletion(Deletion.Kind.TOPIC, new Uuid(11, number), "gone-" + number, Uuid.ZERO_UUID, 0, 0, saved);
    }
}
