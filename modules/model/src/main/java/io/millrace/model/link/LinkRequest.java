package io.millrace.model.link;

import org.jspecify.annotations.Nullable;

/// What an operator asks about the links of a cluster. [Describe] needs the right to describe the cluster, and all
/// other requests the right to alter it. Any request may be answered with [LinkAnswer.Failed].
///
/// The `topics` of a request select by the names in this cluster.
public sealed interface LinkRequest {

    /// Checks the source and creates a link; answered with [LinkAnswer.Plan]. That waits a few seconds for the
    /// mirrors.
    record Create(String name, LinkSpec spec, SourceConfig config, boolean isDryRun) implements LinkRequest {

        /// The check that follows this request.
        public Check check() {
            return isDryRun ? new Check(name, spec, config) : new Check(name);
        }
    }

    /// Changes a link; answered with [LinkAnswer.Statuses]. The source cluster and the prefix cannot change.
    ///
    /// @param config null to keep the credentials
    record Alter(String name, LinkSpec spec, @Nullable SourceConfig config) implements LinkRequest {}

    /// Answered with [LinkAnswer.Statuses].
    ///
    /// @param name null for all links
    record Describe(@Nullable String name) implements LinkRequest {}

    /// Stops all traffic with the source; answered with [LinkAnswer.Statuses].
    record Pause(String name) implements LinkRequest {}

    /// Ends a pause, and lets the stopped partitions of `topics` try again; answered with [LinkAnswer.Statuses].
    record Resume(String name, NamePatterns topics, Repair repair) implements LinkRequest {}

    /// What a stopped partition may give up in order to go on.
    enum Repair {
        NONE,
        /// Records that the source has deleted before they were copied.
        SKIP_GAP,
        /// Records that the source has lost after they were copied. They are first saved in a topic.
        TRUNCATE
    }

    /// Deletes a link, after a [Failover] of its remaining mirrors; answered with [LinkAnswer.Done].
    record Delete(String name) implements LinkRequest {}

    /// Starts or ends the forwarding of writes to the source; answered with [LinkAnswer.Statuses].
    record Forward(String name, boolean isOn) implements LinkRequest {}

    /// Begins a planned cutover; answered with [LinkAnswer.Statuses]. The cluster goes on by itself until the
    /// mirrors are [MirrorState#PROMOTED], or [MirrorState#COPYING] again after the timeout.
    record Promote(String name, NamePatterns topics, long timeoutMs) implements LinkRequest {}

    /// Makes mirrors writable without the source; answered with [LinkAnswer.Statuses]. It is complete when all
    /// their partitions are [PartitionStatus.State#WRITABLE].
    record Failover(String name, NamePatterns topics) implements LinkRequest {}

    /// Sent to the former source: its topics become mirrors of the topics that `from` has promoted or failed over.
    /// Answered with [LinkAnswer.Plan]. The cluster goes on by itself until the mirrors are [MirrorState#COPYING].
    ///
    /// @param name of the link in this cluster, which is created unless it exists
    record Reverse(String name, String from, SourceConfig config, NamePatterns topics, boolean isDryRun)
            implements LinkRequest {}

    /// Compares some megabytes of a mirror with its source; answered with [LinkAnswer.Verified].
    ///
    /// @param offset 0 at first, then [LinkAnswer.Verified#nextOffset]
    record Verify(String name, String topic, int partition, long offset) implements LinkRequest {}

    /// Lists what would differ after the cutover, and changes nothing; answered with [LinkAnswer.Checked].
    ///
    /// @param spec   of a link that does not exist yet; null for an existing link
    /// @param config used only with a `spec`
    record Check(String name, @Nullable LinkSpec spec, SourceConfig config) implements LinkRequest {

        public Check(String name) {
            this(name, null, SourceConfig.NONE);
        }
    }

    /// Finds the selected records and offsets that a promotion or the deletion of the link would leave behind, and
    /// changes nothing; answered with [LinkAnswer.Left].
    ///
    /// @param promoted the topics of the promotion; null for the deletion
    record FindUncopied(String name, @Nullable NamePatterns promoted) implements LinkRequest {}

    /// Sent to a source: topics take writes again, although another cluster has promoted them or has begun to.
    /// Answered with [LinkAnswer.Plan], which lists the topics.
    record Unfence(NamePatterns topics, boolean isDryRun) implements LinkRequest {}
}
