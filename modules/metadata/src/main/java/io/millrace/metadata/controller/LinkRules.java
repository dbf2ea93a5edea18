package io.millrace.metadata.controller;

import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.command.LinkCommand.AdvancePromotion;
import io.millrace.metadata.command.LinkCommand.AdvanceRewind;
import io.millrace.metadata.command.LinkCommand.AlterLink;
import io.millrace.metadata.command.LinkCommand.BeginPromotion;
import io.millrace.metadata.command.LinkCommand.CopyAcls;
import io.millrace.metadata.command.LinkCommand.CreateLink;
import io.millrace.metadata.command.LinkCommand.DeleteLink;
import io.millrace.metadata.command.LinkCommand.FailOver;
import io.millrace.metadata.command.LinkCommand.FollowDeadLetters;
import io.millrace.metadata.command.LinkCommand.FollowSource;
import io.millrace.metadata.command.LinkCommand.OfLink;
import io.millrace.metadata.command.LinkCommand.PartitionUpdate;
import io.millrace.metadata.command.LinkCommand.PauseLink;
import io.millrace.metadata.command.LinkCommand.ReplaceSource;
import io.millrace.metadata.command.LinkCommand.ResumeLink;
import io.millrace.metadata.command.LinkCommand.Reverse;
import io.millrace.metadata.command.LinkCommand.RollBackPromotion;
import io.millrace.metadata.command.LinkCommand.SetExports;
import io.millrace.metadata.command.LinkCommand.SetForwarding;
import io.millrace.metadata.command.LinkCommand.Unfence;
import io.millrace.metadata.command.LinkCommand.UpdateMirrorPartitions;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecord.LinkSet;
import io.millrace.metadata.image.MetadataRecord.MirrorPartitionSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.access.Acl;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// Decides the commands about links. Those about the states of mirrors go on to [CutoverRules] and [RewindRules].
final class LinkRules {

    /// Each link has connections and timers on every event loop.
    private static final int MAX_LINKS = 1_000;

    private final MirrorCreation creation;
    private final RewindRules rewinds;

    LinkRules(MirrorCreation creation) {
        this.creation = creation;
        this.rewinds = new RewindRules(creation);
    }

    ControllerResult decide(ClusterImage image, LinkCommand command) {
        if (!image.level().includes(ClusterLevel.LINKS))
            return ControllerResult.refused(
                    Errors.UNSUPPORTED_VERSION, "links need a newer feature level: type `millrace cluster upgrade`");
        return switch (command) {
            case CreateLink(var link) -> create(image, link);
            case UpdateMirrorPartitions(var updates) -> update(image, updates);
            case SetExports(var exports) -> ExportRules.set(image, exports);
            case Unfence(var topics) -> ControllerResult.done(ExportRules.lift(image, topics));
            case OfLink ofLink ->
                image.links()
                        .find(ofLink.link())
                        .map(link -> decide(image, link, ofLink))
                        .orElseGet(() -> ControllerResult.refused(Errors.RESOURCE_NOT_FOUND, "the link was deleted"));
        };
    }

    private ControllerResult decide(ClusterImage image, Link link, OfLink command) {
        return switch (command) {
            case AlterLink alter ->
                set(link.with(alter.spec(), new Link.Source(link.source().clusterId(), alter.sealedConfig()))
                        .withStarts(alter.starts()));
            case ReplaceSource replace -> replaceSource(image, link, replace.clusterId());
            case PauseLink _ ->
                CutoverRules.isPromoting(image, link)
                        ? ControllerResult.refused(
                                Errors.INVALID_REQUEST, "a promotion is in progress: wait for its end")
                        : set(link.withPaused(true));
            case ResumeLink resume -> RewindRules.resume(image, link, resume);
            case SetForwarding forwarding ->
                link.mode() == Link.Mode.ENDED
                        ? ControllerResult.refused(
                                Errors.INVALID_REQUEST, "the topics of this link take writes themselves")
                        : set(link.with(forwarding.isOn() ? Link.Mode.FORWARDING : Link.Mode.COPYING));
            case DeleteLink _ -> CutoverRules.delete(image, link);
            case FollowSource follow -> creation.follow(image, link, follow);
            case FollowDeadLetters follow ->
                ControllerResult.done(
                        image.links().isReadOnly(follow.topic())
                                ? List.of(new MetadataRecord.DeadLetterSourcesSet(follow.topic(), follow.sources()))
                                : List.of());
            case CopyAcls copy -> copyAcls(image, link, copy.acls());
            case BeginPromotion begin -> CutoverRules.begin(image, link, begin);
            case AdvancePromotion advance -> CutoverRules.advance(image, link, advance);
            case RollBackPromotion rollback -> CutoverRules.rollBack(image, link, rollback);
            case FailOver failover -> CutoverRules.failOver(image, link, failover);
            case Reverse reverse -> RewindRules.reverse(image, link, reverse.topics());
            case AdvanceRewind advance -> rewinds.advance(image, advance);
        };
    }

    private static ControllerResult create(ClusterImage image, Link link) {
        if (image.links().find(link.id()).isPresent()) return ControllerResult.done(List.of());
        if (image.links().find(link.name()).isPresent())
            return ControllerResult.refused(Errors.DUPLICATE_RESOURCE, "link " + link.name() + " already exists");
        if (image.links().all().size() >= MAX_LINKS)
            return ControllerResult.refused(
                    Errors.INVALID_REQUEST, "the cluster has " + MAX_LINKS + " links, the limit");
        return set(link);
    }

    /// The leaders of the mirrors find out how their logs differ. The log of delayed records is always another
    /// log.
    private static ControllerResult replaceSource(ClusterImage image, Link link, String clusterId) {
        var lost = link.source().clusterId();
        if (lost.equals(clusterId)) return ControllerResult.done(List.of());
        var records = new ArrayList<MetadataRecord>();
        records.add(new LinkSet(
                link.with(link.spec(), new Link.Source(clusterId, link.source().sealedConfig()))));
        for (var topic : MirroredTopic.of(image, link.id(), _ -> true))
            records.add(new MetadataRecord.MirrorSet(topic.id(), topic.mirror().withRestoredCluster(lost, clusterId)));
        var stop = new MirrorPartition.Stop(
                MirrorPartition.Stop.Kind.DIVERGED, -1, "the source was restored, and may lack some that were copied");
        for (var id : MirroredTopic.delayLogOf(image, link.id())
                .map(MirroredTopic::partitions)
                .orElse(List.of()))
            records.add(new MirrorPartitionSet(id, image.links().partition(id).withStop(stop)));
        return ControllerResult.done(records);
    }

    private static ControllerResult set(Link link) {
        return ControllerResult.done(List.of(new LinkSet(link)));
    }

    private static ControllerResult update(ClusterImage image, List<PartitionUpdate> updates) {
        var records = new ArrayList<MetadataRecord>();
        for (var update : updates) {
            var id = update.partition();
            var state = image.partition(id).orElse(null);
            if (state == null || state.leaderEpoch() != update.leaderEpoch()) continue;
            if (image.links().mirror(id.topicId()) == null
                    || !image.links().partition(id).equals(update.expected())) continue;
            if (!update.state().equals(update.expected())) records.add(new MirrorPartitionSet(id, update.state()));
            if (update.minEpoch() > state.leaderEpoch())
                records.add(new PartitionChanged(id.topicId(), id.index(), state.inEpoch(update.minEpoch())));
        }
        return ControllerResult.done(records);
    }

    private static ControllerResult copyAcls(ClusterImage image, Link link, List<Acl> acls) {
        var existing = new TreeMap<>(image.accessControl().acls().byId());
        var missing = new LinkedHashSet<>(acls);
        var records = new ArrayList<MetadataRecord>();
        existing.forEach((id, acl) -> {
            if (!missing.remove(acl) && link.owns(id)) records.add(new AclRemoved(id));
        });
        if (existing.size() - records.size() + missing.size() > AclRules.MAX_ACLS)
            return ControllerResult.refused(
                    Errors.POLICY_VIOLATION, "the cluster would have more than " + AclRules.MAX_ACLS + " ACLs");
        long number = 0;
        for (var acl : missing) {
            while (existing.containsKey(link.ownedId(number))) number++;
            records.add(new AclAdded(link.ownedId(number++), acl));
        }
        return ControllerResult.done(records);
    }
}
