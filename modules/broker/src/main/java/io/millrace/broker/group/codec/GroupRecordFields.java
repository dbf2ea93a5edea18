package io.millrace.broker.group.codec;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.model.record.LogRecord;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Reads and writes what the records of consumer, share and streams groups have in common. Values have version 0.
final class GroupRecordFields {

    /// The tag of the optional field. Every value has one at most.
    static final int OPTIONAL_FIELD_TAG = 0;

    private static final int VALUE_VERSION = 0;

    private GroupRecordFields() {}

    /// A key: the type of the record, the group, and the member if the record is about one.
    static ByteBuffer key(int type, String... names) {
        var key = new KafkaFieldWriter().int16(type);
        for (var name : names) key.string(name);
        return key.toBuffer();
    }

    /// A record with this key; a tombstone if `value` is null.
    static <V> LogRecord logRecord(
            long timestampMs, ByteBuffer key, @Nullable V value, Function<V, ByteBuffer> encoder) {
        return LogRecord.of(timestampMs, key, value == null ? null : encoder.apply(value));
    }

    static KafkaFieldWriter newValue() {
        return new KafkaFieldWriter().int16(VALUE_VERSION);
    }

    /// A reader for the fields of a value; null for a tombstone.
    static @Nullable KafkaFieldReader readValue(@Nullable ByteBuffer value) {
        if (value == null) return null;
        var in = new KafkaFieldReader(value);
        int version = in.int16();
        if (version == VALUE_VERSION) return in;
        throw new IllegalArgumentException("unsupported version of a group record's value: " + version);
    }

    /// Writes the optional number as a tagged field, or none if it is 0, and returns the value.
    static ByteBuffer finishValue(KafkaFieldWriter out, long optionalField) {
        if (optionalField == 0) return out.varint(0).toBuffer();
        return out.varint(1)
                .tag(OPTIONAL_FIELD_TAG, new KafkaFieldWriter().int64(optionalField))
                .toBuffer();
    }

    static long readOptionalField(KafkaFieldReader in) {
        var tag = in.tag(OPTIONAL_FIELD_TAG);
        return tag == null ? 0 : tag.int64();
    }

    static ByteBuffer assignmentValue(Assignment assignment) {
        return finishValue(newValue().int32(assignment.epoch()), assignment.timeMs());
    }

    /// The value with the target assignment of a member.
    static ByteBuffer targetValue(PartitionSet target) {
        return writePartitions(newValue(), target).varint(0).toBuffer();
    }

    static Assignment readAssignment(KafkaFieldReader in) {
        return new Assignment(in.int32(), readOptionalField(in));
    }

    static KafkaFieldWriter writeNames(KafkaFieldWriter out, Collection<String> names) {
        out.arrayLength(names.size());
        for (var name : names) out.compactString(name);
        return out;
    }

    static Set<String> readNames(KafkaFieldReader in) {
        var names = new TreeSet<String>();
        for (int left = in.arrayLength(true); left > 0; left--) names.add(in.string(true));
        return names;
    }

    static KafkaFieldWriter writeInts(KafkaFieldWriter out, Collection<Integer> numbers) {
        out.arrayLength(numbers.size());
        for (int number : numbers) out.int32(number);
        return out;
    }

    static int[] readInts(KafkaFieldReader in) {
        int[] numbers = new int[in.arrayLength(true)];
        for (int i = 0; i < numbers.length; i++) numbers[i] = in.int32();
        return numbers;
    }

    /// A list of topics with their partitions.
    static KafkaFieldWriter writePartitions(KafkaFieldWriter out, PartitionSet partitions) {
        out.arrayLength(partitions.byTopic().size());
        partitions
                .byTopic()
                .forEach((topicId, numbers) ->
                        writeInts(out.uuid(topicId), numbers).varint(0));
        return out;
    }

    static PartitionSet readPartitions(KafkaFieldReader in) {
        var topics = new TreeMap<Uuid, Set<Integer>>();
        for (int left = in.arrayLength(true); left > 0; left--) {
            var partitions = topics.computeIfAbsent(in.uuid(), _ -> new TreeSet<>());
            for (int number : readInts(in)) partitions.add(number);
            in.skipTags();
        }
        return new PartitionSet(topics);
    }

    static <T> List<T> readList(KafkaFieldReader in, Supplier<T> element) {
        var list = new ArrayList<T>();
        for (int left = in.arrayLengthOrZero(true); left > 0; left--) list.add(element.get());
        return list;
    }

    /// A list of keys with their values, sorted by key.
    static KafkaFieldWriter writePairs(KafkaFieldWriter out, Map<String, String> pairs) {
        out.arrayLength(pairs.size());
        new TreeMap<>(pairs)
                .forEach((key, value) ->
                        out.compactString(key).compactString(value).varint(0));
        return out;
    }

    static Map<String, String> readPairs(KafkaFieldReader in) {
        var pairs = new TreeMap<String, String>();
        for (int left = in.arrayLengthOrZero(true); left > 0; left--) {
            pairs.put(in.string(true), in.string(true));
            in.skipTags();
        }
        return pairs;
    }
}
