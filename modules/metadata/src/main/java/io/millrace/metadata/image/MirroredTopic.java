package io.millrace.metadata.image;

import io.millrace.model.PartitionId;
import io.millrace.model.link.MirrorState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/// A topic together with what makes it a mirror.
public record MirroredTopic(Topic topic, Mirror mirror) {

    /// The mirrors of a link that are in certain states, ordered by name; without [#delayLogOf].
    public static List<MirroredTopic> of(ClusterImage image, Uuid link, Predicate<MirrorState> states) {
        return image.links().mirrors().entrySet().stream()
                .filter(entry -> entry.getValue().link().equals(link)
                        && states.test(entry.getValue().state()))
                .map(entry -> new MirroredTopic(image.topic(entry.getKey()).orElseThrow(), entry.getValue()))
                .filter(topic -> !topic.origin().isDelayLog())
                .sorted(Comparator.comparing(MirroredTopic::name))
                .toList();
    }

    /// Empty if there is no such topic, or it has never been a mirror.
    public static Optional<MirroredTopic> find(ClusterImage image, Uuid id) {
        return Optional.ofNullable(image.links().mirror(id))
                .map(mirror -> new MirroredTopic(image.topic(id).orElseThrow(), mirror));
    }

    /// The mirror of the log in which the delayed records of a link's source wait. It is never promoted.
    public static Optional<MirroredTopic> delayLogOf(ClusterImage image, Uuid link) {
        return image.links()
                .find(link)
                .flatMap(found -> image.topic(TopicNameRules.copyOfDelayedRecords(found.name())))
                .flatMap(topic -> find(image, topic.id()));
    }

    /// Whether delayed records may wait for this topic.
    public boolean hasDelays(ClusterImage image) {
        return image.ownPolicy(name()).hadDelays();
    }

    /// Whether all leaders have ended the copy.
    public boolean isComplete(ClusterImage image) {
        return partitions().stream().allMatch(id -> image.links().partition(id).isComplete());
    }

    public static List<Uuid> ids(List<MirroredTopic> topics) {
        return topics.stream().map(MirroredTopic::id).toList();
    }

    public Uuid id() {
        return topic.id();
    }

    public String name() {
        return topic.name();
    }

    public MirrorState state() {
        return mirror.state();
    }

    public Mirror.Origin origin() {
        return mirror.origin();
    }

    public List<PartitionId> partitions() {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new PartitionId(id(), index))
                .toList();
    }
}
