package io.millrace.broker.group.codec;

import static io.millrace.broker.group.codec.GroupRecordFields.newValue;
import static io.millrace.broker.group.codec.GroupRecordFields.readList;
import static io.millrace.broker.group.codec.GroupRecordFields.readPairs;
import static io.millrace.broker.group.codec.GroupRecordFields.writeNames;
import static io.millrace.broker.group.codec.GroupRecordFields.writePairs;

import io.millrace.coordinator.topology.StreamsTopology;
import io.millrace.coordinator.topology.StreamsTopology.Copartition;
import io.millrace.coordinator.topology.StreamsTopology.InternalTopic;
import io.millrace.coordinator.topology.StreamsTopology.Subtopology;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;

/// Encodes and decodes the value of the record with the topology of a streams group, in Kafka's format.
final class TopologyCodec {

    private TopologyCodec() {}

    static ByteBuffer encode(StreamsTopology topology) {
        var out = newValue()
                .int32(topology.epoch())
                .arrayLength(topology.subtopologies().size());
        for (var subtopology : topology.subtopologies()) {
            writeNames(out.compactString(subtopology.id()), subtopology.sources());
            writeNames(out, subtopology.sourceRegexes());
            writeTopics(out, subtopology.changelogs());
            writeNames(out, subtopology.repartitionSinks());
            writeTopics(out, subtopology.repartitionSources());
            out.arrayLength(subtopology.copartitions().size());
            for (var joined : subtopology.copartitions()) {
                for (var indexes : List.of(joined.sources(), joined.sourceRegexes(), joined.repartitionSources())) {
                    out.arrayLength(indexes.size());
                    for (short index : indexes) out.int16(index);
                }
                out.varint(0);
            }
            out.varint(0);
        }
        return out.varint(0).toBuffer();
    }

    static StreamsTopology decode(KafkaFieldReader in) {
        return new StreamsTopology(in.int32(), readStructs(in, () -> readSubtopology(in)));
    }

    private static void writeTopics(KafkaFieldWriter out, List<InternalTopic> topics) {
        out.arrayLength(topics.size());
        for (var topic : topics) {
            out.compactString(topic.name()).int32(topic.partitions()).int16(topic.replicationFactor());
            writePairs(out, topic.configs()).varint(0);
        }
    }

    private static Subtopology readSubtopology(KafkaFieldReader in) {
        Supplier<String> name = () -> in.string(true);
        Supplier<Short> index = () -> (short) in.int16();
        Supplier<InternalTopic> topic = () -> new InternalTopic(name.get(), in.int32(), in.int16(), readPairs(in));
        return new Subtopology(
                name.get(),
                readList(in, name),
                readList(in, name),
                readStructs(in, topic),
                readList(in, name),
                readStructs(in, topic),
                readStructs(in, () -> new Copartition(readList(in, index), readList(in, index), readList(in, index))));
    }

    private static <T> List<T> readStructs(KafkaFieldReader in, Supplier<T> fields) {
        return readList(in, () -> {
            var struct = fields.get();
            in.skipTags();
            return struct;
        });
    }
}
