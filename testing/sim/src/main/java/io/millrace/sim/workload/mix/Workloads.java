package io.millrace.sim.workload.mix;

import io.millrace.sim.workload.AlterTopicWorkload;
import io.millrace.sim.workload.ConsumeWorkload;
import io.millrace.sim.workload.DelayedRecordsWorkload;
import io.millrace.sim.workload.DeleteRecordsWorkload;
import io.millrace.sim.workload.NodeChangesWorkload;
import io.millrace.sim.workload.NonIdempotentProduceWorkload;
import io.millrace.sim.workload.ProduceWorkload;
import io.millrace.sim.workload.ReassignmentWorkload;
import io.millrace.sim.workload.TimedWrites;
import io.millrace.sim.workload.Timers;
import io.millrace.sim.workload.TopicAdmin;
import io.millrace.sim.workload.TopicConfigWorkload;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.TopicSpec;
import io.millrace.sim.workload.TopicWorkload;
import io.millrace.sim.workload.TopicWorkload.WorkloadFactory;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import io.millrace.sim.workload.WriteDeadlines;
import io.millrace.sim.workload.expiry.ExpiryWorkload;
import io.millrace.sim.workload.group.ConsumerGroupWorkload;
import io.millrace.sim.workload.group.CopyTopicWorkload;
import io.millrace.sim.workload.group.GroupChecker;
import io.millrace.sim.workload.share.QueueWorkload;
import io.millrace.sim.workload.share.ShareGroupSpec;
import io.millrace.sim.workload.share.ShareGroupWorkload;
import io.millrace.sim.workload.share.ShareTopicWorkload;
import io.millrace.sim.workload.txn.BankWorkload;
import io.millrace.sim.workload.txn.OpenTransactionsWorkload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// The list of all workloads. Each run gets a random selection.
public final class Workloads {

    private static final int MAX_TOPICS = 2;

    /// A client workload for a topic, with the minimum and maximum number of instances.
    private record WorkloadType(int min, int max, WorkloadFactory factory) {

        int drawCount(SplittableRandom random) {
            return min + random.nextInt(max - min + 1);
        }
    }

    /// The workloads of a topic, in the order in which they finish.
    private static final List<WorkloadType> FOR_TOPICS = List.of(
            new WorkloadType(1, 2, ProduceWorkload::new), //
            new WorkloadType(0, 2, NonIdempotentProduceWorkload::new),
            new WorkloadType(0, 1, AlterTopicWorkload::new),
            new WorkloadType(1, 1, TopicConfigWorkload::new),
            new WorkloadType(0, 1, DeleteRecordsWorkload::new),
            new WorkloadType(0, 1, ConsumerGroupWorkload::classic),
            new WorkloadType(0, 1, ConsumerGroupWorkload::consumer),
            new WorkloadType(1, 1, ConsumeWorkload::new));

    /// The workloads of a topic with transactions.
    private static final List<WorkloadType> FOR_TRANSACTIONS = List.of(
            new WorkloadType(1, 2, BankWorkload::new), //
            new WorkloadType(0, 1, ProduceWorkload::new),
            new WorkloadType(0, 1, NonIdempotentProduceWorkload::new),
            new WorkloadType(0, 1, AlterTopicWorkload::new),
            new WorkloadType(1, 1, TopicConfigWorkload::new),
            new WorkloadType(0, 1, DeleteRecordsWorkload::new),
            new WorkloadType(0, 1, ConsumerGroupWorkload::classic),
            new WorkloadType(0, 1, ConsumerGroupWorkload::consumer),
            new WorkloadType(0, 1, CopyTopicWorkload::new),
            new WorkloadType(1, 1, OpenTransactionsWorkload::new),
            new WorkloadType(1, 1, ConsumeWorkload::new));

    /// The workloads of a topic that is deleted during the run.
    private static final List<WorkloadType> FOR_DELETED_TOPICS = List.of(
            new WorkloadType(0, 1, BankWorkload::forDeletedTopic), //
            new WorkloadType(0, 1, ProduceWorkload::new),
            new WorkloadType(0, 1, NonIdempotentProduceWorkload::new),
            new WorkloadType(0, 1, ConsumerGroupWorkload.forDeletedTopic(GroupChecker.Kind.CLASSIC)),
            new WorkloadType(0, 1, ConsumerGroupWorkload.forDeletedTopic(GroupChecker.Kind.CONSUMER)),
            new WorkloadType(1, 1, OpenTransactionsWorkload::new),
            new WorkloadType(1, 1, Workloads::consumeDeletedTopic));

    /// The workloads of a topic that share groups process, without the groups and the last consumer.
    private static final List<WorkloadType> FOR_SHARE_GROUPS = List.of(
            new WorkloadType(1, 2, ProduceWorkload::new), //
            new WorkloadType(0, 1, NonIdempotentProduceWorkload::new),
            new WorkloadType(0, 1, AlterTopicWorkload::new),
            new WorkloadType(0, 1, DeleteRecordsWorkload::new));

    /// The same for a topic with transactions.
    private static final List<WorkloadType> FOR_SHARE_GROUPS_AND_TRANSACTIONS = List.of(
            new WorkloadType(1, 2, BankWorkload::new),
            new WorkloadType(0, 1, ProduceWorkload::new),
            new WorkloadType(1, 1, OpenTransactionsWorkload::new));

    /// The workloads of the source topic of a streams group. It gets no more partitions than its changelog has.
    private static final List<WorkloadType> FOR_STREAMS_GROUPS = List.of(
            new WorkloadType(1, 2, ProduceWorkload::new),
            new WorkloadType(1, 1, ConsumerGroupWorkload::streams),
            new WorkloadType(1, 1, ConsumeWorkload::new));

    private static final int MAX_SHARE_GROUPS = 2;

    private Workloads() {}

    /// Draws the workloads of one run.
    public static List<Workload> draw(WorkloadContext context) {
        var workloads = new ArrayList<Workload>();
        int topics = 1 + context.random().nextInt(MAX_TOPICS);
        for (int i = 0; i < topics; i++) workloads.add(topicWorkload(context, "topic-" + i, FOR_TOPICS));
        if (context.random().nextInt(3) == 0) workloads.add(new RecreateTopicWorkload(context, "renewed"));
        if (context.random().nextInt(3) == 0) workloads.add(topicWorkload(context, "accounts", FOR_TRANSACTIONS));
        return workloads;
    }

    /// Draws the workloads of a run with share groups.
    public static List<Workload> drawWithShareGroups(WorkloadContext context) {
        var workloads = new ArrayList<Workload>();
        boolean hasTransactions = context.random().nextInt(4) == 0;
        workloads.add(shareTopicWorkload(
                context, "shared", hasTransactions ? FOR_SHARE_GROUPS_AND_TRANSACTIONS : FOR_SHARE_GROUPS));
        if (context.random().nextInt(3) == 0) workloads.add(reassignments(context));
        return workloads;
    }

    private static Workload shareTopicWorkload(WorkloadContext context, String topic, List<WorkloadType> types) {
        var factories = drawFactories(context.random(), types);
        var groups = new ArrayList<ShareGroupSpec>();
        int count = 1 + context.random().nextInt(MAX_SHARE_GROUPS);
        for (int i = 0; i < count; i++) {
            var group = ShareGroupSpec.random("share group %d of %s".formatted(i, topic), context.random());
            groups.add(group);
            factories.add((_, history) -> new ShareGroupWorkload(context, history, group));
        }
        factories.add(ConsumeWorkload::new);
        var admin = new TopicAdmin(context.newClient());
        var spec = TopicSpec.random(context, topic);
        return new ShareTopicWorkload(admin.client(), groups, new TopicWorkload(context, admin, spec, factories));
    }

    /// Draws the workloads of a run with a streams group.
    public static List<Workload> drawWithStreamsGroup(WorkloadContext context) {
        return new ArrayList<>(List.of(topicWorkload(context, "events", FOR_STREAMS_GROUPS)));
    }

    /// Draws the workloads of a run with a queue.
    public static List<Workload> drawWithQueue(WorkloadContext context) {
        var workloads = new ArrayList<Workload>();
        if (context.random().nextInt(4) == 0) workloads.add(reassignments(context));
        workloads.add(new QueueWorkload(context));
        return workloads;
    }

    /// Draws the workloads of a run in which everything expires soon.
    public static List<Workload> drawWithExpiry(WorkloadContext context, Timers timers) {
        return new ArrayList<>(List.of(new ExpiryWorkload(context, timers)));
    }

    /// Draws the workloads of a run with a sick node or a lost rack: timed writes, and at most one other client.
    public static List<Workload> drawWithTimedWrites(WorkloadContext context, WriteDeadlines deadlines) {
        var random = context.random();
        var workloads = new ArrayList<Workload>();
        if (!context.isGrowing() && context.nodes() > 3 && random.nextBoolean())
            workloads.add(new ReassignmentWorkload(context, true));
        workloads.add(TimedWrites.ofNewTopic(context, deadlines));
        switch (random.nextInt(16)) {
            case 0, 1 ->
                workloads.add(topicWorkload(
                        context,
                        "accounts",
                        oneOfEach(BankWorkload::new, OpenTransactionsWorkload::new, ConsumeWorkload::new)));
            case 2 ->
                workloads.add(topicWorkload(
                        context,
                        "events",
                        oneOfEach(
                                ProduceWorkload::new,
                                random.nextBoolean() ? ConsumerGroupWorkload::classic : ConsumerGroupWorkload::consumer,
                                ConsumeWorkload::new)));
            case 3 -> workloads.add(shareTopicWorkload(context, "shared", oneOfEach(ProduceWorkload::new)));
            case 4 -> workloads.add(delayedRecords(context));
            default -> {}
        }
        return workloads;
    }

    private static List<WorkloadType> oneOfEach(WorkloadFactory... factories) {
        return Arrays.stream(factories)
                .map(factory -> new WorkloadType(1, 1, factory))
                .toList();
    }

    /// Moves partitions of all topics between nodes.
    public static Workload reassignments(WorkloadContext context) {
        return new ReassignmentWorkload(context, !context.simulation().hasReliableDisks());
    }

    /// Cordons, drains, replaces and removes nodes.
    public static Workload nodeChanges(WorkloadContext context) {
        return new NodeChangesWorkload(context);
    }

    /// Writes and reads records that are delivered later.
    public static Workload delayedRecords(WorkloadContext context) {
        return new DelayedRecordsWorkload(context);
    }

    /// The workload for a topic that is deleted during the run.
    static TopicWorkload forDeletedTopic(WorkloadContext context, TopicAdmin admin, String topic) {
        return new TopicWorkload(
                context, admin, TopicSpec.random(context, topic), drawFactories(context.random(), FOR_DELETED_TOPICS));
    }

    private static Workload consumeDeletedTopic(WorkloadContext context, TopicHistory history) {
        history.setNameShared();
        return new ConsumeWorkload(context, history);
    }

    private static Workload topicWorkload(WorkloadContext context, String topic, List<WorkloadType> types) {
        return new TopicWorkload(
                context,
                new TopicAdmin(context.newClient()),
                TopicSpec.random(context, topic),
                drawFactories(context.random(), types));
    }

    private static List<WorkloadFactory> drawFactories(SplittableRandom random, List<WorkloadType> types) {
        var factories = new ArrayList<WorkloadFactory>();
        for (var type : types) {
            int count = type.drawCount(random);
            for (int i = 0; i < count; i++) factories.add(type.factory());
        }
        return factories;
    }
}
