package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.producer.ProducerView;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Clock;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.cut.CutSample;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.ManifestCodec;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.restore.RestorePlan;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A partition in memory that uploads as a leader does. Each batch has one record, whose timestamp is its value.
final class ModelLog {

    private static final int BATCHES_PER_CHUNK = 3;

    private static final Clock CLOCK = new Clock() {
        @Override
        public long monotonicNs() {
            return 0;
        }

        @Override
        public long wallMs() {
            return 0;
        }
    };

    final PartitionId id;
    private final ProducerStateTable producers = new ProducerStateTable(CLOCK);
    private final List<RecordBatch> batches = new ArrayList<>();
    private final List<AbortedTransaction> aborted = new ArrayList<>();
    private final List<RemoteObject> objects = new ArrayList<>();

    ModelLog(PartitionId id) {
        this.id = id;
    }

    void write(long producer, long value) {
        append(new BatchBuilder().producer(producer, (short) 0, batches.size()).transactional(), value);
    }

    void end(long producer, boolean isCommit) {
        append(new TransactionMarker(isCommit, 0).toBatch(producer, (short) 0, 0));
    }

    void append(BatchBuilder batch, long value) {
        append(new RecordBatch(batch.add(LogRecord.of(value, null, null)).build(), 0));
    }

    private void append(RecordBatch batch) {
        batch.setBaseOffsetAndEpoch(batches.size(), 0);
        batches.add(batch);
        var ended = producers.onAppended(batch, 0);
        if (ended != null) aborted.add(ended);
    }

    private int stableEnd() {
        return (int) Math.min(batches.size(), producers.firstUnstableOffset(batches.size()));
    }

    CutSample.OfPartition sample() {
        return new CutSample.OfPartition(
                true,
                Math.min(batches.size(), producers.firstTransactionOffset()),
                producers.position(batches.size(), stableEnd()),
                producers.activeProducers().stream()
                        .map(ProducerView::producerId)
                        .toList(),
                producers.lastDelivery());
    }

    /// Uploads up to the last stable offset.
    void upload(MemoryStore store, BackedUpCluster cluster) {
        int first = (int) cluster.image().remoteLogs().of(id).endOffset();
        if (first == stableEnd()) return;
        var body = new ByteArrayOutputStream();
        var chunks = new ArrayList<Chunk>();
        for (int from = first; from < stableEnd(); from += BATCHES_PER_CHUNK)
            chunks.add(chunk(from, Math.min(stableEnd(), from + BATCHES_PER_CHUNK), body));
        var objectId = new ObjectId(0, first);
        store.objects.put(ObjectKeys.of(id, objectId, ObjectKeys.Kind.LOG), body.toByteArray());
        objects.add(new RemoteObject(
                objectId,
                new OffsetRange(first, stableEnd()),
                new RemoteObject.Times(0, 0, ManifestSummary.NEVER),
                false,
                chunks));
        var manifest = new Manifest(List.of(Page.Inline.of(objects)));
        var bytes = ManifestCodec.encode(manifest);
        store.objects.put(ObjectKeys.of(id, objectId, ObjectKeys.Kind.MANIFEST), bytes);
        var ref = new ObjectRef(objectId, bytes.length, ObjectBody.of(bytes).crc32c());
        cluster.apply(new MetadataRecord.RemoteLogSet(
                id,
                new RemoteLog(
                        objects.size(), 0, manifest.summary(ref, 0, new ManifestSummary.Compaction(0, 0, 0, 0)))));
    }

    private Chunk chunk(int first, int end, ByteArrayOutputStream body) {
        var records = ByteBuffer.allocate(1_000);
        batches.subList(first, end).forEach(batch -> records.put(batch.bytes()));
        var overlapping = aborted.stream()
                .filter(entry -> entry.lastOffset() >= first && entry.firstOffset() < end)
                .toList();
        var bytes = new ChunkContent(records.flip(), overlapping).toBytes();
        body.writeBytes(bytes);
        return new Chunk(
                end, records.limit(), overlapping.size(), ObjectBody.of(bytes).crc32c(), 0);
    }

    void loseLastObject(MemoryStore store) {
        if (!objects.isEmpty())
            store.objects.remove(ObjectKeys.of(id, objects.getLast().id(), ObjectKeys.Kind.LOG));
    }

    /// The committed values after a restore, sorted. Consumers go by the lists of aborted transactions, and mirrors by
    /// the markers, so both must agree.
    List<Long> restoredValues(RestorePlan plan) {
        var log = Objects.requireNonNull(plan.logs().get(id));
        var byLists = new ArrayList<Long>();
        var byMarkers = new ArrayList<Long>();
        var open = new HashMap<Long, List<Long>>();
        var locations = ModelCluster.valueOf(log.contents()).stream()
                .flatMap(contents -> contents.objects().stream())
                .flatMap(object -> object.locations().stream())
                .toList();
        long next = 0;
        for (var location : locations) {
            var content = ModelCluster.valueOf(log.stored().chunk(location));
            for (var batch : content.batches()) {
                assertEquals(next++, batch.baseOffset());
                var marker = TransactionMarker.parse(batch);
                if (marker != null) {
                    var values = Objects.requireNonNull(open.remove(batch.producerId()));
                    if (marker.isCommit()) byMarkers.addAll(values);
                    continue;
                }
                if (!content.isAborted().test(batch)) byLists.add(batch.maxTimestampMs());
                (batch.isTransactional() ? open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>()) : byMarkers)
                        .add(batch.maxTimestampMs());
            }
        }
        assertEquals(log.remote().endOffset(), next);
        assertEquals(Map.of(), open, "transactions without a marker");
        byLists.sort(null);
        byMarkers.sort(null);
        assertEquals(byMarkers, byLists);
        return byLists;
    }
}
