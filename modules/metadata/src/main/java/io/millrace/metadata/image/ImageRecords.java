package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.BackupAwaited;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.Forked;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.RecoveryIndexSet;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.RestoringSet;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.StoreClockSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicFollowed;
import io.millrace.metadata.image.MetadataRecord.TopicTombstone;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreatorSet;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Converts an image to the records that rebuild it: the content of a snapshot.
final class ImageRecords {

    private ImageRecords() {}

    /// Sorted, so that equal contents give equal records. Most maps of an image are in the order of their keys.
    static List<MetadataRecord> of(ClusterImage image) {
        return of(image, image.topics());
    }

    /// The same without the records that create topics and partitions.
    static List<MetadataRecord> withoutTopics(ClusterImage image) {
        return of(image, List.of());
    }

    private static List<MetadataRecord> of(ClusterImage image, Collection<Topic> topics) {
        var records = new ArrayList<MetadataRecord>();
        var properties = image.properties();
        if (!properties.clusterId().isEmpty()) records.add(new ClusterCreated(properties.clusterId()));
        sorted(properties.features()).forEach((name, level) -> records.add(new FeatureLevelSet(name, level)));
        // before the partitions, which have skipped their epochs already
        properties.forks().forEach(fork -> records.add(new Forked(fork)));
        if (properties.nextProducerId() > 0)
            records.add(new ProducerIdsAllocated(ProducerIdsAllocated.NO_NODE, properties.nextProducerId()));
        if (properties.nextNodeId() > 1) records.add(new NodeIdAllocated((int) (properties.nextNodeId() - 1)));
        if (!properties.voters().isEmpty()) records.add(new VotersChanged(properties.voters()));
        if (!properties.tokenIds().equals(TokenIds.NONE))
            records.add(new MetadataRecord.TokenIdsSet(properties.tokenIds()));
        properties.removedNodes().forEach(id -> records.add(new NodeRemoved(id)));
        sorted(image.nodeMap()).values().forEach(node -> records.add(new NodeRegistered(node)));
        image.topicsImage().tombstones().all().forEach(id -> records.add(new TopicTombstone(id)));
        topics.stream().sorted(Comparator.comparing(Topic::name)).forEach(topic -> {
            records.add(new TopicCreated(topic.id(), topic.name()));
            for (int i = 0; i < topic.partitions().size(); i++) {
                records.add(
                        new PartitionCreated(topic.id(), i, topic.partitions().get(i)));
            }
            for (var split : topic.splits().all()) records.add(new MetadataRecord.SplitChanged(topic.id(), split));
        });
        image.views().stream()
                .sorted(Comparator.comparing(TopicView::name))
                .forEach(view -> records.add(new ViewCreated(view)));
        image.provenance().viewCreators().forEach((id, creator) -> records.add(new ViewCreatorSet(id, creator)));
        image.provenance()
                .deadLetterTopics()
                .forEach((id, sources) -> records.add(new DeadLetterSourcesSet(id, sources)));
        addRemoteLogs(image.remoteLogs(), records);
        image.links().addRecords(records);
        sorted(image.configMaps())
                .forEach((resource, settings) ->
                        sorted(settings).forEach((name, value) -> records.add(new ConfigSet(resource, name, value))));
        image.accessControl()
                .quotas()
                .forEach((entity, limits) ->
                        sorted(limits).forEach((name, limit) -> records.add(new QuotaSet(entity, name, limit))));
        for (var prefix : image.accessControl().exceededDiskQuotas().all())
            records.add(new DiskQuotaExceeded(prefix, true));
        image.accessControl()
                .scramCredentials()
                .forEach((user, credential) -> records.add(new ScramSet(user, credential)));
        image.accessControl().acls().byId().forEach((id, acl) -> records.add(new AclAdded(id, acl)));
        image.accessControl().delegationTokens().values().forEach(token -> records.add(new DelegationTokenSet(token)));
        image.accessControl()
                .revokedSessions()
                .forEach((id, expiryMs) -> records.add(new MetadataRecord.SessionRevoked(id, expiryMs)));
        for (var user : image.accessControl().followedUsers().keySet())
            records.add(new MetadataRecord.UserFollowed(user));
        var mode = image.accessControl().mode();
        if (!mode.equals(AccessControlMode.UNSET)) records.add(new MetadataRecord.AccessControlSet(mode));
        image.owners().forEach((object, ownership) -> records.add(new MetadataRecord.OwnerSet(object, ownership)));
        return List.copyOf(records);
    }

    private static void addRemoteLogs(RemoteLogs logs, List<MetadataRecord> records) {
        if (!logs.clock().equals(StoreClock.NONE)) records.add(new StoreClockSet(logs.clock()));
        if (logs.isRestoring()) records.add(new RestoringSet(true));
        if (logs.isRecovering()) records.add(new RecoveryIndexSet(logs.recoveryIndex()));
        for (var topic : logs.awaitingBackup()) records.add(new BackupAwaited(topic, true));
        for (var lock : logs.undo().locks()) records.add(new MetadataRecord.TopicLockSet(lock, true));
        for (var deletion : logs.undo().deletions()) records.add(new MetadataRecord.DeletionRecorded(deletion));
        for (var topic : logs.followed()) records.add(new TopicFollowed(topic));
        for (var topic : new TreeSet<>(logs.topics()))
            logs.ofTopic(topic)
                    .forEach((index, log) -> records.add(new RemoteLogSet(new PartitionId(topic, index), log)));
    }

    private static <K extends Comparable<? super K>, V> Map<K, V> sorted(Map<K, V> map) {
        return new TreeMap<>(map);
    }
}
