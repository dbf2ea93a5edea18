package io.millrace.acceptance.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Restarts the members of a consumer group one after the other, and measures how long records wait meanwhile.
/// Every partition gets a record every 100 ms.
///
/// Arguments: `bootstrap`, `topic`, `partitions` (of the topic), `group`, `members`, `restarts` (number of members
/// to restart; default: all). A member is restarted when the previous one has its share of the partitions again.
///
/// Prints `settled <ms>` when all members have their share, `restarted <ms>` for each restarted member that has
/// its share again, and at the end [ConsumerLatencies#results] and `done`.
public final class RollProgram {

    private static final long PRODUCE_INTERVAL_NS = 100_000_000;
    private static final long TIMEOUT_NS = 120_000_000_000L;

    private final Args args;
    private final String topic;
    private final int partitions;
    private final ConsumerLatencies arrivals;
    private final List<Member> members = new ArrayList<>();

    private RollProgram(Args args) {
        this.args = args;
        this.topic = args.text("topic");
        this.partitions = Integer.parseInt(args.text("partitions"));
        this.arrivals = new ConsumerLatencies(partitions);
    }

    public static void main(String[] arguments) throws Exception {
        new RollProgram(new Args(arguments)).run();
        System.exit(0);
    }

    private void run() throws InterruptedException {
        var producer = new Thread(this::produce, "producer");
        producer.setDaemon(true);
        producer.start();
        int count = Integer.parseInt(args.text("members"));
        long startNs = System.nanoTime();
        for (int i = 0; i < count; i++) members.add(new Member());
        for (var member : members) awaitAssignment(member, partitions / count);
        awaitArrivals();
        System.out.println("settled " + msSince(startNs));

        arrivals.startRecording();
        for (int i = 0; i < args.number("restarts", count); i++) {
            startNs = System.nanoTime();
            members.get(i).close();
            members.set(i, new Member());
            awaitAssignment(members.get(i), partitions / count);
            System.out.println("restarted " + msSince(startNs));
        }
        awaitArrivals();
        arrivals.results().forEach(System.out::println);
        System.out.println("done");
    }

    /// Waits until a record that was written after this call has been consumed from every partition.
    private void awaitArrivals() {
        long nowMs = System.currentTimeMillis();
        awaitCondition("records of all partitions", () -> arrivals.hasRecordsSince(nowMs));
    }

    private static void awaitAssignment(Member member, int share) {
        awaitCondition("a member with " + share + " partitions", () -> member.ownedCount.get() == share);
    }

    private static void awaitCondition(String what, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > TIMEOUT_NS)
                throw new IllegalStateException("timed out waiting for " + what);
            LockSupport.parkNanos(5_000_000);
        }
    }

    private static long msSince(long startNs) {
        return (System.nanoTime() - startNs) / 1_000_000;
    }

    private void produce() {
        var settings = args.clientSettings();
        settings.keySet().removeIf(name -> !name.equals("bootstrap.servers"));
        settings.put("linger.ms", "0");
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (long dueNs = System.nanoTime(); ; dueNs += PRODUCE_INTERVAL_NS) {
                while (System.nanoTime() - dueNs < 0) LockSupport.parkNanos(dueNs - System.nanoTime());
                for (int i = 0; i < partitions; i++) {
                    var _ = producer.send(new ProducerRecord<>(topic, i, null, new byte[10]));
                }
            }
        }
    }

    /// One consumer with its own thread.
    private final class Member implements ConsumerRebalanceListener {

        private final Thread thread = new Thread(this::consume);
        private volatile boolean isStopped;
        private final AtomicInteger ownedCount = new AtomicInteger();

        Member() {
            thread.start();
        }

        private void consume() {
            var settings = args.clientSettings();
            settings.put("group.id", args.text("group"));
            settings.put("auto.offset.reset", "earliest");
            try (var consumer =
                    new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.subscribe(List.of(topic), this);
                while (!isStopped) {
                    for (var record : consumer.poll(Duration.ofMillis(100))) {
                        arrivals.onRecord(record.partition(), record.offset(), record.timestamp(), this);
                    }
                }
            }
        }

        void close() throws InterruptedException {
            isStopped = true;
            thread.join();
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            ownedCount.addAndGet(partitions.size());
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            ownedCount.addAndGet(-partitions.size());
            for (var partition : partitions) arrivals.onRevoked(partition.partition());
        }

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {
            onPartitionsRevoked(partitions);
        }
    }
}
