package io.millrace.sim.restore;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.CompactedBatches;
import io.millrace.sim.cluster.StoredLog;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.store.StoreRequest;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.format.ManifestCodec;
import io.millrace.tiering.format.Page;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;

/// Checks that no cluster deletes the last copy of a record that any cluster has uploaded and committed (O10). Records
/// are compared by their texts, which are unique.
final class LastCopyChecker implements SimBucket.Observer {

    private final SimBucket bucket;

    /// The objects that an image has named.
    private final Set<String> committed = new HashSet<>();

    private final Map<String, Map<Long, String>> textsByKey = new HashMap<>();
    private final Set<Uuid> deletedTopics = new HashSet<>();
    private final Map<PartitionId, Long> deletedBefore = new HashMap<>();

    /// The topics whose missing records the operator has agreed to give up.
    private final Set<Uuid> discardedTopics = new HashSet<>();

    /// The offsets that a discard has replaced with gaps.
    private final Map<PartitionId, Set<Long>> givenUp = new HashMap<>();

    private final Set<ObjectId> knownGaps = new HashSet<>();

    LastCopyChecker(SimBucket bucket) {
        this.bucket = bucket;
    }

    void onImage(ClusterImage image) {
        for (var topic : image.remoteLogs().topics())
            image.remoteLogs().ofTopic(topic).forEach((index, log) -> {
                var summary = log.objects();
                var partition = new PartitionId(topic, index);
                if (summary != null)
                    readNew(partition, summary.manifest(), ObjectKeys.Kind.MANIFEST, ManifestCodec::decode)
                            .ifPresent(manifest -> manifest.pages().forEach(page -> add(partition, page)));
            });
    }

    private void add(PartitionId partition, Page page) {
        var objects = switch (page) {
            case Page.Inline inline -> inline.objects();
            case Page.Stored stored ->
                readNew(partition, stored.ref(), ObjectKeys.Kind.PAGE, ManifestCodec::decodePage)
                        .orElse(List.of());
        };
        for (var object : objects) {
            committed.add(ObjectKeys.of(partition, object.id(), ObjectKeys.Kind.LOG));
            if (object.isGap() && knownGaps.add(object.id()) && discardedTopics.contains(partition.topicId()))
                LongStream.range(object.offsets().first(), object.offsets().end())
                        .forEach(givenUp.computeIfAbsent(partition, _ -> new HashSet<>())::add);
        }
    }

    private <T> Optional<T> readNew(
            PartitionId partition,
            ObjectRef ref,
            ObjectKeys.Kind kind,
            BiFunction<ByteBuffer, ObjectRef, Result<T>> decoder) {
        var key = ObjectKeys.of(partition, ref.id(), kind);
        var bytes = bucket.peek(key);
        return bytes != null
                        && committed.add(key)
                        && decoder.apply(ByteBuffer.wrap(bytes), ref) instanceof Result.Success<T>(var value)
                ? Optional.of(value)
                : Optional.empty();
    }

    /// A restored cluster does not complete the deletions of its predecessor.
    void onRestore() {
        deletedTopics.clear();
        discardedTopics.clear();
        givenUp.clear();
    }

    void onTopicDeleted(Uuid topic) {
        deletedTopics.add(topic);
    }

    void onRecordsDeleted(PartitionId partition, long before) {
        deletedBefore.merge(partition, before, Math::max);
    }

    /// The operator gives up all that the cluster with this image does not have.
    void onDiscard(ClusterImage image) {
        committed.clear();
        onImage(image);
        image.topics().forEach(topic -> discardedTopics.add(topic.id()));
    }

    /// How many offsets discards have given up since the last restore.
    long givenUpOffsets() {
        return givenUp.values().stream().mapToLong(Set::size).sum();
    }

    @Override
    public void onPut(StoreRequest request, byte[] bytes) {}

    @Override
    public void onDelete(StoreRequest request) {
        var key = request.key();
        if (!ObjectKeys.Kind.LOG.matches(key) || !committed.contains(key) || bucket.peek(key) == null) return;
        var partition = ObjectKeys.partitionOf(key).orElseThrow();
        if (deletedTopics.contains(partition.topicId())) return;
        var remaining = new TreeMap<>(textsOf(key)).tailMap(deletedBefore.getOrDefault(partition, 0L));
        remaining.keySet().removeAll(givenUp.getOrDefault(partition, Set.of()));
        for (var other : bucket.keys(ObjectKeys.prefix(partition)))
            if (ObjectKeys.Kind.LOG.matches(other) && !other.equals(key))
                textsOf(other)
                        .forEach((offset, text) -> remaining
                                .entrySet()
                                .removeIf(entry -> entry.getValue().equals(text)
                                        || (entry.getKey() < offset && haveSameKey(entry.getValue(), text))));
        if (!remaining.isEmpty())
            throw new InvariantViolation("O10", "%s deletes the last copy of %s".formatted(request, remaining));
    }

    /// Only the records of the compacted topic have keys.
    private static boolean haveSameKey(String text, String other) {
        return text.contains("=") && text.regionMatches(0, other, 0, text.indexOf('=') + 1);
    }

    private Map<Long, String> textsOf(String key) {
        return textsByKey.computeIfAbsent(key, _ -> {
            var texts = new TreeMap<Long, String>();
            for (var batch : StoredLog.batchesOf(Objects.requireNonNull(bucket.peek(key))))
                if (!batch.isControl())
                    CompactedBatches.records(batch)
                            .forEach((offset, record) -> texts.put(offset, SiteClient.text(record)));
            return texts;
        });
    }
}
