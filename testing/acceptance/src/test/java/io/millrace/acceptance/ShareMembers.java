package io.millrace.acceptance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Members of share groups in the process of the test.
final class ShareMembers {

    static final Duration POLL = Duration.ofMillis(200);

    private ShareMembers() {}

    /// A share group that begins with the first record.
    static String group(BrokerProcess broker) {
        var group = TestTopics.uniqueName("workers");
        TestTopics.setGroupConfig(broker, group, "share.auto.offset.reset", "earliest");
        return group;
    }

    /// A new member that consumes a topic.
    ///
    /// @param settings name, value, name, value
    static KafkaShareConsumer<String, String> join(
            BrokerProcess broker, String group, String topic, String... settings) {
        var all = settings(broker, settings);
        all.put("group.id", group);
        var consumer = new KafkaShareConsumer<>(all, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    static KafkaProducer<String, String> producer(BrokerProcess broker, String... settings) {
        return new KafkaProducer<>(settings(broker, settings), new StringSerializer(), new StringSerializer());
    }

    private static Map<String, Object> settings(BrokerProcess broker, String... settings) {
        var all = new HashMap<String, Object>(Map.of("bootstrap.servers", broker.bootstrap()));
        for (int i = 0; i < settings.length; i += 2) all.put(settings[i], settings[i + 1]);
        return all;
    }

    /// Polls until the member has got so many records.
    static List<ConsumerRecord<String, String>> poll(KafkaShareConsumer<String, String> member, int count) {
        var records = new ArrayList<ConsumerRecord<String, String>>();
        Await.until(count + " records", () -> {
            member.poll(POLL).forEach(records::add);
            return records.size() >= count;
        });
        return records;
    }
}
