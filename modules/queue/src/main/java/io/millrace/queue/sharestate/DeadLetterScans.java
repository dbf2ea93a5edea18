package io.millrace.queue.sharestate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.TopicCommand.ReportScannedDeadLetters;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.record.LogRecord;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RecordRangeReader;
import io.millrace.request.RecordRangeReader.Chunk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the sources of dead letters that were written before the metadata had them, by an older release. The
/// leader reads each such partition once, and reports the topics that the headers name. Belongs to one event loop,
/// and reads one partition at a time.
public final class DeadLetterScans {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterScans.class);

    private static final long READ_BYTES = 1 << 20;
    private static final long RETRY_DELAY_NS = 1_000_000_000;

    private final Shard shard;
    private final Shards shards;
    private final int nodeId;
    private final Quorum quorum;
    private final RecordRangeReader reader;

    /// The partitions to read, the next one first.
    private final SequencedSet<PartitionId> pending = new LinkedHashSet<>();

    private boolean isRunning;

    public DeadLetterScans(Shard shard, Shards shards, ShardContext context, Quorum quorum) {
        this.shard = shard;
        this.shards = shards;
        this.nodeId = context.nodeId();
        this.quorum = quorum;
        this.reader = new RecordRangeReader(context.codecs().reader(), new ColdReads(FileTaskRunner.of(context)));
    }

    /// Called after the shard has applied a new metadata image.
    public void onMetadataUpdate(ClusterImage before) {
        var image = shard.image();
        if (!image.level().includes(ClusterLevel.PROVENANCE)) return;
        for (var resource : changedSince(before)) {
            if (!isDeadLetterTopic(image, resource)) continue;
            for (var id : shards.partitionsOf(shard, resource.name())) if (isDue(id)) pending.add(id);
        }
        if (!isRunning) scanNext();
    }

    /// The topics whose partitions may have become due.
    private Collection<ConfigResource> changedSince(ClusterImage before) {
        var image = shard.image();
        var delta = image.deltaSince(before);
        if (delta.levelChanged()) return image.configuredResources();
        var changed = new ArrayList<>(delta.configs());
        var ids = new ArrayList<>(
                image.links().mirrors().changedKeys(before.links().mirrors()));
        ids.addAll(image.provenance()
                .deadLetterTopics()
                .changedKeys(before.provenance().deadLetterTopics()));
        for (var id : ids) image.topic(id).ifPresent(topic -> changed.add(ConfigResource.topic(topic.name())));
        delta.changed()
                .forEach(topic -> changed.add(ConfigResource.topic(topic.now().name())));
        delta.created().forEach(topic -> changed.add(ConfigResource.topic(topic.name())));
        return changed;
    }

    private boolean isDue(PartitionId id) {
        var image = shard.image();
        return image.provenance().deadLetterSources(id.topicId()).needsScan(id.index())
                // a mirror gets further dead letters whose sources no node here has listed
                && !image.links().isReadOnly(id.topicId())
                && image.partition(id).filter(state -> state.leader() == nodeId).isPresent();
    }

    /// A partition stays pending until the metadata says that it was read, so whatever fails is repeated.
    private void scanNext() {
        pending.removeIf(id -> !isDue(id));
        isRunning = !pending.isEmpty();
        if (!isRunning) return;
        var id = pending.getFirst();
        pending.addLast(id);
        shard.find(id.topicId(), id.index()).thenAccept(found -> {
            if (found instanceof Shard.LookupResult.Local(var partition)
                    && partition.isLeader()
                    && partition.hasAllCommittedRecords())
                read(partition, partition.logStartOffset(), partition.highWatermark(), new TreeSet<>());
            else retryLater();
        });
    }

    private void read(Partition partition, long offset, long end, Set<String> claimed) {
        if (offset >= end) {
            report(partition, claimed);
            return;
        }
        reader.read(shard, partition, new OffsetRange(offset, end), _ -> true, READ_BYTES, toClaims(shard.image()))
                .thenAccept(chunk -> {
                    switch (chunk) {
                        case Chunk.Records(var letters, long next) -> {
                            for (var letter : letters) for (var source : letter.headers()) claimed.add(source.key());
                            Shards.execute(shard, () -> read(partition, next, end, claimed));
                        }
                        case Chunk.Failed(var code)
                        when code == Errors.CORRUPT_MESSAGE -> {
                            long next = Math.max(offset + 1, reader.endOfBatch(partition, offset));
                            Shards.execute(shard, () -> read(partition, next, end, claimed));
                        }
                        case Chunk.Failed _ -> retryLater();
                    }
                });
    }

    /// Keeps nothing of a dead letter, which may be large, but a header named after each source that it claims.
    private static RecordRangeReader.Mapping toClaims(ClusterImage image) {
        return (batch, letter) -> {
            if (batch.isControl()) return null;
            var sources = claimedSources(image, letter).stream().map(name -> new LogRecord.Header(name, null));
            return new LogRecord(letter.offset(), letter.timestampMs(), null, null, sources.toList());
        };
    }

    /// The last header is that of the node; earlier ones belong to the record. If the record was a dead letter
    /// itself, the header before names its source. Only topics that exist count, which also limits the number of
    /// names.
    static List<String> claimedSources(ClusterImage image, LogRecord letter) {
        var sources = new LinkedHashSet<String>();
        for (var header : letter.headers().reversed()) {
            if (!header.key().equals(DeadLetterWriter.TOPIC_HEADER)) continue;
            var value = header.value();
            var name = value == null ? "" : UTF_8.decode(value.duplicate()).toString();
            if (image.topic(name).isEmpty()) break;
            sources.add(name);
            if (!isDeadLetterTopic(image, ConfigResource.topic(name))) break;
        }
        return List.copyOf(sources);
    }

    private static boolean isDeadLetterTopic(ClusterImage image, ConfigResource topic) {
        return topic.kind() == ConfigResource.Kind.TOPIC
                && image.ownPolicy(topic.name()).takesDeadLetters();
    }

    private void report(Partition partition, Set<String> claimed) {
        var id = partition.id();
        var command = new ReportScannedDeadLetters(id.topicId(), id.index(), List.copyOf(claimed));
        quorum.submit(command, shard.loop()).thenAccept(response -> {
            if (!(response instanceof ControllerResponse.Done)) {
                retryLater();
                return;
            }
            if (!claimed.isEmpty())
                LOG.info(
                        "{} has dead letters of {}: its readers need permission to read those too", partition, claimed);
            shard.whenImageAt(quorum.image().index()).thenAccept(_ -> Shards.execute(shard, this::scanNext));
        });
    }

    private void retryLater() {
        shard.loop().schedule(RETRY_DELAY_NS, this::scanNext);
    }
}
