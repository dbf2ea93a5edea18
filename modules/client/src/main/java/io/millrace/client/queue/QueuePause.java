package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.config.GroupSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/// Pauses or resumes a queue. When a pause has run, no node hands out another job.
///
/// A pause is a state of the queue in this cluster, and no part of its definition: [QueueSettings] does not have
/// it, so neither a change nor a cluster file ends it.
public record QueuePause(String queue, boolean isPaused) implements Step {

    /// Also has its step if the queue is in that state, because an earlier pause may not have reached all nodes.
    ///
    /// @throws ClientException if there is no such queue
    public static Plan plan(RequestSender kafka, String queue, boolean isPaused)
            throws IOException, InterruptedException {
        var parts = QueueParts.require(kafka, queue, GroupSettings.SHARE_PAUSED);
        return Plan.of(new QueuePause(parts.name(), isPaused));
    }

    @Override
    public String description() {
        return (isPaused ? "pause queue " : "resume queue ") + queue;
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        change().validate(kafka);
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        change().run(kafka);
        if (isPaused) change().awaitAllNodes(kafka);
    }

    private ChangeSettings change() {
        var name = GroupSettings.SHARE_PAUSED.name();
        return isPaused
                ? ChangeSettings.ofGroup(queue, Map.of(name, "true"))
                : ChangeSettings.reset(ConfigResource.Type.GROUP, queue, List.of(name));
    }
}
