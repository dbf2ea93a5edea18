package io.millrace.metadata.controller;

import io.millrace.metadata.command.LinkCommand.AdvancePromotion;
import io.millrace.metadata.command.LinkCommand.BeginPromotion;
import io.millrace.metadata.command.LinkCommand.FailOver;
import io.millrace.metadata.command.LinkCommand.RollBackPromotion;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.LinkRemoved;
import io.millrace.metadata.image.MetadataRecord.LinkSet;
import io.millrace.metadata.image.MetadataRecord.MirrorPartitionSet;
import io.millrace.metadata.image.MetadataRecord.MirrorSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.Topic;
import io.millrace.model.link.MirrorState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Decides promotions and failovers, which detach mirrors from their sources.
///
/// Invariants:
///
/// 1. A link has one promotion at a time. Its mirrors change their state together, so no transaction is cut.
/// 2. A detached partition has a new leader epoch, so a leader that still copies commits nothing more.
final class CutoverRules {

    private CutoverRules() {}

    static boolean isPromoting(ClusterImage image, Link link) {
        return !promoting(image, link).isEmpty();
    }

    private static List<MirroredTopic> promoting(ClusterImage image, Link link) {
        return MirroredTopic.of(image, link.id(), MirrorState::isPromoting);
    }

    static ControllerResult begin(ClusterImage image, Link link, BeginPromotion command) {
        var topics = selected(image, link, command.topics(), command.endsLink());
        if (link.isPaused()) return invalid("the link is paused: type `millrace link resume " + link.name() + "`");
        if (isPromoting(image, link))
            return topics.equals(promoting(image, link))
                    ? ControllerResult.done(List.of())
                    : invalid("another promotion is in progress: wait for its end");
        var records = new ArrayList<MetadataRecord>();
        for (var topic : topics) {
            if (topic.state().isRewinding()) return stillRewinding(topic);
            records.add(new MirrorSet(topic.id(), topic.mirror().with(MirrorState.CATCHING_UP)));
        }
        var promotion = new Link.Promotion(link.promotion().attempt() + 1, command.timeoutMs(), command.endsLink(), "");
        if (!topics.isEmpty()) records.add(new LinkSet(link.with(promotion)));
        else if (command.endsLink()) records.add(new LinkSet(link.with(Link.Mode.ENDED)));
        return ControllerResult.done(records);
    }

    static ControllerResult advance(ClusterImage image, Link link, AdvancePromotion command) {
        var topics = promoting(image, link);
        int partitions = topics.stream()
                .mapToInt(topic -> topic.topic().partitions().size())
                .sum();
        if (command.attempt() != link.promotion().attempt() || partitions != command.partitions())
            return invalid("the promotion has changed");
        var records = new ArrayList<MetadataRecord>();
        for (var topic : topics) change(topic, command.state(), records);
        if (command.state().isDetached() && link.promotion().endsLink())
            records.add(new LinkSet(link.with(Link.Mode.ENDED)));
        return ControllerResult.done(records);
    }

    static ControllerResult rollBack(ClusterImage image, Link link, RollBackPromotion command) {
        var promotion = link.promotion();
        var records = new ArrayList<MetadataRecord>();
        if (command.attempt() != promotion.attempt() || !isPromoting(image, link))
            return ControllerResult.done(records);
        for (var topic : promoting(image, link)) change(topic, MirrorState.COPYING, records);
        records.add(new LinkSet(
                link.with(new Link.Promotion(promotion.attempt(), promotion.timeoutMs(), false, command.reason()))));
        return ControllerResult.done(records);
    }

    static ControllerResult failOver(ClusterImage image, Link link, FailOver command) {
        var topics = selected(image, link, command.topics(), command.endsLink());
        return failOver(image, topics, List.of(new LinkSet(command.endsLink() ? link.with(Link.Mode.ENDED) : link)));
    }

    static ControllerResult delete(ClusterImage image, Link link) {
        var last = new ArrayList<MetadataRecord>(List.of(new LinkRemoved(link.id())));
        var delayLog = MirroredTopic.delayLogOf(image, link.id());
        if (delayLog.isPresent()) {
            for (var topic : MirroredTopic.of(image, link.id(), _ -> true))
                if (topic.hasDelays(image) && !topic.isComplete(image))
                    return invalid(
                            "the link has the delayed records of %s: first type `millrace link promote %2$s` or `millrace link failover %2$s`"
                                    .formatted(topic.name(), link.name()));
            last.add(new TopicDeleted(delayLog.get().id()));
        }
        return failOver(image, selected(image, link, List.of(), true), last);
    }

    private static ControllerResult failOver(
            ClusterImage image, List<MirroredTopic> topics, List<MetadataRecord> last) {
        var records = new ArrayList<MetadataRecord>();
        for (var topic : topics) {
            // some replicas have removed committed records, and others have not
            if (topic.state() == MirrorState.TRUNCATING) return stillRewinding(topic);
            if (topic.state().isRewinding()) {
                // the topic still has all its records, so an unfinished copy of them is not needed
                RewindRules.receiverOf(image, topic)
                        .ifPresent(receiver -> records.add(new TopicDeleted(receiver.id())));
                for (var id : topic.partitions()) records.add(new MirrorPartitionSet(id, MirrorPartition.NEW));
            }
            change(topic, MirrorState.FAILED_OVER, records);
        }
        records.addAll(last);
        return ControllerResult.done(records);
    }

    private static List<MirroredTopic> selected(ClusterImage image, Link link, List<Uuid> ids, boolean isAll) {
        var wanted = new HashSet<>(ids);
        return MirroredTopic.of(image, link.id(), state -> state.isCopying() || state.isRewinding()).stream()
                .filter(topic -> isAll || wanted.contains(topic.id()))
                .toList();
    }

    private static void change(MirroredTopic topic, MirrorState state, List<MetadataRecord> records) {
        records.add(new MirrorSet(topic.id(), topic.mirror().with(state)));
        if (!state.isDetached()) return;
        endCopyingEpochs(topic.topic(), records);
        SplitRules.unseal(topic.topic(), records);
    }

    /// Nothing is copied in epoch 0. The replicas may not have created their logs then, which in a later epoch
    /// they would take for a loss.
    static void endCopyingEpochs(Topic topic, List<MetadataRecord> records) {
        for (int index = 0; index < topic.partitions().size(); index++) {
            var state = topic.partitions().get(index);
            if (state.leaderEpoch() > 0) records.add(new PartitionChanged(topic.id(), index, state.nextEpoch()));
        }
    }

    private static ControllerResult stillRewinding(MirroredTopic topic) {
        return invalid(
                topic.name() + " is still removing the records that its source lacks: try again when it is copying");
    }

    private static ControllerResult invalid(String message) {
        return ControllerResult.refused(Errors.INVALID_REQUEST, message);
    }
}
