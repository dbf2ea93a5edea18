package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Kafka's KafkaShareConsumer consumes a view.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no views")
@Tag("full")
@Tag("queues")
class ShareViewScenario {

    private static final int PER_CODEC = 900;

    private static ProducerRecord<String, String> record(String topic, int partition, String region, String value) {
        var record = new ProducerRecord<>(topic, partition, "key", value);
        record.headers().add("region", region.getBytes(UTF_8));
        return record;
    }

    /// With every codec: records of both regions mixed, then only of one, then only of the other.
    @Test
    void membersShareTheMatchingRecords(BrokerProcess broker) {
        var orders = TestTopics.create(broker, "orders", 2);
        ViewScenario.createView(broker, orders);
        var expected = new TreeSet<String>();
        for (var codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            try (var producer = ShareMembers.producer(broker, "compression.type", codec, "linger.ms", "5")) {
                for (int i = 0; i < PER_CODEC; i++) {
                    boolean isEu = i < 300 ? i % 3 == 0 : i < 600;
                    var value = codec + " " + i;
                    var _ = producer.send(record(orders, i % 2, isEu ? "EU" : "US", value));
                    if (isEu) expected.add(value);
                    if (i % 300 == 299) producer.flush();
                }
            }
        }
        var group = ShareMembers.group(broker);
        var values = new ArrayList<String>();
        try (var a = ShareMembers.join(broker, group, orders + ".eu");
                var b = ShareMembers.join(broker, group, orders + ".eu");
                var admin = TestTopics.admin(broker)) {
            Await.until("the end of the view", () -> {
                for (var member : List.of(a, b))
                    member.poll(ShareMembers.POLL).forEach(record -> values.add(record.value()));
                if (values.size() < expected.size()) return false;
                var offsets = TestTopics.get(admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(group));
                return offsets.size() == 2
                        && offsets.values().stream()
                                .allMatch(each -> each != null && each.lag().orElse(-1L) == 0);
            });
        }
        assertEquals(expected, new TreeSet<>(values));
        assertEquals(expected.size(), values.size(), "each record is delivered once");
    }

    @Test
    void aRejectedRecordIsSentBackToTheSource(BrokerProcess broker) {
        var orders = TestTopics.create(broker, "orders", 1);
        ViewScenario.createView(broker, orders);
        var view = orders + ".eu";
        var group = ShareMembers.group(broker);
        try (var producer = ShareMembers.producer(broker)) {
            for (var region : List.of("US", "EU", "US")) {
                var _ = producer.send(record(orders, 0, region, "from " + region));
            }
        }
        try (var member = ShareMembers.join(broker, group, view, "share.acknowledgement.mode", "explicit")) {
            var records = ShareMembers.poll(member, 1);
            assertEquals(
                    List.of("from EU"),
                    records.stream().map(each -> each.value()).toList());
            member.acknowledge(records.getFirst(), AcknowledgeType.REJECT);
            member.commitSync();
        }
        var bootstrap = broker.bootstrap();
        var dead = "dlq." + group;
        Await.until("the dead letter", () -> DeadLetterScenario.countDead(broker, dead) > 0);
        assertEquals(1, TestTopics.readAll(broker, dead).size());
        Millrace.run(bootstrap, "dlq", "redrive", dead, "--to", "topic");
        assertEquals(List.of("from EU"), consume(bootstrap, view, group, 1));
        Millrace.run(bootstrap, "group", "reset-offsets", group, "--to", "earliest", "--execute");
        assertEquals(List.of("from EU", "from EU"), consume(bootstrap, view, group, 2));
    }

    private static List<String> consume(String bootstrap, String view, String group, int records) {
        return Millrace.run(bootstrap, "consume", view, "--share-group", group, "--max", "" + records);
    }
}
