package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.FieldNames;
import io.millrace.client.RequestSender;
import io.millrace.client.group.SetOffsets;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.DelayedRecordQueries;
import io.millrace.client.topic.DeleteRecords;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PurgeDelayedRecords;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.jspecify.annotations.Nullable;

/// Drops all records that a queue has not finished. Its dead letters stay.
///
/// The records of a topic that the queue has for itself are deleted, with the delayed records. In other topics the
/// group skips them, for which it must have no workers. Their delayed records stay, unless the topic is the
/// queue's own and only keeps finished jobs for other readers.
///
/// @param records those that are not finished when the plan is made; null if their number is not known
/// @param delayed those that are not due then
public record QueuePurging(String name, Plan plan, @Nullable Long records, long delayed) {

    public static QueuePurging prepare(RequestSender kafka, String name) throws IOException, InterruptedException {
        var parts = QueueParts.require(kafka, name);
        parts.requireVisibleTopics(kafka);
        var own = parts.ownTopic(kafka);
        boolean hasOwnTopic = parts.ownsAlone(own);
        long delayed = hasOwnTopic || QueueRetention.keepsFinishedJobs(name, own)
                ? DelayedRecordQueries.of(kafka).count(name, Uuid.ZERO_UUID).records()
                : 0;
        var records = QueueCounts.unfinished(new QueueQueries(kafka).partitions(parts));
        var plan = planOf(parts, hasOwnTopic);
        if (!hasOwnTopic && delayed > 0) plan = plan.then(Plan.of(new PurgeDelayedRecords(name, Uuid.ZERO_UUID)));
        return new QueuePurging(name, plan, records, delayed);
    }

    /// Skipping is first: the cluster refuses it if a worker has joined meanwhile.
    private static Plan planOf(QueueParts parts, boolean hasOwnTopic) throws ClientException {
        var steps = new ArrayList<Step>();
        for (var topic : parts.topics())
            if (!hasOwnTopic || !topic.equals(parts.name())) steps.add(new Skip(parts.name(), topic));
        if (!steps.isEmpty() && !parts.workers().isEmpty())
            throw QueueParts.hasWorkers(parts.name(), "purged of records that other groups may need");
        if (hasOwnTopic) steps.add(new Empty(parts.name(), false));
        return Plan.of(steps);
    }

    public Map<String, @Nullable Object> toJson(FieldNames names) {
        return names.object()
                .put("name", name)
                .put("purged", records)
                .put("purged_delayed", delayed)
                .values();
    }

    private record Skip(String queue, String topic) implements Step {

        @Override
        public String description() {
            return "let queue %s skip all records of %s".formatted(queue, topic);
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.OffsetsMoved(queue, topic, _ -> Effect.END));
        }

        @Override
        public List<Permission> permissions() {
            return new BeginReading(queue, topic).permissions();
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            var ends = QueueTopic.find(kafka, topic).offsets(kafka, OffsetLookup.LATEST);
            SetOffsets.ofShareGroup(queue, topic, ends).run(kafka);
        }
    }

    private record Empty(String topic, boolean needsUpload) implements Step {

        @Override
        public String description() {
            return "delete all records of topic %s, also the delayed records".formatted(topic);
        }

        @Override
        public List<Permission> permissions() {
            return List.of(Permission.onTopic(Operation.DELETE, topic));
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.RecordsDeleted(topic, _ -> Effect.END), new Effect.DelayedRecordsDeleted(topic));
        }

        @Override
        public void validate(RequestSender kafka) throws IOException, InterruptedException {
            QueueTopic.find(kafka, topic).requireLeaders();
        }

        @Override
        public Empty ifUndoable() {
            return new Empty(topic, true);
        }

        /// A delayed record that becomes due meanwhile is deleted with the others.
        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            long purged = DelayedRecordQueries.of(kafka).purge(topic, Uuid.ZERO_UUID, needsUpload);
            var ends = new TreeMap<Integer, Long>();
            for (int partition : QueueTopic.find(kafka, topic).leaders().keySet())
                ends.put(partition, DeleteRecordsRequest.HIGH_WATERMARK);
            try {
                new DeleteRecords(topic, ends, needsUpload).run(kafka);
            } catch (ClientException e) {
                if (purged == 0 || !(e.failure() instanceof Failure.NotUndoable refusal)) throw e;
                throw new ClientException(new Failure.NotUndoable(
                        topic,
                        "the delayed records were saved and deleted, but " + refusal.outcome(),
                        refusal.reason()));
            }
        }
    }
}
