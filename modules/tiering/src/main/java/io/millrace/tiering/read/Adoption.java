package io.millrace.tiering.read;

import io.millrace.metadata.image.ObjectId;
import io.millrace.model.PartitionId;
import io.millrace.model.Task;
import java.util.Arrays;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Which objects of a partition a restore has adopted. All other objects of earlier clusters stay until an operator
/// discards them, also if they arrive after the restore.
///
/// Its [Note] has the first leader epoch of the restored cluster, and then the sorted nonces of the adopted objects.
public final class Adoption {

    /// Of a partition that was not restored.
    public static final Adoption NONE = new Adoption(new long[0]);

    private static final String NAME = "adopted";

    private final long[] numbers;

    private Adoption(long[] numbers) {
        this.numbers = numbers;
    }

    public static Adoption of(int firstEpoch, Stream<ObjectId> adopted) {
        return new Adoption(LongStream.concat(
                        LongStream.of(firstEpoch),
                        adopted.mapToLong(ObjectId::nonce).sorted())
                .toArray());
    }

    /// Nothing is adopted in a partition that the restored topic did not have yet.
    public static Task<Adoption> read(StoredObjects stored, String clusterId) {
        var first = new StoredObjects(
                stored.store(),
                stored.loop(),
                new PartitionId(stored.partition().topicId(), 0));
        return stored.note(clusterId, NAME)
                .read()
                .then(own -> own.length > 0 || stored.partition().index() == 0
                        ? Task.of(own)
                        : first.note(clusterId, NAME)
                                .read()
                                .map(numbers -> LongStream.of(numbers).limit(1).toArray()))
                .map(Adoption::new);
    }

    public Task<?> write(StoredObjects stored, String clusterId) {
        return stored.note(clusterId, NAME).write(numbers);
    }

    /// Adopts further objects, so that they are deleted when they are retired.
    public static Task<?> extend(StoredObjects stored, String clusterId, Stream<ObjectId> ids) {
        return read(stored, clusterId).then(before -> {
            var numbers = LongStream.concat(
                            LongStream.of(before.numbers),
                            ids.filter(before::excludes).mapToLong(ObjectId::nonce))
                    .toArray();
            if (numbers.length == before.numbers.length) return Task.done();
            Arrays.sort(numbers, 1, numbers.length);
            return new Adoption(numbers).write(stored, clusterId);
        });
    }

    boolean exists() {
        return numbers.length > 0;
    }

    /// Whether an earlier cluster has written the object, and the restore has not adopted it.
    public boolean excludes(ObjectId id) {
        return exists()
                && id.leaderEpoch() < numbers[0]
                && Arrays.binarySearch(numbers, 1, numbers.length, id.nonce()) < 0;
    }
}
