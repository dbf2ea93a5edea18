package io.millrace.sim.workload.share;

import io.millrace.sim.workload.LeadershipView;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A share group that processes a topic. Its members join, leave with or without a request, reconnect and pause.
/// An administrator observes how far the group is, and may reset its offsets once.
public final class ShareGroupWorkload implements Workload {

    private static final int MIN_MEMBERS = 2;
    private static final int MAX_MEMBERS = 4;
    private static final int MAX_PAUSE_MS = 9_000;
    private static final int POLL_INTERVAL_MS = 50;
    private static final int MAX_OBSERVATION_INTERVAL_MS = 1_000;
    private static final int MAX_RESET_MS = 8_000;

    /// For how long a node may process a reset whose response was lost. No member joins meanwhile.
    private static final int LATE_RESET_MS = 10_000;

    /// One member of the group at a time.
    private static final class MemberSlot {
        private final SimKafkaClient client;
        private final int historyClient;
        private @Nullable SimShareMember current;

        private MemberSlot(SimKafkaClient client, int historyClient) {
            this.client = client;
            this.historyClient = historyClient;
        }
    }

    private final TopicHistory history;
    private final ShareGroupSpec spec;
    private final LeadershipView leaderships;
    private final SimKafkaClient client;
    private final ShareGroupAdmin admin;
    private final List<MemberSlot> slots = new ArrayList<>();
    private final int changeIntervalMs;

    /// Checks what the members see that have joined since the last reset.
    private ShareGroupChecker group;

    private boolean isResetting;
    private boolean isFinishing;
    private boolean isFinished;

    /// @param spec the group, which is configured already
    public ShareGroupWorkload(WorkloadContext context, TopicHistory history, ShareGroupSpec spec) {
        this.history = history;
        this.spec = spec;
        this.group = new ShareGroupChecker(history, spec);
        this.leaderships = context.leaderships();
        this.client = context.newClient();
        this.admin = new ShareGroupAdmin(client, spec.name(), spec.configs());
        int size = MIN_MEMBERS + context.random().nextInt(MAX_MEMBERS - MIN_MEMBERS + 1);
        for (int i = 0; i < size; i++)
            slots.add(new MemberSlot(context.newClient(), history.registerClient("share consumer " + i)));
        this.changeIntervalMs = 500 + client.random().nextInt(10_000);
    }

    @Override
    public void start() {
        slots.forEach(this::joinMember);
        schedule(client.random().nextInt(changeIntervalMs), this::changeMember);
        client.loop().execute(this::observe);
        if (client.random().nextBoolean()) schedule(client.random().nextInt(MAX_RESET_MS), this::resetOffsets);
    }

    private void joinMember(MemberSlot slot) {
        slot.client.loop().execute(() -> {
            if (isResetting) return; // it joins after the reset, which waits until the group has no members
            if (slot.current != null) return; // an earlier task was still queued, and has started a member
            var member = new SimShareMember(slot.client, history, group, leaderships, slot.historyClient);
            slot.current = member;
            member.start();
        });
    }

    private void changeMember() {
        if (isFinishing || client.simulation().isHealed()) return;
        if (isResetting) {
            schedule(changeIntervalMs, this::changeMember);
            return;
        }
        var slot = slots.get(client.random().nextInt(slots.size()));
        var member = slot.current;
        if (member == null) {
            joinMember(slot);
        } else {
            switch (client.random().nextInt(4)) {
                case 0 -> slot.client.pause(1 + client.random().nextInt(MAX_PAUSE_MS));
                case 1 -> slot.client.loop().execute(slot.client::disconnect);
                case 2 -> stop(slot, member::leave);
                default -> stop(slot, member::crash);
            }
        }
        schedule(1 + client.random().nextInt(2 * changeIntervalMs), this::changeMember);
    }

    private static void stop(MemberSlot slot, Runnable how) {
        slot.current = null;
        slot.client.loop().execute(how);
    }

    /// Uses the simulation's time, because a client's process may be paused.
    private void schedule(int ms, Runnable work) {
        client.simulation().eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    /// Stops all members, sets the start offsets to any that the topic has, and lets members join again.
    private void resetOffsets() {
        if (isFinishing || client.simulation().isHealed()) return;
        isResetting = true;
        group.onResetting();
        for (var slot : slots) {
            var member = slot.current;
            if (member != null) stop(slot, client.random().nextInt(4) == 0 ? member::crash : member::leave);
        }
        var offsets = new TreeMap<Integer, Long>();
        for (int i = 0; i < history.partitions(); i++)
            offsets.put(i, client.random().nextLong(history.endOffset(i) + 1));
        client.loop()
                .execute(() -> admin.reset(history.topic(), offsets)
                        .thenAccept(
                                mayBeRepeated -> schedule(mayBeRepeated ? LATE_RESET_MS : 0, () -> onReset(offsets))));
    }

    private void onReset(Map<Integer, Long> offsets) {
        client.simulation().trace(() -> "%s: the offsets were reset to %s".formatted(spec.name(), offsets));
        group = group.afterReset(offsets, client.simulation().eventQueue().nowNs());
        isResetting = false;
        slots.forEach(this::joinMember);
    }

    /// Reads the start offsets again and again. While they are reset, the result may be of before or after that.
    private void observe() {
        if (isFinished) return;
        long requestNs = client.nowNs();
        var observed = group;
        boolean isUncertain = isResetting;
        admin.startOffsets(history.topic(), history.partitions()).thenAccept(offsets -> {
            if (observed == group && !isUncertain && !isResetting)
                offsets.forEach(
                        (partition, offset) -> observed.onStartOffset(partition, offset, requestNs, client.nowNs()));
            client.loop()
                    .schedule(
                            TimeUnit.MILLISECONDS.toNanos(1 + client.random().nextInt(MAX_OBSERVATION_INTERVAL_MS)),
                            this::observe);
        });
    }

    @Override
    public void finish() {
        isFinishing = true;
        if (!isResetting) for (var slot : slots) if (slot.current == null) joinMember(slot);
        awaitEnd();
    }

    private void awaitEnd() {
        if (isResetting || !group.isAtEnd()) {
            schedule(POLL_INTERVAL_MS, this::awaitEnd);
            return;
        }
        for (var slot : slots) {
            var member = slot.current;
            if (member != null) stop(slot, member::leave);
        }
        isFinished = true;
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
