package io.millrace.sim.workload;

import io.millrace.config.TopicSettings;
import io.millrace.sim.InvariantViolation;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopicCollection;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// An administrator that adds partitions to a topic and changes its configs, one request at a time. Each change
/// is retried until it succeeds.
public final class AlterTopicWorkload extends PeriodicWorkload {

    private static final int CREATE_PARTITIONS = 3;

    private static final int REQUEST_TIMEOUT_MS = 5_000;
    private static final int MAX_PAUSE_MS = 15_000;
    private static final int MAX_PARTITIONS = 6;

    /// The change was not made, or its outcome is unknown.
    private static final Set<Errors> RETRIABLE =
            Set.of(Errors.REQUEST_TIMED_OUT, Errors.NOT_CONTROLLER, Errors.INVALID_REPLICATION_FACTOR);

    public AlterTopicWorkload(WorkloadContext context, TopicHistory history) {
        super(context, history, MAX_PAUSE_MS);
    }

    @Override
    void runOnce() {
        setPending(true);
        if (history.partitions() < MAX_PARTITIONS && client.random().nextBoolean()) addPartition(false);
        else randomConfig().send(this::onDone);
    }

    /// @param mayBeDone whether an earlier request had no response, so that the partition may exist already
    private void addPartition(boolean mayBeDone) {
        int count = history.partitions() + 1;
        var topics = new CreatePartitionsTopicCollection();
        topics.add(new CreatePartitionsTopic()
                .setName(history.topic())
                .setCount(count)
                .setAssignments(null));
        client.<CreatePartitionsResponseData>send(
                        client.randomNode(),
                        new CreatePartitionsRequestData().setTopics(topics).setTimeoutMs(REQUEST_TIMEOUT_MS),
                        CREATE_PARTITIONS,
                        REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    var code = errorOf(
                            result.map(response -> response.results().getFirst().errorCode()));
                    if (code == Errors.NONE || (mayBeDone && code == Errors.INVALID_PARTITIONS)) {
                        history.onPartitionsAdded(count);
                        onDone();
                    } else {
                        retry(code, () -> addPartition(mayBeDone || code != Errors.INVALID_REPLICATION_FACTOR));
                    }
                });
    }

    private TopicConfigChange randomConfig() {
        return switch (client.random().nextInt(4)) {
            case 0 ->
                config(TopicSettings.SEGMENT_MS.name(), 100 + client.random().nextInt(MAX_PAUSE_MS));
            case 1 ->
                config(
                        TopicSettings.INDEX_INTERVAL_BYTES.name(),
                        client.random().nextInt(MAX_PAUSE_MS));
            case 2 -> randomRetention();
            default ->
                config(
                        TopicSettings.MIN_INSYNC_REPLICAS.name(),
                        TopicSpec.randomMinInSync(
                                client.random(),
                                client.simulation().hasReliableDisks(),
                                history.spec().replicas()));
        };
    }

    /// Never retains records for a shorter time than the topic did at its creation, because the checks rely on
    /// that.
    private TopicConfigChange randomRetention() {
        var created = history.spec().settings().get(TopicSettings.RETENTION.name());
        boolean isForEver = created == null || client.random().nextInt(3) == 0;
        int more = client.random().nextInt(MAX_PAUSE_MS);
        return config(TopicSettings.RETENTION.name(), isForEver ? -1 : Integer.parseInt(created) + more);
    }

    private TopicConfigChange config(String name, int value) {
        return new TopicConfigChange(client, history, name, Integer.toString(value));
    }

    private static Errors errorOf(Optional<Short> response) {
        return response.map(Errors::forCode).orElse(Errors.REQUEST_TIMED_OUT);
    }

    private void retry(Errors code, Runnable work) {
        if (!RETRIABLE.contains(code))
            throw new InvariantViolation("M1", "altering topic %s failed with %s".formatted(history.topic(), code));
        schedule(50 + client.random().nextInt(200), work);
    }

    private void onDone() {
        setPending(false);
        start();
    }

    @Override
    public String toString() {
        return "altering the topic";
    }
}
