package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// A record that a consumer has read, and assertions on lists of such records.
///
/// @param seq     the number under which it was produced
/// @param key     `-` for a null key
/// @param verdict the result of [io.millrace.acceptance.client.Payload#check]: `ok`, or the wrong part
record ConsumedRecord(int partition, long offset, int seq, String key, String verdict) {

    /// Parses a line that `ConsumeProgram` printed, without the word `record`.
    static ConsumedRecord parse(String line) {
        var words = line.split(" ", -1);
        return new ConsumedRecord(
                Integer.parseInt(words[0]), Long.parseLong(words[1]), Integer.parseInt(words[2]), words[3], words[4]);
    }

    static ConsumedRecord of(ConsumerRecord<byte[], byte[]> record) {
        var key = record.key() == null ? "-" : new String(record.key(), java.nio.charset.StandardCharsets.UTF_8);
        var verdict = io.millrace.acceptance.client.Payload.check(record);
        return new ConsumedRecord(
                record.partition(), record.offset(), io.millrace.acceptance.client.Payload.seq(record), key, verdict);
    }

    /// All records that a `ConsumeProgram` has read so far.
    static List<ConsumedRecord> readBy(ChildProcess consumer) {
        return consumer.lines("record").stream().map(ConsumedRecord::parse).toList();
    }

    /// Every record from 0 to `count` (exclusive) was read once, unchanged, and in send order for each key.
    static void assertEachOnceInOrder(List<ConsumedRecord> seen, int count) {
        assertUnchanged(seen);
        var missing = new TreeSet<Integer>();
        for (int seq = 0; seq < count; seq++) missing.add(seq);
        var twice = new ArrayList<Integer>();
        for (var one : seen) if (!missing.remove(one.seq())) twice.add(one.seq());
        assertEquals("missing [], twice or unknown []", "missing " + missing + ", twice or unknown " + twice);
        assertOrderPerKey(seen);
    }

    static void assertUnchanged(List<ConsumedRecord> seen) {
        assertEquals(
                List.of(),
                seen.stream().filter(one -> !one.verdict().equals("ok")).toList());
    }

    /// All records of a key are in one partition, in the order of their numbers.
    static void assertOrderPerKey(List<ConsumedRecord> seen) {
        var byKey = new TreeMap<String, List<ConsumedRecord>>();
        for (var one : seen) {
            if (!one.key().equals("-"))
                byKey.computeIfAbsent(one.key(), _ -> new ArrayList<>()).add(one);
        }
        byKey.forEach((key, ofKey) -> {
            assertEquals(
                    1, ofKey.stream().map(ConsumedRecord::partition).distinct().count(), "partitions of key " + key);
            var byOffset = ofKey.stream()
                    .sorted((a, b) -> Long.compare(a.offset(), b.offset()))
                    .map(ConsumedRecord::seq)
                    .toList();
            assertEquals(byOffset.stream().sorted().toList(), byOffset, "order of key " + key);
        });
    }
}
