package io.millrace.client.queue;

import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.queue.QueueRetention.Keeping;
import io.millrace.config.GroupSettings;
import io.millrace.config.ResumePoints;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Stores how far a queue is in the topics that outlast it, so that a new queue of its name does not run the
/// finished jobs again. It reads the offsets when it runs, since workers may have come and gone after the plan was
/// made.
record RememberProgress(String queue, List<String> topics) implements Step {

    /// The longest value of a setting, which is enough for some thousand partitions.
    private static final int MAX_LENGTH = Short.MAX_VALUE;

    /// Has only a warning if the cluster cannot store the offsets.
    ///
    /// @param topics the topics and views of the queue that stay
    static Plan plan(RequestSender kafka, String queue, List<String> topics) throws IOException, InterruptedException {
        if (topics.isEmpty()) return Plan.of();
        var step = new RememberProgress(queue, topics);
        if (Keeping.in(kafka) == Keeping.KEPT && step.value(kafka).length() <= MAX_LENGTH) return Plan.of(step);
        var warning = "a new queue of this name would deliver the finished jobs of %s again, unless you purge it first"
                .formatted(String.join(", ", topics));
        return new Plan(List.of(), List.of(warning));
    }

    /// What the deleted queues of this name have left.
    static ResumePoints stored(ResourceConfig group) {
        return ResumePoints.parse(group.text(GroupSettings.QUEUE_RESUME));
    }

    @Override
    public String description() {
        return "remember how far queue %s is in %s".formatted(queue, String.join(", ", topics));
    }

    @Override
    public List<Permission> permissions() {
        return List.of(Permission.onGroup(Operation.ALTER_CONFIGS, queue));
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        var value = value(kafka);
        var changes = new TreeMap<String, @Nullable String>();
        changes.put(GroupSettings.QUEUE_RESUME.name(), value.isEmpty() ? null : value);
        ChangeSettings.ofGroup(queue, changes).run(kafka);
    }

    private String value(RequestSender kafka) throws IOException, InterruptedException {
        var earlier = stored(ResourceConfig.ofGroup(kafka, queue, GroupSettings.QUEUE_RESUME));
        var byTopic = new TreeMap<>(earlier.byTopic());
        var committed = GroupOffsets.read(kafka, queue, true).committed();
        for (var name : topics) {
            var topic = QueueTopic.find(kafka, name);
            var offsets = new ArrayList<Long>();
            for (int index : topic.leaders().keySet()) {
                var start = committed.get(new TopicPartition(name, index));
                offsets.add(start == null ? 0 : Math.max(0, start.offset()));
            }
            if (offsets.stream().allMatch(offset -> offset == 0))
                byTopic.remove(topic.id().toString());
            else byTopic.put(topic.id().toString(), offsets);
        }
        return new ResumePoints(byTopic).text();
    }
}
