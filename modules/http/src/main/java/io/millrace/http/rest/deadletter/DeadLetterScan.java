package io.millrace.http.rest.deadletter;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.KafkaSession;
import io.millrace.client.deadletter.DeadLetter;
import io.millrace.client.deadletter.DeadLetterStates;
import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.client.read.TopicReader;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.http.rest.route.Problem;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads the dead letters of a topic from the beginning to the current end, for one request.
final class DeadLetterScan {

    /// After this time, a response says that there is more.
    private static final Duration MAX_DURATION = Duration.ofSeconds(20);

    /// For how long one read waits for a leader or the object store. Then the request fails.
    static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    private static final int MESSAGES_PER_READ = 500;

    /// Called for each dead letter, in order for each partition. Returns whether to go on. Its bytes are part of a
    /// response, so it must be copied if it is kept.
    @FunctionalInterface
    interface Visitor {
        boolean visit(DeadLetter letter) throws Problem, IOException, InterruptedException;
    }

    private final KafkaSession kafka;
    private final String topic;
    private final List<Integer> partitions;
    private DeadLetterStates states = new DeadLetterStates(Map.of());

    /// @throws ClientException if there is no such topic
    DeadLetterScan(KafkaSession kafka, String topic) throws IOException, InterruptedException {
        this.kafka = kafka;
        this.topic = topic;
        int count = PartitionLeaders.require(kafka, topic).partitions().size();
        this.partitions = IntStream.range(0, count).boxed().toList();
    }

    /// For a redrive, which has read the progress itself.
    void setStates(DeadLetterStates states) {
        this.states = states;
    }

    /// Reads which dead letters were sent back until now. A redrive that has begun does not count, also if it was
    /// interrupted and its transaction is still open.
    void readProgress() throws IOException, InterruptedException {
        states = new DeadLetterStates(progress(kafka, topic, partitions));
    }

    /// Which dead letters were sent back, by partition.

    private static Map<Integer, RedriveProgress> progress(
            KafkaSession kafka, String topic, Collection<Integer> partitions) throws IOException, InterruptedException {
        var progress = new TreeMap<Integer, RedriveProgress>();
        new CoordinatorRequests(RedriveProgress.groupOf(topic))
                .committed(kafka, Map.of(topic, partitions), false)
                .getOrDefault(topic, Map.of())
                .forEach((partition, offset) ->
                        progress.put(partition, RedriveProgress.of(offset.offset(), offset.metadata())));
        return progress;
    }

    /// Which dead letters were sent back until now, by partition. Null if the user may not know it.
    static @Nullable Map<Integer, RedriveProgress> permittedProgress(
            KafkaSession kafka, String topic, Collection<Integer> partitions) throws IOException, InterruptedException {
        try {
            return progress(kafka, topic, partitions);
        } catch (ClientException e) {
            if (e.isMissingRight()) return null;
            throw e;
        }
    }

    /// The same as [#readProgress], for requests that can do without it.
    ///
    /// @return whether the user may know it
    boolean tryReadProgress() throws IOException, InterruptedException {
        var progress = permittedProgress(kafka, topic, partitions);
        if (progress != null) states = new DeadLetterStates(progress);
        return progress != null;
    }

    DeadLetterStates states() {
        return states;
    }

    /// @return whether everything was read, or the visitor has ended it
    /// @throws ClientException if the next dead letters cannot be read within [#READ_TIMEOUT]
    boolean read(Visitor visitor) throws Problem, IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + MAX_DURATION.toNanos();
        var ends = OffsetLookup.find(kafka, topic, partitions, OffsetLookup.LATEST);
        var reader = new TopicReader(topic, true);
        OffsetLookup.find(kafka, topic, partitions, OffsetLookup.EARLIEST).forEach(reader::seek);
        while (true) {
            reader.positions().forEach((partition, position) -> {
                if (position >= ends.getOrDefault(partition, 0L)) reader.remove(partition);
            });
            if (reader.positions().isEmpty()) return true;
            if (System.nanoTime() - deadlineNs >= 0) return false;
            var before = reader.positions();
            for (var message : reader.readWithRetries(kafka, MESSAGES_PER_READ, READ_TIMEOUT)) {
                if (message.offset() >= ends.getOrDefault(message.partition(), 0L)) continue;
                if (!visitor.visit(states.next(message.partition(), message.toLogRecord()))) return true;
                // a visitor may wait for a download with each dead letter
                if (System.nanoTime() - deadlineNs >= 0) return false;
            }
            if (reader.positions().equals(before)) return false;
        }
    }
}
