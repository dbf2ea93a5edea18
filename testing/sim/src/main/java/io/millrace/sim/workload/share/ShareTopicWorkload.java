package io.millrace.sim.workload.share;

import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicWorkload;
import io.millrace.sim.workload.Workload;
import java.util.ArrayList;
import java.util.List;

/// A topic with share groups. They are configured first, because a node that has the topic must know where they
/// begin.
public final class ShareTopicWorkload implements Workload {

    private final List<ShareGroupAdmin> groups;
    private final SimKafkaClient client;
    private final TopicWorkload topic;

    /// @param groups the groups that `topic` has
    public ShareTopicWorkload(SimKafkaClient client, List<ShareGroupSpec> groups, TopicWorkload topic) {
        this.client = client;
        this.groups = groups.stream()
                .map(group -> new ShareGroupAdmin(client, group.name(), group.configs()))
                .toList();
        this.topic = topic;
    }

    @Override
    public void start() {
        client.loop().execute(() -> configure(new ArrayList<>(groups)));
    }

    private void configure(List<ShareGroupAdmin> remaining) {
        if (remaining.isEmpty()) topic.start();
        else remaining.removeFirst().configure().thenAccept(_ -> configure(remaining));
    }

    @Override
    public void finish() {
        topic.finish();
    }

    @Override
    public boolean isFinished() {
        return topic.isFinished();
    }

    @Override
    public String toString() {
        return topic.toString();
    }
}
