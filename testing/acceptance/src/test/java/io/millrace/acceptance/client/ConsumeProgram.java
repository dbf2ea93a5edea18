package io.millrace.acceptance.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Consumes a topic as a member of a group.
///
/// Arguments: `bootstrap`, `topic` (or `pattern`, a regular expression that the broker evaluates), `group`,
/// `commit` (`each`: after every poll that returned records; otherwise only on command). Commands on standard
/// input: `commit` and `close`. The end of standard input closes the consumer as well.
///
/// Prints partitions as `0,1,2`, or `-` for none:
///
/// - `assigned <partitions>`, `revoked <partitions>`, `owns <partitions>` (the whole assignment, when it changed)
/// - `record <partition> <offset> <seq> <key> <ok or the error>`
/// - `committed <partition>=<offset>,...`, `commit-failed <exception class>`
/// - `failed <exception class>`, `closed`
public final class ConsumeProgram {

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final PrintStream out;
    private final boolean commitsEachPoll;
    private final Queue<String> commands = new ConcurrentLinkedQueue<>();
    private Set<TopicPartition> lastAssignment = Set.of();

    private ConsumeProgram(Args args, PrintStream out) {
        this.out = out;
        var settings = args.clientSettings();
        settings.put("group.id", args.text("group"));
        settings.put("enable.auto.commit", "false");
        settings.putIfAbsent("auto.offset.reset", "earliest");
        consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        commitsEachPoll = args.text("commit", "on-command").equals("each");
        var listener = new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                out.println("assigned " + partitionNumbers(partitions));
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                out.println("revoked " + partitionNumbers(partitions));
            }
        };
        var pattern = args.text("pattern", "");
        if (pattern.isEmpty()) consumer.subscribe(List.of(args.text("topic")), listener);
        else PatternSubscription.subscribe(consumer, pattern, listener);
    }

    /// A class of its own, because clients before 4.0 do not have [SubscriptionPattern].
    private static final class PatternSubscription {
        static void subscribe(KafkaConsumer<?, ?> consumer, String pattern, ConsumerRebalanceListener listener) {
            consumer.subscribe(new SubscriptionPattern(pattern), listener);
        }
    }

    public static void main(String[] arguments) {
        System.exit(run(arguments, System.in, System.out));
    }

    /// Returns the exit code.
    public static int run(String[] arguments, InputStream in, PrintStream out) {
        var program = new ConsumeProgram(new Args(arguments), out);
        var reader = new Thread(() -> program.readCommands(in));
        reader.setDaemon(true);
        reader.start();
        return program.consume();
    }

    private int consume() {
        try (consumer) {
            while (true) {
                poll();
                var command = commands.poll();
                if ("close".equals(command)) break;
                if ("commit".equals(command)) commit();
            }
        } catch (KafkaException e) {
            out.println("failed " + e.getClass().getSimpleName());
            e.printStackTrace();
            return 1;
        }
        out.println("closed");
        return 0;
    }

    private void poll() {
        var records = consumer.poll(Duration.ofMillis(50));
        for (var record : records) {
            var key = record.key() == null ? "-" : new String(record.key(), StandardCharsets.UTF_8);
            out.println("record " + record.partition() + " " + record.offset() + " " + Payload.seq(record) + " " + key
                    + " " + Payload.check(record));
        }
        var now = Set.copyOf(consumer.assignment());
        if (!now.equals(lastAssignment)) {
            lastAssignment = now;
            out.println("owns " + partitionNumbers(now));
        }
        if (commitsEachPoll && !records.isEmpty()) commit();
    }

    private void commit() {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (var partition : consumer.assignment()) {
            offsets.put(partition, new OffsetAndMetadata(consumer.position(partition)));
        }
        try {
            consumer.commitSync(offsets);
            out.println("committed "
                    + offsets.entrySet().stream()
                            .map(entry -> entry.getKey().partition() + "="
                                    + entry.getValue().offset())
                            .sorted()
                            .collect(Collectors.joining(",")));
        } catch (KafkaException e) {
            out.println("commit-failed " + e.getClass().getSimpleName());
        }
    }

    private void readCommands(InputStream in) {
        try (var lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) commands.add(line);
        } catch (IOException e) {
            System.err.println("standard input: " + e);
        }
        commands.add("close");
    }

    private static String partitionNumbers(Collection<TopicPartition> partitions) {
        if (partitions.isEmpty()) return "-";
        return partitions.stream()
                .map(TopicPartition::partition)
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(","));
    }
}
