package io.millrace.sim.workload.group;

import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.TopicWorkload;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import io.millrace.sim.workload.group.GroupChecker.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A consumer group that reads a topic. Its members join, leave with or without a request, and pause.
public final class ConsumerGroupWorkload implements Workload {

    private static final int MAX_MEMBERS = 4;
    private static final int MAX_PAUSE_MS = 9_000;
    private static final int POLL_INTERVAL_MS = 50;

    /// One member of the group at a time. In a mixed group, each new member in this slot may use another
    /// protocol.
    private static final class MemberSlot {
        final SimKafkaClient client;
        final List<SimGroupMember> candidates = new ArrayList<>();

        @Nullable
        SimGroupMember current;

        MemberSlot(SimKafkaClient client) {
            this.client = client;
        }
    }

    private final GroupChecker group;
    private final List<MemberSlot> slots = new ArrayList<>();
    private final SimKafkaClient client;
    private final int changeIntervalMs;
    private boolean isFinishing;
    private boolean isFinished;

    /// @param group the group, with the checks for its members
    ConsumerGroupWorkload(WorkloadContext context, TopicHistory history, GroupChecker group) {
        this.group = group;
        int size = 1 + context.random().nextInt(MAX_MEMBERS);
        for (int i = 0; i < size; i++) slots.add(newSlot(context.newClient(), history, i));
        this.client = slots.getFirst().client;
        this.changeIntervalMs = 500 + client.random().nextInt(15_000);
        history.onClose(this::leaveAll);
    }

    /// Creates a group with the classic protocol, whose leader assigns the partitions.
    public static ConsumerGroupWorkload classic(WorkloadContext context, TopicHistory history) {
        return create(context, history, Kind.CLASSIC);
    }

    /// Creates a group with the consumer protocol (KIP-848), sometimes mixed with classic members.
    public static ConsumerGroupWorkload consumer(WorkloadContext context, TopicHistory history) {
        return create(context, history, context.random().nextInt(3) == 0 ? Kind.MIXED : Kind.CONSUMER);
    }

    /// Creates a streams group (KIP-1071).
    public static ConsumerGroupWorkload streams(WorkloadContext context, TopicHistory history) {
        return create(context, history, Kind.STREAMS);
    }

    /// Creates a group for a topic that is deleted during the run. Classic members address topics by name, and
    /// would continue with the next topic of that name. So these groups are never mixed, and each topic has its
    /// own.
    public static TopicWorkload.WorkloadFactory forDeletedTopic(Kind kind) {
        return (context, history) -> create(context, history, kind, history.id().toString());
    }

    private static ConsumerGroupWorkload create(WorkloadContext context, TopicHistory history, Kind kind) {
        return create(context, history, kind, history.topic());
    }

    private static ConsumerGroupWorkload create(
            WorkloadContext context, TopicHistory history, Kind kind, String topic) {
        return new ConsumerGroupWorkload(
                context, history, new GroupChecker("%s readers of %s".formatted(kind, topic), history, kind));
    }

    private MemberSlot newSlot(SimKafkaClient client, TopicHistory history, int number) {
        var slot = new MemberSlot(client);
        var instanceId = client.random().nextInt(3) == 0 ? "seat " + number : null;
        if (group.kind() == Kind.CLASSIC || group.kind() == Kind.MIXED)
            slot.candidates.add(new ClassicProtocolMember(client, history, group, instanceId, number));
        if (group.kind() != Kind.CLASSIC)
            slot.candidates.add(new ConsumerProtocolMember(client, history, group, instanceId, number));
        return slot;
    }

    @Override
    public void start() {
        slots.forEach(this::joinMember);
        schedule(client.random().nextInt(changeIntervalMs), this::changeMember);
    }

    private void joinMember(MemberSlot slot) {
        var member = slot.candidates.get(client.random().nextInt(slot.candidates.size()));
        slot.current = member;
        slot.client.loop().execute(member::join);
    }

    private void changeMember() {
        if (isFinishing || client.simulation().isHealed()) return;
        var slot = slots.get(client.random().nextInt(slots.size()));
        var member = slot.current;
        if (member == null) {
            joinMember(slot);
        } else if (client.random().nextBoolean()) {
            slot.client.pause(1 + client.random().nextInt(MAX_PAUSE_MS));
        } else {
            slot.current = null;
            slot.client.loop().execute(client.random().nextBoolean() ? member::leave : member::crash);
        }
        schedule(1 + client.random().nextInt(2 * changeIntervalMs), this::changeMember);
    }

    /// Uses the simulation's time, because the client's own process may be paused.
    private void schedule(int ms, Runnable work) {
        client.simulation().eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    @Override
    public void finish() {
        isFinishing = true;
        for (var slot : slots) if (slot.current == null) joinMember(slot);
        awaitEnd();
    }

    private void awaitEnd() {
        if (!group.isAtEnd()) {
            schedule(POLL_INTERVAL_MS, this::awaitEnd);
            return;
        }
        leaveAll();
        isFinished = true;
    }

    private void leaveAll() {
        isFinishing = true;
        for (var slot : slots) {
            var member = slot.current;
            if (member != null) slot.client.loop().execute(member::leave);
        }
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    @Override
    public String toString() {
        return group.toString();
    }
}
