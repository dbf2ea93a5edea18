package io.millrace.metadata.controller;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.LinkCommand.AdvanceRewind;
import io.millrace.metadata.command.LinkCommand.Creation;
import io.millrace.metadata.command.LinkCommand.ResumeLink;
import io.millrace.metadata.command.LinkCommand.ReversedTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.LinkSet;
import io.millrace.metadata.image.MetadataRecord.MirrorPartitionSet;
import io.millrace.metadata.image.MetadataRecord.MirrorSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.MirrorState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Decides how a topic gives up the records that its source lacks: after a reversal, or when a mirror has
/// diverged.
///
/// Invariant: a topic is truncated or replaced only when these records are committed in another topic.
final class RewindRules {

    private static final String SAVED_SUFFIX = ".unreplicated";
    private static final String ARCHIVE_SUFFIX = ".archived";

    /// For the suffix and a number.
    private static final int MAX_SUFFIX_CHARS = SAVED_SUFFIX.length() + 8;

    private final MirrorCreation creation;

    RewindRules(MirrorCreation creation) {
        this.creation = creation;
    }

    static ControllerResult reverse(ClusterImage image, Link link, List<ReversedTopic> topics) {
        var records = new ArrayList<MetadataRecord>();
        for (var reversed : topics) {
            var topic = image.topic(reversed.id()).orElse(null);
            if (topic == null || topic.isInternal() || image.links().isReadOnly(topic.id())) continue;
            records.add(new MirrorSet(topic.id(), new Mirror(link.id(), reversed.origin(), MirrorState.REVERSING, "")));
            // the new source has deleted the jobs that its workers have finished meanwhile
            boolean isQueue = !image.ownPolicy(topic.name()).consumers().isEmpty();
            for (int index = 0; index < topic.partitions().size(); index++) {
                var fork = index < reversed.forks().size()
                        ? reversed.forks().get(index)
                        : new Fork(0, List.of(), -1, -1, 0);
                var state = new MirrorPartition(isQueue, Math.max(fork.contactMs(), 0), null, fork, false);
                records.add(new MirrorPartitionSet(new PartitionId(topic.id(), index), state));
            }
            records.addAll(ExportRules.lift(image, List.of(topic.id())));
        }
        records.add(new LinkSet(
                link.withPaused(false).with(link.mode() == Link.Mode.ENDED ? Link.Mode.COPYING : link.mode())));
        return ControllerResult.done(records);
    }

    static ControllerResult resume(ClusterImage image, Link link, ResumeLink command) {
        var records = new ArrayList<MetadataRecord>();
        var wanted = new HashSet<>(command.topics());
        for (var topic : MirroredTopic.of(image, link.id(), state -> state == MirrorState.COPYING)) {
            if (!wanted.contains(topic.id())) continue;
            boolean rewinds = false;
            for (var id : topic.partitions()) {
                var before = image.links().partition(id);
                var after = repaired(before, command.repair());
                if (!after.equals(before)) records.add(new MirrorPartitionSet(id, after));
                rewinds |= after.fork() != null;
            }
            if (rewinds) records.add(new MirrorSet(topic.id(), topic.mirror().with(MirrorState.REVERSING)));
        }
        records.add(new LinkSet(link.withPaused(false)));
        return ControllerResult.done(records);
    }

    /// A diverged partition does not simply try again: the source may have deleted the records that show the
    /// difference.
    private static MirrorPartition repaired(MirrorPartition partition, LinkRequest.Repair repair) {
        var stop = partition.stop();
        if (stop == null) return partition;
        return switch (stop.kind()) {
            case GAP, PURGED ->
                repair == LinkRequest.Repair.SKIP_GAP
                        ? new MirrorPartition(true, MirrorPartition.NEVER, null, null, false)
                        : partition;
            case DIVERGED ->
                repair == LinkRequest.Repair.TRUNCATE
                        ? partition.withFork(Fork.at(Math.max(stop.offset(), 0)))
                        : partition;
            case INVALID -> partition.withStop(null);
            case PURGED_MARKER -> partition;
        };
    }

    ControllerResult advance(ClusterImage image, AdvanceRewind command) {
        var topic = MirroredTopic.find(image, command.topic()).orElse(null);
        if (topic == null || topic.state() != command.from()) return ControllerResult.done(List.of());
        var records = new ArrayList<MetadataRecord>();
        if (topic.state() == MirrorState.SAVING || topic.state() == MirrorState.ARCHIVING) {
            var receiver = receiverOf(image, topic).orElse(null);
            // somebody has deleted it
            if (receiver == null)
                return ControllerResult.done(
                        List.of(new MirrorSet(topic.id(), topic.mirror().with(MirrorState.REVERSING))));
            if (!receiver.isComplete(image))
                return ControllerResult.refused(
                        Errors.INVALID_REQUEST, "records are being saved in " + receiver.name());
            records.add(new MirrorSet(receiver.id(), null));
            CutoverRules.endCopyingEpochs(receiver.topic(), records);
        }
        var created = command.creation();
        if (created == null)
            return command.to() == MirrorState.TRUNCATING
                    ? truncate(image, topic, records)
                    : endTruncation(image, topic);
        return command.to() == MirrorState.COPYING
                ? creation.replace(image, topic, created, records)
                : save(image, topic, command.to(), created, records);
    }

    /// The topic in which the records of `topic` are being saved.
    static Optional<MirroredTopic> receiverOf(ClusterImage image, MirroredTopic topic) {
        return MirroredTopic.of(image, topic.mirror().link(), state -> state == MirrorState.RECEIVING).stream()
                .filter(receiver -> receiver.origin().topicId().equals(topic.id()))
                .findFirst();
    }

    private ControllerResult save(
            ClusterImage image,
            MirroredTopic topic,
            MirrorState state,
            Creation created,
            List<MetadataRecord> records) {
        boolean isArchive = state == MirrorState.ARCHIVING;
        var name = unusedName(image, topic.name(), isArchive ? ARCHIVE_SUFFIX : SAVED_SUFFIX);
        var link = topic.mirror().link();
        var origin = new Mirror.Origin(topic.name(), topic.id(), List.of(image.clusterId()));
        records.add(new MirrorSet(created.id(), new Mirror(link, origin, MirrorState.RECEIVING, "")));
        var savedTopic = isArchive ? topic.mirror().savedTopic() : name;
        records.add(new MirrorSet(topic.id(), new Mirror(link, topic.origin(), state, savedTopic)));
        // reading the saved records needs the right to read the topic, as with dead letters
        var sources = new ArrayList<>(List.of(DeadLetterSource.claimed(topic.topic())));
        for (var source : image.provenance().deadLetterSources(topic.id()).all()) sources.add(source.asClaimed());
        records.add(new MetadataRecord.DeadLetterSourcesSet(created.id(), DeadLetterSources.NONE.with(sources, image)));
        return creation.create(image, name, created, TopicSettings.WITHOUT_RETENTION, records);
    }

    /// Begins like the name of the topic, so that ACLs and quotas by prefix cover it.
    private static String unusedName(ClusterImage image, String topic, String suffix) {
        var first = topic.substring(0, Math.min(topic.length(), TopicNameRules.MAX_LENGTH - MAX_SUFFIX_CHARS)) + suffix;
        var name = first;
        for (int number = 2; image.readableTopic(name).isPresent(); number++) name = first + "-" + number;
        return name;
    }

    /// Each replica truncates when the new leader epoch begins.
    private static ControllerResult truncate(ClusterImage image, MirroredTopic topic, List<MetadataRecord> records) {
        records.add(new MirrorSet(topic.id(), topic.mirror().with(MirrorState.TRUNCATING)));
        for (var id : topic.partitions())
            records.add(new PartitionChanged(
                    topic.id(),
                    id.index(),
                    image.partition(id).orElseThrow().nextEpoch().asUnclean(image.level())));
        return ControllerResult.done(records);
    }

    private static ControllerResult endTruncation(ClusterImage image, MirroredTopic topic) {
        var records = new ArrayList<MetadataRecord>();
        records.add(new MirrorSet(topic.id(), topic.mirror().with(MirrorState.COPYING)));
        for (var id : topic.partitions()) {
            var state = image.links().partition(id);
            if (state.fork() != null)
                records.add(new MirrorPartitionSet(id, state.withFork(null).withStop(null)));
        }
        return ControllerResult.done(records);
    }
}
