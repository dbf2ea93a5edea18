package io.millrace.faults.soak;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// What was written to a topic, and what each reader has seen of it. Thread-safe.
///
/// Records are numbered from 0, and their content follows from the number. So a record takes eight bytes here.
final class Ledger {

    private static final int RANDOM_BYTES = 96;

    private final String topic;
    private final boolean isOrdered;
    private final Findings findings;
    private final BitSet acknowledged = new BitSet();
    private final BitSet aborted = new BitSet();
    private final List<Reader> readers = new ArrayList<>();

    /// For each record, where it was first seen; 0 before that.
    private long[] places = new long[16];

    private int count;

    /// @param isOrdered whether readers get the records of a partition in the order of their numbers
    Ledger(String topic, boolean isOrdered, Findings findings) {
        this.topic = topic;
        this.isOrdered = isOrdered;
        this.findings = findings;
    }

    /// One client's view of the topic. It may read an offset again, as after a rebalance.
    final class Reader {
        private final String name;
        private final BitSet expected;
        private final BitSet seen = new BitSet();
        private final Map<Integer, Integer> lastByPartition = new HashMap<>();

        private Reader(String name, BitSet expected) {
            this.expected = expected;
            this.name = name;
        }

        void onRead(ConsumerRecord<String, String> record) {
            synchronized (Ledger.this) {
                int number = number(record.value());
                if (number < 0 || number >= count || !value(number).equals(record.value())) {
                    report(Anomaly.FOREIGN, record);
                    return;
                }
                long place = (record.offset() + 1) << 16 | record.partition();
                if (places[number] == 0) places[number] = place;
                else if (places[number] != place) report(Anomaly.DUPLICATE, record);
                if (seen.get(number)) return;
                seen.set(number);
                var last = lastByPartition.put(record.partition(), number);
                if (isOrdered && last != null && last > number) report(Anomaly.REORDERED, record);
            }
        }

        void report(Anomaly anomaly, ConsumerRecord<String, String> record) {
            findings.add(
                    anomaly,
                    "%s of %s-%d at %s: record %d at offset %d"
                            .formatted(
                                    name,
                                    topic,
                                    record.partition(),
                                    findings.time(System.nanoTime()),
                                    number(record.value()),
                                    record.offset()));
        }

        private void report(Anomaly anomaly, int[] numbers) {
            for (int number : numbers) findings.add(anomaly, name + " of " + topic + ": record " + number);
        }

        boolean hasSeenAll() {
            synchronized (Ledger.this) {
                return missing().findAny().isEmpty();
            }
        }

        /// Reports the expected records that this reader lacks, and the aborted records that it has seen.
        void check() {
            synchronized (Ledger.this) {
                report(Anomaly.LOST, missing().toArray());
                report(
                        Anomaly.REFUSED_AND_THERE,
                        aborted.stream().filter(seen::get).toArray());
            }
        }

        private IntStream missing() {
            var missing = (BitSet) expected.clone();
            missing.andNot(seen);
            return missing.stream();
        }
    }

    /// Adds a reader, which has to see every acknowledged record.
    synchronized Reader reader(String name) {
        readers.add(new Reader(name, acknowledged));
        return readers.getLast();
    }

    /// A reader that has to see the records from `first` on that are acknowledged by now. The caller checks it.
    synchronized Reader replay(String name, int first) {
        var expected = (BitSet) acknowledged.clone();
        expected.clear(0, first);
        return new Reader(name, expected);
    }

    /// The number of the next record.
    synchronized int count() {
        return count;
    }

    /// Numbers a new record.
    synchronized int next() {
        if (count == places.length) places = Arrays.copyOf(places, 2 * count);
        return count++;
    }

    synchronized void onAcknowledged(int number) {
        acknowledged.set(number);
    }

    synchronized void onAborted(int number) {
        aborted.set(number);
    }

    synchronized boolean isFullyRead() {
        return readers.stream().allMatch(Reader::hasSeenAll);
    }

    /// Reports the acknowledged records that a reader lacks, and the aborted records that it has seen.
    synchronized void check() {
        readers.forEach(Reader::check);
    }

    synchronized String describe() {
        var reads = readers.stream().map(reader -> "%s %,d".formatted(reader.name, reader.seen.cardinality()));
        return "%s: acknowledged %,d, aborted %,d, %s"
                .formatted(
                        topic,
                        acknowledged.cardinality(),
                        aborted.cardinality(),
                        reads.collect(Collectors.joining(", ")));
    }

    /// The record with this number, which is also its key.
    ProducerRecord<String, @Nullable String> record(int number) {
        return new ProducerRecord<>(topic, Integer.toString(number), value(number));
    }

    String value(int number) {
        var bytes = new byte[RANDOM_BYTES];
        new SplittableRandom((long) topic.hashCode() << 32 | number).nextBytes(bytes);
        return HexFormat.of().toHexDigits(number) + HexFormat.of().formatHex(bytes);
    }

    /// The number that a value begins with; negative if there is none.
    static int number(String value) {
        boolean isNumbered = value.length() >= 8 && value.chars().limit(8).allMatch(HexFormat::isHexDigit);
        return isNumbered ? HexFormat.fromHexDigits(value, 0, 8) : -1;
    }

    String topic() {
        return topic;
    }
}
