package io.millrace.broker.split;

import io.millrace.broker.produce.ProduceHandler;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.model.Split;
import io.millrace.model.record.BatchDecompressor;
import io.millrace.model.record.DelayProducers;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.wire.Partitioner;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Counts a batch of delayed records as late if it brings a moved key to a parent after its split. The split stays
/// as it is: otherwise reminders would hold up the children for as long as any of them waits.
record LateDeliveries(SplitRuntime runtime, ClusterImage image) {

    /// An event loop decompresses no more of a batch. Keys behind this limit are not checked.
    private static final int MAX_BYTES = 2 << 20;

    private record Moved(TopicProduceData data, Topic topic, Split split) {}

    /// @param request from a node
    /// @param append  handles the request, and releases its bytes
    Promise<ProduceResponseData> count(ProduceRequestData request, Supplier<Promise<ProduceResponseData>> append) {
        var moved = findMoved(request);
        return append.get().map(response -> {
            for (var batch : moved)
                for (var result : ProduceHandler.topicResponse(response.responses(), batch.data())
                        .partitionResponses())
                    if (result.index() == batch.split().parent())
                        runtime.countIfLate(batch.topic(), batch.split(), result.baseOffset());
            return response;
        });
    }

    private List<Moved> findMoved(ProduceRequestData request) {
        var moved = new ArrayList<Moved>();
        for (var data : request.topicData()) {
            var topic = image.topic(data.topicId())
                    .or(() -> image.topic(data.name()))
                    .orElse(null);
            if (topic == null || topic.splits().isEmpty()) continue;
            for (var partition : data.partitionData()) {
                if (!(partition.records() instanceof MemoryRecords records)
                        || records.sizeInBytes() < RecordBatch.HEADER_BYTES) continue;
                var batch = new RecordBatch(records.buffer(), records.buffer().position());
                if (DelayProducers.isDelayProducer(batch.producerId()))
                    sealedSplit(batch, topic, partition.index())
                            .ifPresent(split -> moved.add(new Moved(data, topic, split)));
            }
        }
        return moved;
    }

    /// The first split that has moved a key of the batch, and is no longer open.
    private Optional<Split> sealedSplit(RecordBatch batch, Topic topic, int partition) {
        if (topic.splits().of(partition).stream().allMatch(Split::isOpen)) return Optional.empty();
        var layout = KeyLayout.of(image, topic);
        var partitioners = partitioners(layout);
        var counts = new HashSet<Integer>();
        var scanners = runtime.node().codecs().scanners();
        var scanner = scanners.take();
        try {
            scanner.scanKeys(batch, MAX_BYTES, (_, key) -> {
                int count = KeyLayout.MISPLACED;
                for (var each : partitioners) count = Math.max(count, layout.countFor(each.hash(key), partition));
                counts.add(count);
                return true;
            });
        } catch (RecordReader.MalformedRecords | BatchDecompressor.RecordsTooLarge _) {
            // the keys so far count
        }
        scanners.giveBack(scanner);
        return topic.splits().of(partition).stream()
                .filter(split -> !split.isOpen() && counts.contains(split.from()))
                .findFirst();
    }

    /// The producers of the records are unknown, so the topic's present producers stand for them.
    private List<Partitioner> partitioners(KeyLayout layout) {
        if (layout.declared() != null) return List.of(layout.declared());
        var seen = runtime
                .samples()
                .report(layout.topic(), runtime.node().clock().monotonicNs())
                .stream()
                .flatMap(report -> report.partitioners().stream().limit(1))
                .flatMap(label -> Partitioner.named(label).stream())
                .distinct()
                .toList();
        return seen.isEmpty() ? List.of(Partitioner.values()) : seen;
    }
}
