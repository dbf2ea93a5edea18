package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.acceptance.client.Payload;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Produces records for the members of a group, and evaluates the output of their processes ([ChildProcess]).
final class GroupMembers {

    private GroupMembers() {}

    /// Produces in the JVM of the tests, because the producer is not under test here.
    static void produce(BrokerProcess broker, String topic, int from, int count) {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap(), "linger.ms", "5");
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int seq = from; seq < from + count; seq++) {
                var _ = producer.send(Payload.record(topic, seq, "none", 60, 100, false));
            }
        }
    }

    static Set<Integer> ownedPartitions(ChildProcess member) {
        var all = member.lines("owns");
        return all.isEmpty() ? Set.of() : parsePartitions(all.getLast());
    }

    static Set<Integer> parsePartitions(String line) {
        var numbers = new TreeSet<Integer>();
        if (line.equals("-")) return numbers;
        for (var number : line.split(",", -1)) numbers.add(Integer.valueOf(number));
        return numbers;
    }

    static Set<Integer> consumedSeqs(ChildProcess... members) {
        var seqs = new TreeSet<Integer>();
        for (var member : members) ConsumedRecord.readBy(member).forEach(seen -> seqs.add(seen.seq()));
        return seqs;
    }

    /// The two members have consumed every record, and the survivor none that the dead member had committed.
    static void assertAllConsumed(ChildProcess survivor, ChildProcess dead, int count) {
        var both = new ArrayList<>(ConsumedRecord.readBy(survivor));
        both.addAll(ConsumedRecord.readBy(dead));
        ConsumedRecord.assertUnchanged(both);
        assertEquals(count, consumedSeqs(survivor, dead).size());
        var committed = new TreeMap<Integer, Long>();
        for (var line : dead.lines("committed")) {
            for (var pair : line.split(",", -1)) {
                var parts = pair.split("=", -1);
                committed.merge(Integer.valueOf(parts[0]), Long.valueOf(parts[1]), Math::max);
            }
        }
        var seenByDead =
                ConsumedRecord.readBy(dead).stream().map(ConsumedRecord::seq).toList();
        for (var seen : ConsumedRecord.readBy(survivor)) {
            if (!seenByDead.contains(seen.seq())) continue;
            long end = committed.getOrDefault(seen.partition(), 0L);
            assertTrue(
                    seen.offset() >= end,
                    seen + " was consumed again, though offsets up to " + end + " were committed");
        }
    }
}
