package io.millrace.metadata.image;

import io.millrace.model.link.LinkSpec;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;

/// A link that copies topics of another cluster into this cluster, or a bridge to RabbitMQ.
///
/// @param id        random; a link that is deleted and created again has another id
/// @param promotion the current or last promotion
/// @param starts    where [LinkSpec#startMs] was when it was given, by the names of the topics at the source
public record Link(
        Uuid id,
        String name,
        LinkSpec spec,
        Source source,
        Mode mode,
        boolean isPaused,
        Promotion promotion,
        SortedMap<String, Start> starts) {

    /// Where the mirror of a topic begins.
    ///
    /// @param topicId at the source
    /// @param offsets by partition number
    public record Start(Uuid topicId, List<Long> offsets) {}

    /// @param clusterId    empty for a bridge
    /// @param sealedConfig how to log in, encrypted with a key that is derived from the cluster key
    public record Source(String clusterId, String sealedConfig) {}

    /// The metadata stores the positions, so new modes are added at the end.
    public enum Mode {
        COPYING,
        /// Mirrors also send the writes of producers to the source.
        FORWARDING,
        /// All mirrors are promoted or failed over, and new topics of the source get no mirror.
        ENDED
    }

    /// @param attempt        counts the promotions of the link
    /// @param endsLink       whether it covers all topics, including topics that appear meanwhile
    /// @param rollbackReason empty unless the promotion was rolled back
    public record Promotion(long attempt, long timeoutMs, boolean endsLink, String rollbackReason) {

        public static final Promotion NONE = new Promotion(0, 0, false, "");
    }

    /// A new link.
    public Link(Uuid id, String name, LinkSpec spec, Source source) {
        this(id, name, spec, source, Mode.COPYING, false, Promotion.NONE, Collections.emptySortedMap());
    }

    public Link with(LinkSpec newSpec, Source newSource) {
        return new Link(id, name, newSpec, newSource, mode, isPaused, promotion, starts);
    }

    public Link with(Mode newMode) {
        return new Link(id, name, spec, source, newMode, isPaused, promotion, starts);
    }

    public Link with(Promotion newPromotion) {
        return new Link(id, name, spec, source, mode, isPaused, newPromotion, starts);
    }

    public Link withPaused(boolean paused) {
        return new Link(id, name, spec, source, mode, paused, promotion, starts);
    }

    public Link withStarts(SortedMap<String, Start> newStarts) {
        return new Link(id, name, spec, source, mode, isPaused, promotion, newStarts);
    }

    /// Where the copy of a partition of the source begins; 0 if the partition is newer than the start.
    public long startOffset(String topic, Uuid topicId, int partition) {
        var start = starts.get(topic);
        return start != null
                        && start.topicId().equals(topicId)
                        && partition < start.offsets().size()
                ? start.offsets().get(partition)
                : 0;
    }

    /// An id for a view or an ACL that the link creates, by which the link recognizes it later.
    public Uuid ownedId(long random) {
        return new Uuid(id.getMostSignificantBits(), random);
    }

    /// See [#ownedId].
    public boolean owns(Uuid other) {
        return other.getMostSignificantBits() == id.getMostSignificantBits();
    }

    /// Whether both copy the same, from the same addresses and with the same credentials.
    public boolean hasSameSettings(Link other) {
        return spec.equals(other.spec) && source.equals(other.source);
    }
}
