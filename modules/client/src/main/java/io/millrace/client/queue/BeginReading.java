package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.group.SetOffsets;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.config.GroupSettings;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/// Creates the group of a queue, with an offset in each partition of a topic that has none. That is the start
/// of the log, since records before it would count as deleted unread, or else where a deleted queue of its name
/// has stopped.
///
/// @param plannedPartitions how many partitions earlier steps give the topic; 0 if they do not change it
record BeginReading(String queue, String topic, int plannedPartitions) implements Step {

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    BeginReading(String queue, String topic) {
        this(queue, topic, 0);
    }

    @Override
    public String description() {
        return "let queue %s read %s from its first record".formatted(queue, topic);
    }

    @Override
    public List<Permission> permissions() {
        return List.of(Permission.onGroup(Operation.READ, queue), Permission.onTopic(Operation.READ, topic));
    }

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.QueueCreated(queue));
    }

    /// This step is the last of a creation, so a full budget has to be noticed before the other steps run.
    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        int partitions = Math.max(
                plannedPartitions, QueueTopic.find(kafka, topic).leaders().size());
        int begun = QueueParts.begun(kafka, queue).getOrDefault(topic, Set.of()).size();
        new ShareGroupRequests(kafka, new CoordinatorRequests(queue)).requireCapacity(partitions - begun);
    }

    /// The nodes take a moment to learn of a new topic, and another creation of the queue may be at this step too.
    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + kafka.timeout().toNanos();
        for (var code = attempt(kafka); code != Errors.NONE; code = attempt(kafka)) {
            boolean isTemporary = code == Errors.FENCED_STATE_EPOCH || code.exception() instanceof RetriableException;
            if (!isTemporary || !kafka.mayRetryUntil(deadlineNs))
                throw ClientException.refused(code, Optional.empty(), Subject.groupInTopic(queue, topic));
            Thread.sleep(RETRY_DELAY);
        }
    }

    private Errors attempt(RequestSender kafka) throws IOException, InterruptedException {
        var found = QueueTopic.find(kafka, topic);
        if (!found.hasLeaders()) return found.exists() ? Errors.LEADER_NOT_AVAILABLE : found.code();
        var begun = QueueParts.begun(kafka, queue).getOrDefault(topic, Set.of());
        if (begun.containsAll(found.leaders().keySet())) return Errors.NONE;
        try {
            var offsets = found.offsets(kafka, OffsetLookup.EARLIEST);
            offsets.keySet().removeAll(begun);
            resume(kafka, found, offsets);
            SetOffsets.ofShareGroup(queue, topic, offsets).run(kafka);
            return Errors.NONE;
        } catch (ClientException e) {
            if (!(e.failure() instanceof Failure.Refused refused)) throw e;
            var code = refused.code();
            if (code == Errors.POLICY_VIOLATION) throw e;
            // workers have created the group, and begin at the first record because of its settings
            return code == Errors.NON_EMPTY_GROUP ? Errors.NONE : code;
        }
    }

    /// Moves the offsets past what a deleted queue has finished, but not past the end of a log that has lost
    /// records.
    private void resume(RequestSender kafka, QueueTopic found, Map<Integer, Long> offsets)
            throws IOException, InterruptedException {
        var points = RememberProgress.stored(ResourceConfig.ofGroup(kafka, queue, GroupSettings.QUEUE_RESUME));
        var id = found.id().toString();
        if (!points.byTopic().containsKey(id)) return;
        var ends = found.offsets(kafka, OffsetLookup.LATEST);
        offsets.replaceAll((partition, first) ->
                Math.max(first, Math.min(points.offset(id, partition), ends.getOrDefault(partition, first))));
    }
}
