package io.millrace.metadata.controller;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.StoreCommand.FollowTopics;
import io.millrace.metadata.controller.ReplicaPlacement.Placed;
import io.millrace.metadata.history.EpochGaps;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.TopicFollowed;
import io.millrace.metadata.image.MetadataRecord.TopicTombstone;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreatorSet;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.PartitionId;
import io.millrace.model.Splits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// Decides how a read-only cluster follows the topics in the backups of another cluster, the source: their
/// partitions, remote logs, settings and views. Replicas and leaders are its own.
///
/// A topic that was deleted here does not come back, unlike a topic that the source has deleted and restored.
/// A topic or view whose name is in use here is not followed.
///
/// Invariants: a remote log never goes back, even if backups arrive out of order. Leader epochs are higher than
/// those of the source, because consumers wait for a leader whose epoch is at least that of their last record.
public final class FollowedTopics {

    /// A command ends with the first topic that reaches this number of records.
    static final int RECORDS_PER_COMMAND = 2_000;

    private final ClusterImage image;
    private final ClusterImage source;
    private final ReplicaPlacement placement;
    private final List<MetadataRecord> records = new ArrayList<>();

    private FollowedTopics(ClusterImage image, ClusterImage source) {
        this.image = image;
        this.source = source;
        this.placement = new ReplicaPlacement(image, image.topics().size());
    }

    /// The commands after which `image` has the topics of `source`, in the order in which they must be sent.
    /// A name that a deletion frees may need a second round. Empty if nothing differs.
    ///
    /// @param wallMs when the backup was taken; an older backup than the last undoes no deletion
    public static List<FollowTopics> commands(ClusterImage image, ClusterImage source, long wallMs) {
        boolean isNewest = wallMs > image.remoteLogs().clock().backupWallMs();
        var commands = new ArrayList<FollowTopics>();
        var batch = new ArrayList<MetadataRecord>();
        for (var id : image.remoteLogs().followed())
            if (source.wasDeleted(id) || (isNewest && isReplaced(image, source, id))) batch.add(new TopicTombstone(id));
        var trial = new FollowedTopics(image, source);
        for (var topic : byName(source)) {
            if (!isNewest && image.wasDeleted(topic.id())) continue;
            trial.records.clear();
            trial.follow(topic);
            if (!trial.records.isEmpty()) describe(source, topic, image.level(), batch);
            if (batch.size() < RECORDS_PER_COMMAND) continue;
            commands.add(new FollowTopics(batch));
            batch.clear();
        }
        if (!batch.isEmpty()) commands.add(new FollowTopics(batch));
        return commands;
    }

    /// A source that was restored to an earlier time has no tombstones of the topics that were created later.
    private static boolean isReplaced(ClusterImage image, ClusterImage source, Uuid id) {
        return image.level().includes(ClusterLevel.CONSISTENT_BACKUPS)
                && source.topic(id).isEmpty()
                && image.topic(id).flatMap(own -> source.topic(own.name())).isPresent();
    }

    /// The names of the topics and views of `source` that topics and views of this cluster hide.
    public static List<String> hiddenNames(ClusterImage image, ClusterImage source) {
        return source.readableTopics().stream()
                .filter(topic -> !topic.isInternal())
                .map(Topic::name)
                .filter(name -> image.readableTopic(name)
                        .filter(own -> !image.remoteLogs().followed().contains(own.id()))
                        .isPresent())
                .sorted()
                .toList();
    }

    /// Whether a followed topic has this setting from its source. Those about replicas are its own.
    static boolean isFollowed(String setting) {
        return !setting.equals(TopicSettings.REPLICATION_FACTOR.name())
                && !setting.equals(TopicSettings.MIN_INSYNC_REPLICAS.name());
    }

    /// Without internal topics.
    static List<Topic> byName(ClusterImage source) {
        return source.topics().stream()
                .filter(topic -> !topic.isInternal())
                .sorted(Comparator.comparing(Topic::name))
                .toList();
    }

    /// Adds the records that build a topic with its views, as far as a cluster at `level` can read them.
    static void describe(ClusterImage source, Topic topic, ClusterLevel level, List<MetadataRecord> records) {
        var id = topic.id();
        records.add(new TopicCreated(id, topic.name()));
        for (int i = 0; i < topic.partitions().size(); i++)
            records.add(new PartitionCreated(id, i, topic.partitions().get(i)));
        if (level.includes(ClusterLevel.SPLITS))
            for (var split : topic.splits().all()) records.add(new SplitChanged(id, split));
        source.remoteLogs()
                .ofTopic(id)
                .forEach((index, log) -> records.add(new RemoteLogSet(new PartitionId(id, index), log)));
        var resource = ConfigResource.topic(topic.name());
        new TreeMap<>(source.config(resource))
                .forEach((name, value) -> records.add(new ConfigSet(resource, name, value)));
        var deadLetters = source.provenance().deadLetterTopics().get(id);
        if (deadLetters != null) records.add(new DeadLetterSourcesSet(id, deadLetters));
        for (var view : source.viewsOf(id)) describe(source, view, records);
    }

    private static void describe(ClusterImage source, TopicView view, List<MetadataRecord> records) {
        records.add(new ViewCreated(view));
        var creator = source.provenance().viewCreators().get(view.id());
        if (creator != null) records.add(new ViewCreatorSet(view.id(), creator));
    }

    /// @param source has the topics of a [FollowTopics]
    static List<MetadataRecord> decide(ClusterImage image, ClusterImage source) {
        var records = new ArrayList<MetadataRecord>();
        for (var id : image.remoteLogs().followed()) {
            if (!source.wasDeleted(id)) continue;
            records.add(new TopicDeleted(id));
            if (image.level().includes(ClusterLevel.CONSISTENT_BACKUPS)) records.add(new TopicTombstone(id));
        }
        var rules = new FollowedTopics(image.after(records, image.index()), source);
        byName(source).forEach(rules::follow);
        records.addAll(rules.records);
        return records;
    }

    private void follow(Topic topic) {
        var id = topic.id();
        boolean exists = image.remoteLogs().followed().contains(id);
        boolean wasDeletedHere = image.wasDeleted(id) && !image.wasDeletedBySource(id);
        if (!exists && (wasDeletedHere || image.readableTopic(topic.name()).isPresent())) return;
        var own = image.topic(id).map(Topic::partitions).orElse(List.of());
        int missing = Math.max(0, topic.partitions().size() - own.size());
        List<PartitionState> added = List.of();
        if (missing > 0) {
            if (!(placement.placeEvenly(missing, placement.defaultFactor()) instanceof Placed(var placed))) return;
            added = placed;
        }
        if (!exists) records.addAll(List.of(new TopicCreated(id, topic.name()), new TopicFollowed(id)));
        followPartitions(topic, own, added);
        if (image.level().includes(ClusterLevel.SPLITS)) followSplits(topic);
        followRemoteLogs(id);
        followSettings(ConfigResource.topic(topic.name()));
        followViews(id);
        var deadLetters = source.provenance().deadLetterSources(id);
        if (!deadLetters.equals(image.provenance().deadLetterSources(id)))
            records.add(new DeadLetterSourcesSet(id, deadLetters));
    }

    private void followPartitions(Topic topic, List<PartitionState> own, List<PartitionState> added) {
        for (int i = 0; i < topic.partitions().size(); i++) {
            int sourceEpoch = topic.partitions().get(i).leaderEpoch();
            if (i >= own.size()) {
                var state = added.get(i - own.size());
                state = state.withInitialEligibleLeaders(MinInSyncReplicas.of(image, topic.name(), state));
                records.add(
                        new PartitionCreated(topic.id(), i, inEpochAbove(sourceEpoch, state, state.partitionEpoch())));
            } else if (own.get(i).leaderEpoch() <= sourceEpoch) {
                var state = own.get(i);
                records.add(new PartitionChanged(
                        topic.id(), i, inEpochAbove(sourceEpoch, state, state.partitionEpoch() + 1)));
            }
        }
    }

    private static PartitionState inEpochAbove(int sourceEpoch, PartitionState state, int partitionEpoch) {
        return new PartitionState(
                state.replicas(),
                state.inSync(),
                state.eligibleLeaders(),
                state.leader(),
                Math.addExact(sourceEpoch, EpochGaps.RESTORE),
                partitionEpoch,
                state.move(),
                state.verification());
    }

    /// A source that was restored uses versions again, so a final split counts as newer in any case.
    private void followSplits(Topic topic) {
        var known = image.topic(topic.id()).map(Topic::splits).orElse(Splits.NONE);
        for (var split : topic.splits().all()) {
            boolean isNewer = known.find(split.parent(), split.from())
                    .map(own -> split.isFinal() == own.isFinal() ? split.version() > own.version() : split.isFinal())
                    .orElse(true);
            if (isNewer) records.add(new SplitChanged(topic.id(), split));
        }
    }

    private void followRemoteLogs(Uuid topic) {
        source.remoteLogs().ofTopic(topic).forEach((index, log) -> {
            var partition = new PartitionId(topic, index);
            var own = image.remoteLogs().of(partition);
            boolean isNewer = log.version() == own.version()
                    ? log.startOffset() > own.startOffset()
                    : log.version() > own.version();
            if (isNewer)
                records.add(new RemoteLogSet(
                        partition,
                        new RemoteLog(log.version(), Math.max(log.startOffset(), own.startOffset()), log.objects())));
        });
    }

    private void followSettings(ConfigResource topic) {
        var own = image.config(topic);
        var wanted = source.config(topic);
        var names = new TreeSet<>(own.keySet());
        names.addAll(wanted.keySet());
        for (var name : names) {
            var value = wanted.get(name);
            if (!isFollowed(name) || Objects.equals(value, own.get(name))) continue;
            records.add(value == null ? new ConfigUnset(topic, name) : new ConfigSet(topic, name, value));
        }
    }

    private void followViews(Uuid topic) {
        for (var view : image.viewsOf(topic))
            if (image.remoteLogs().followed().contains(view.id())
                    && source.view(view.id()).isEmpty()) records.add(new ViewDeleted(view.id()));
        for (var view : source.viewsOf(topic)) {
            if (image.readableTopic(view.name()).isPresent()) continue;
            describe(source, view, records);
            records.add(new TopicFollowed(view.id()));
        }
    }
}
