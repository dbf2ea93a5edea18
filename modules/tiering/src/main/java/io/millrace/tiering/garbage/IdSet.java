package io.millrace.tiering.garbage;

import io.millrace.metadata.image.ObjectId;
import java.util.Arrays;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// An immutable set of objects, topics or backups, in eight bytes each.
public final class IdSet implements Note.Content {

    public static final IdSet EMPTY = new IdSet(LongStream.empty());

    private final long[] sorted;

    public IdSet(LongStream ids) {
        this.sorted = ids.sorted().toArray();
    }

    /// The nonces of objects.
    public static IdSet of(Stream<ObjectId> objects) {
        return new IdSet(objects.mapToLong(ObjectId::nonce));
    }

    /// The number that stands for a topic in notes.
    public static long idOf(Uuid topic) {
        return topic.getLeastSignificantBits();
    }

    public boolean contains(long id) {
        return Arrays.binarySearch(sorted, id) >= 0;
    }

    @Override
    public LongStream numbers() {
        return LongStream.of(sorted);
    }
}
