package io.millrace.tiering.garbage;

import io.millrace.metadata.image.ObjectId;
import java.util.stream.LongStream;

/// Which objects of a partition a restore has adopted. All other objects of earlier clusters stay until an
/// operator discards them, also if they arrive after the restore.
///
/// @param firstEpoch the first leader epoch of the restored cluster
public record Adoption(long firstEpoch, IdSet adopted) implements Note.Content {

    /// Of a partition that was not restored.
    public static final Adoption NONE = new Adoption(0, IdSet.EMPTY);

    static final Adoption LOST = new Adoption(Integer.MAX_VALUE, IdSet.EMPTY);

    /// Whether an earlier cluster has written the object, and the restore has not adopted it.
    public boolean excludes(ObjectId id) {
        return id.leaderEpoch() < firstEpoch && !adopted.contains(id.nonce());
    }

    static Adoption decode(long[] numbers) {
        return new Adoption(numbers[0], new IdSet(LongStream.of(numbers).skip(1)));
    }

    @Override
    public LongStream numbers() {
        return LongStream.concat(LongStream.of(firstEpoch), adopted.numbers());
    }
}
