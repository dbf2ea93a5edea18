package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.model.Split;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Computes the hash of an image (FNV-1a), which nodes compare. What a feature level hashes never changes.
///
/// Below [ClusterLevel#LARGE_CLUSTERS] that is the encoded snapshot. From then on, topics and partitions
/// count with the sum of their own hashes, which [ClusterImageBuilder] updates with every change.
final class ImageHash {

    private static final long SEED = 0xcbf29ce484222325L;
    private static final long FACTOR = 0x100000001b3L;

    private ImageHash() {}

    static long of(ClusterImage image) {
        if (!image.level().includes(ClusterLevel.LARGE_CLUSTERS)) return of(image.records());
        return of(ImageRecords.withoutTopics(image))
                + image.topicsImage().totals().hashSum();
    }

    static long ofTopic(Uuid id, String name) {
        return of(List.of(new TopicCreated(id, name)));
    }

    static long ofSplit(Uuid topic, Split split) {
        return of(List.of(new MetadataRecord.SplitChanged(topic, split)));
    }

    static long ofPartition(Uuid topic, int index, PartitionState state) {
        long hash =
                add(add(add(add(SEED, topic.getMostSignificantBits()), topic.getLeastSignificantBits()), index), state);
        // without this step, opposite changes of two partitions would often cancel each other out in the sum
        return add(hash, hash >>> Integer.SIZE);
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

    private static long add(long hash, long value) {
        return (hash ^ value) * FACTOR;
    }
}
