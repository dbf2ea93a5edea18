package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import java.util.List;

/// Computes the hash of an image (FNV-1a), which nodes compare. What a feature level hashes never changes.
///
/// Below [ClusterLevel#LARGE_CLUSTERS] that is the encoded snapshot. From then on, the fields of partitions are hashed
/// in place, without records or bytes.
final class ImageHash {

    private static final long SEED = 0xcbf29ce484222325L;
    private static final long FACTOR = 0x100000001b3L;

    private ImageHash() {}

    static long of(ClusterImage image) {
        if (!image.level().includes(ClusterLevel.LARGE_CLUSTERS)) return of(image.records());
        long sum = of(ImageRecords.withoutTopics(image));
        // a sum does not depend on the order of the topics
        for (var topic : image.topics()) {
            long hash = of(List.of(new TopicCreated(topic.id(), topic.name())));
            for (var state : topic.partitions()) hash = add(hash, state);
            sum += hash ^ (hash >>> 32);
        }
        return sum;
    }

    private static long of(List<MetadataRecord> records) {
        long hash = SEED;
        for (byte b : MetadataRecordCodec.encode(records)) hash = add(hash, b & 0xff);
        return hash;
    }

    private static long add(long before, PartitionState state) {
        long hash = add(add(add(before, state.replicas()), state.inSync()), state.eligibleLeaders());
        hash = add(add(add(hash, state.leader()), state.leaderEpoch()), state.partitionEpoch());
        hash = add(add(hash, state.move().original()), state.move().removing());
        var verification = state.verification();
        return add(add(add(hash, verification.unverified()), verification.uncompared()), verification.uncleanEpoch());
    }

    private static long add(long before, List<Integer> ids) {
        int size = ids.size();
        long hash = add(before, size);
        for (int i = 0; i < size; i++) hash = add(hash, ids.get(i));
        return hash;
    }

    private static long add(long hash, int value) {
        return (hash ^ value) * FACTOR;
    }
}
