import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.BackupCodec;
import io.millrace.tiering.backup.BackupKey;
import io.millrace.tiering.backup.SchemaRecords;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.ManifestCodec;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.format.Totals;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A partition with very many objects in the store, which would take days to upload.
///
/// `write FOLDER OBJECTS` writes a store that a node can be restored from. Its manifest lists all objects with 32
/// chunks each, as for segments of 128 MiB; but a chunk has a single record, and only every thousandth object
/// exists. `read BOOTSTRAP OBJECTS` reads from each of these objects, so that the node loads a page for each.
public final class ManyObjects {

    private static final String TOPIC = "history";
    private static final String CLUSTER = new Uuid(1, 2).toString();
    private static final PartitionId PARTITION = new PartitionId(new Uuid(3, 4), 0);
    private static final int CHUNKS = 32;
    private static final int EXISTING_EVERY = 1_000;

    private final Path folder;
    private long nextNonce;

    private ManyObjects(Path folder) {
        this.folder = folder;
    }

    public static void main(String[] arguments) throws IOException {
        int objects = Integer.parseInt(arguments[2]);
        if (arguments[0].equals("write")) new ManyObjects(Path.of(arguments[1])).write(objects);
        else read(arguments[1], objects);
    }

    private void write(int count) throws IOException {
        int perPage = TieringConfig.Sizes.DEFAULT.pageObjects();
        var pages = new ArrayList<Page>();
        for (int first = 0; first < count; first += perPage) {
            var objects = new ArrayList<RemoteObject>();
            for (int index = first; index < Math.min(count, first + perPage); index++) objects.add(object(index));
            boolean isInline = first == 0 || first + perPage >= count;
            pages.add(
                    isInline
                            ? Page.Inline.of(objects)
                            : new Page.Stored(
                                    store(ObjectKeys.Kind.PAGE, ManifestCodec.encodePage(objects)),
                                    Totals.of(objects)));
        }
        var manifest = new Manifest(pages);
        var totals = manifest.totals();
        var summary = new ManifestSummary(
                store(ObjectKeys.Kind.MANIFEST, ManifestCodec.encode(manifest)),
                totals.offsets(),
                0,
                count,
                totals.bytes(),
                new ManifestSummary.Oldest(CHUNKS, 1, 1),
                new ManifestSummary.Compaction(0, 0, ManifestSummary.NEVER, ManifestSummary.NEVER));
        writeBackup(summary);
    }

    private RemoteObject object(int index) throws IOException {
        long first = (long) index * CHUNKS;
        var content = new ByteArrayOutputStream();
        var chunks = new ArrayList<Chunk>();
        for (long offset = first; offset < first + CHUNKS; offset++) {
            var batch = new BatchBuilder()
                    .startingAt(offset, 0)
                    .add(LogRecord.of(offset, null, ByteBuffer.allocate(8)))
                    .build();
            var bytes = new byte[batch.remaining()];
            batch.get(bytes);
            content.writeBytes(bytes);
            chunks.add(
                    new Chunk(offset + 1, bytes.length, 0, ObjectBody.of(bytes).crc32c(), offset));
        }
        var id = index % EXISTING_EVERY == 0
                ? store(ObjectKeys.Kind.LOG, content.toByteArray()).id()
                : new ObjectId(0, nextNonce++);
        return new RemoteObject(
                id,
                new OffsetRange(first, first + CHUNKS),
                new RemoteObject.Times(1, 1, ManifestSummary.NEVER),
                false,
                chunks);
    }

    private ObjectRef store(ObjectKeys.Kind kind, byte[] bytes) throws IOException {
        var id = new ObjectId(0, nextNonce++);
        writeFile(ObjectKeys.of(PARTITION, id, kind), bytes);
        return new ObjectRef(id, bytes.length, ObjectBody.of(bytes).crc32c());
    }

    private void writeBackup(ManifestSummary summary) throws IOException {
        var image = ClusterImage.EMPTY.after(
                List.of(
                        new MetadataRecord.ClusterCreated(CLUSTER),
                        new MetadataRecord.FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number()),
                        new MetadataRecord.TopicCreated(PARTITION.topicId(), TOPIC),
                        new MetadataRecord.PartitionCreated(
                                PARTITION.topicId(), 0, PartitionState.ofReplicas(List.of(1))),
                        new MetadataRecord.ConfigSet(ConfigResource.topic(TOPIC), "retention.ms", "-1"),
                        new MetadataRecord.StoreClockSet(new StoreClock(1, 0, 0)),
                        new MetadataRecord.RemoteLogSet(PARTITION, new RemoteLog(1, 0, summary))),
                1);
        long wallMs = System.currentTimeMillis() - Duration.ofDays(1).toMillis();
        writeFile(ObjectKeys.OWNER, CLUSTER.getBytes());
        writeFile(
                new BackupKey(CLUSTER, 1, 1, wallMs, 1).toString(),
                BackupCodec.encode(new Backup(image, wallMs, 1_000, List.of(), SchemaRecords.NONE, Map.of())));
    }

    private void writeFile(String key, byte[] bytes) throws IOException {
        var file = folder.resolve(key);
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
    }

    private static void read(String bootstrap, int count) {
        var partition = new TopicPartition(TOPIC, 0);
        var settings =
                Map.<String, Object>of("bootstrap.servers", bootstrap, "max.poll.records", 1, "fetch.max.wait.ms", 10);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(Set.of(partition));
            for (long index = 0; index < count; index += EXISTING_EVERY) {
                long offset = index * CHUNKS + 1;
                consumer.seek(partition, offset);
                var records = consumer.poll(Duration.ofSeconds(30)).records(partition);
                if (records.isEmpty() || records.getFirst().offset() != offset)
                    throw new IllegalStateException("no record at offset " + offset);
            }
        }
    }
}
