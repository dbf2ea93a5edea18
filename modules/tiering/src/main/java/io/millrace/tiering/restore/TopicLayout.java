package io.millrace.tiering.restore;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.record.RecordReader;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.ChunkLocation;
import io.millrace.wire.Partitioner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Decides where the records of a [Lineage] go. The first topic keeps its partitions and offsets, and the records
/// of later topics follow in the partitions of their keys. Belongs to one event loop.
///
/// The end of each log tells how producers choose partitions, and where its last record is: consumers that
/// have read everything need not commit the markers after that record.
final class TopicLayout {

    private static final int MAX_SAMPLED_KEYS = 200;

    /// After a longer stretch without records, groups count as being behind, and the report says so.
    private static final int MAX_TAIL_CHUNKS = 16;

    /// @param keys how many of the sampled keys each partitioner puts into this partition
    private record Tail(long dataEnd, boolean hasRecords, int sampled, Map<Partitioner, Integer> keys) {}

    private final StoreAccess access;
    private final RestoreWarnings warnings;
    private final Map<RestoredLog, Tail> tails = new LinkedHashMap<>();

    TopicLayout(StoreAccess access, RestoreWarnings warnings) {
        this.access = access;
        this.warnings = warnings;
    }

    /// The pieces of each partition, in order.
    Task<List<List<Piece>>> of(List<TopicPart> parts) {
        var read = Task.forEach(
                parts,
                () -> parts.size() > 1,
                part -> Task.forEachConcurrently(
                        part.logs(),
                        Reconciliation.LOGS_AT_A_TIME,
                        log -> readTail(
                                log, part.modulusOf(log.stored().partition().index()))));
        return read.map(_ -> arrange(parts));
    }

    private List<List<Piece>> arrange(List<TopicPart> parts) {
        int count = parts.getFirst().topic().partitions().size();
        var layout = Stream.<List<Piece>>generate(ArrayList::new).limit(count).toList();
        for (var part : parts) {
            var logs = part.logs();
            var partitioner = partitionerOf(parts.getFirst());
            if (!layout.getFirst().isEmpty() && mayMisplaceKeys(part, count, partitioner))
                warnings.add(
                        "some records of the later topic may not be in the partitions of their keys, because its number of partitions differed");
            boolean isFirst = layout.getFirst().isEmpty();
            for (int source = 0; source < logs.size(); source++) {
                // parents come before their children, so a later topic keeps its order without its splits
                int modulus = isFirst ? count : part.modulusOf(source);
                for (int target = 0; target < count; target++) {
                    var route = new KeyRoute(source, modulus, target, count, partitioner);
                    if (route.isPossible()) append(layout.get(target), part, logs.get(source), route);
                }
            }
        }
        return layout;
    }

    private void append(List<Piece> pieces, TopicPart part, RestoredLog log, KeyRoute route) {
        long shift = pieces.isEmpty()
                ? 0
                : pieces.getLast().shift() + pieces.getLast().end();
        pieces.add(new Piece(part, log, shift, tailOf(log).dataEnd(), route.takesAll() ? null : route));
    }

    /// The partitioner that explains most keys, and at least nine in ten; null if there is none.
    private @Nullable Partitioner partitionerOf(TopicPart part) {
        int all = countKeys(part, Tail::sampled);
        ToIntFunction<Partitioner> explained =
                partitioner -> countKeys(part, tail -> tail.keys().getOrDefault(partitioner, 0));
        return Stream.of(Partitioner.values())
                .max(Comparator.comparingInt(explained))
                .filter(best -> all > 0 && explained.applyAsInt(best) * 10L >= all * 9L)
                .orElse(null);
    }

    /// A topic that has grown has keys in several partitions.
    private boolean mayMisplaceKeys(TopicPart part, int partitions, @Nullable Partitioner partitioner) {
        int all = countKeys(part, Tail::sampled);
        if (partitioner == null) return all > 0 && part.modulusOf(0) % partitions != 0;
        return partitions > 1 && countKeys(part, tail -> tail.keys().getOrDefault(partitioner, 0)) < all;
    }

    private int countKeys(TopicPart part, ToIntFunction<Tail> ofTail) {
        return part.logs().stream().map(this::tailOf).mapToInt(ofTail).sum();
    }

    private Tail tailOf(RestoredLog log) {
        return tails.getOrDefault(log, new Tail(log.remote().endOffset(), false, 0, Map.of()));
    }

    /// The copy reports a chunk that cannot be read.
    private Task<?> readTail(RestoredLog log, int partitions) {
        if (tails.containsKey(log)) return Task.done();
        return log.objects()
                .then(objects -> readTail(
                        log,
                        partitions,
                        objects.reversed().stream()
                                .flatMap(object -> object.locations().reversed().stream())
                                .limit(MAX_TAIL_CHUNKS)
                                .toList()));
    }

    /// @param chunks the latest first; the next is read while there are only markers and aborted records
    private Task<?> readTail(RestoredLog log, int partitions, List<ChunkLocation> chunks) {
        if (chunks.isEmpty()) return Task.done();
        int index = log.stored().partition().index();
        return ConfirmedRead.find(() -> log.chunk(chunks.getFirst())
                        .then(content -> access.onFileThread(() -> scan(content, index, partitions))))
                .onSuccess(found -> found.ifPresent(tail -> tails.put(log, tail)))
                .then(found -> found.isEmpty() || found.get().hasRecords()
                        ? Task.done()
                        : readTail(log, partitions, chunks.subList(1, chunks.size())));
    }

    private Result<Tail> scan(ChunkContent content, int index, int partitions) {
        var batches = content.batches();
        var isAborted = content.isAborted();
        long dataEnd = batches.getFirst().baseOffset();
        var keys = new LinkedHashSet<ByteBuffer>();
        try {
            for (var batch : batches.reversed()) {
                if (batch.isControl() || batch.recordCount() == 0 || isAborted.test(batch)) continue;
                dataEnd = Math.max(dataEnd, batch.endOffset());
                if (keys.size() >= MAX_SAMPLED_KEYS) break;
                access.context().codecs().reader().read(batch, record -> {
                    if (record.key() != null && keys.size() < MAX_SAMPLED_KEYS)
                        keys.add(ByteBuffer.wrap(Utils.toArray(record.key())));
                });
            }
        } catch (RecordReader.MalformedRecords e) {
            return Result.failed(Failure.Kind.INVALID, String.valueOf(e.getMessage()));
        }
        var matches = new EnumMap<Partitioner, Integer>(Partitioner.class);
        for (var partitioner : Partitioner.values())
            for (var key : keys)
                if (partitioner.partitionOf(key, partitions) == index) matches.merge(partitioner, 1, Integer::sum);
        return Result.of(new Tail(dataEnd, dataEnd > batches.getFirst().baseOffset(), keys.size(), matches));
    }
}
