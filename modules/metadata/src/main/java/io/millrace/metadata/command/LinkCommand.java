package io.millrace.metadata.command;

import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.access.Acl;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.MirrorState;
import java.util.List;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Commands about links and mirrors. They are answered with [ControllerResponse.Done] or
/// [ControllerResponse.Refused], and repeating them does no harm.
public sealed interface LinkCommand extends ControllerCommand {

    /// A command that is refused unless its link exists.
    sealed interface OfLink extends LinkCommand {

        Uuid link();
    }

    record CreateLink(Link link) implements LinkCommand {}

    record AlterLink(Uuid link, LinkSpec spec, String sealedConfig, SortedMap<String, Link.Start> starts)
            implements OfLink {}

    /// The source of a link was restored, as the cluster with this id.
    record ReplaceSource(Uuid link, String clusterId) implements OfLink {}

    record PauseLink(Uuid link) implements OfLink {}

    /// Ends a pause, and the stops of the partitions of `topics`.
    record ResumeLink(Uuid link, List<Uuid> topics, LinkRequest.Repair repair) implements OfLink {}

    record SetForwarding(Uuid link, boolean isOn) implements OfLink {}

    /// Also fails the remaining mirrors over.
    record DeleteLink(Uuid link) implements OfLink {}

    /// Creates mirrors, or gives them the partitions, splits and settings of their sources. Answered with
    /// [ControllerResponse.TopicsCreated], which has the topics for which that fails.
    record FollowSource(Uuid link, List<SourceTopic> topics, CreationDefaults defaults) implements OfLink {

        /// Whether any topic has a split that is new or has changed.
        public boolean hasSplits() {
            return topics.stream().anyMatch(topic -> !topic.splits().isEmpty());
        }
    }

    /// @param id       of the mirror; a new id if it is to be created
    /// @param name     of the mirror
    /// @param settings all that `MirrorSettings.isFollowed`
    /// @param splits   those that are new or have changed
    record SourceTopic(
            Uuid id,
            String name,
            Mirror.Origin origin,
            int partitions,
            SortedMap<String, String> settings,
            List<Split> splits) {}

    /// Gives the mirror of a dead-letter topic its sources, from which rights follow.
    record FollowDeadLetters(Uuid link, Uuid topic, DeadLetterSources sources) implements OfLink {}

    /// Replaces the ACLs that the link has created.
    record CopyAcls(Uuid link, List<Acl> acls) implements OfLink {}

    record BeginPromotion(Uuid link, List<Uuid> topics, long timeoutMs, boolean endsLink) implements OfLink {}

    /// Takes all mirrors of a promotion to their next state, provided that they still have so many partitions.
    ///
    /// @param state [MirrorState#HOLDING] or [MirrorState#PROMOTED]
    record AdvancePromotion(Uuid link, long attempt, int partitions, MirrorState state) implements OfLink {}

    record RollBackPromotion(Uuid link, long attempt, String reason) implements OfLink {}

    record FailOver(Uuid link, List<Uuid> topics, boolean endsLink) implements OfLink {}

    /// Ordinary topics become [MirrorState#REVERSING].
    record Reverse(Uuid link, List<ReversedTopic> topics) implements OfLink {}

    /// @param forks by partition number
    record ReversedTopic(Uuid id, Mirror.Origin origin, List<Fork> forks) {}

    /// Ends one state of a mirror that [MirrorState#isRewinding], unless the mirror is in another state.
    ///
    /// @param creation for [MirrorState#SAVING] and [MirrorState#ARCHIVING], the topic that receives the records;
    ///                 for [MirrorState#COPYING], the topic that replaces the mirror, or null if it stays
    record AdvanceRewind(
            Uuid link,
            Uuid topic,
            MirrorState from,
            MirrorState to,
            @Nullable Creation creation) implements OfLink {}

    record Creation(Uuid id, int partitions, CreationDefaults defaults) {}

    /// Leaders change their partitions.
    record UpdateMirrorPartitions(List<PartitionUpdate> updates) implements LinkCommand {}

    /// Has no effect unless the partition still has `leaderEpoch` and the state `expected`.
    ///
    /// @param minEpoch the leader epoch is raised to it
    record PartitionUpdate(
            PartitionId partition, int leaderEpoch, int minEpoch, MirrorPartition expected, MirrorPartition state) {}

    /// Another cluster changes what it asks of topics.
    ///
    /// @param exports by topic id
    record SetExports(SortedMap<Uuid, Export> exports) implements LinkCommand {}

    /// Lifts all that other clusters have asked of these topics.
    record Unfence(List<Uuid> topics) implements LinkCommand {}
}
