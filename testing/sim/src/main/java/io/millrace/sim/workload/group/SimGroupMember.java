package io.millrace.sim.workload.group;

import io.millrace.checker.Event;
import io.millrace.sim.workload.CoordinatorLocator;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicHistory;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The base of consumer group members, for both rebalance protocols. Reads the assigned partitions. Runs on the
/// client's event loop.
abstract class SimGroupMember {

    static final int REBALANCE_TIMEOUT_MS = 7_000;
    static final int REQUEST_TIMEOUT_MS = 2_000;

    final SimKafkaClient client;
    final TopicHistory history;
    final GroupChecker group;
    final CoordinatorLocator coordinator;
    final SortedMap<Integer, GroupPartitionReader> readers = new TreeMap<>();
    private final int historyClient;
    private final String name;

    /// The `group.instance.id` of a static member; null for a dynamic one.
    final @Nullable String instanceId;

    /// Counts attempts to join; responses and timers of earlier attempts are ignored.
    int attempt;

    String memberId = "";

    /// The generation or member epoch.
    int epoch = -1;

    /// The id and epoch that the member had at its last crash, and the partitions that it was reading then.
    private record Crash(String memberId, int epoch, Set<Integer> partitions) {}

    private Crash lastCrash = new Crash("", -1, Set.of());

    /// @param name the member's name in messages
    SimGroupMember(
            SimKafkaClient client, TopicHistory history, GroupChecker group, @Nullable String instanceId, String name) {
        this.client = client;
        this.history = history;
        this.group = group;
        this.instanceId = instanceId;
        this.coordinator = new CoordinatorLocator(client, group.name());
        this.historyClient = history.registerClient(name);
        this.name = name;
    }

    /// Joins or rejoins the group.
    abstract void join();

    /// Leaves the group with a request.
    abstract void leave();

    /// A commit was refused because the coordinator does not accept the member's id or epoch.
    abstract void onCommitRefused(Errors code);

    /// An OffsetFetch request with the member's identity.
    abstract OffsetFetchRequestGroup offsetFetchGroup();

    /// Stops without a request to the coordinator, like a crashed consumer, and cancels everything it still had
    /// to send.
    void crash() {
        lastCrash = new Crash(memberId, epoch, Set.copyOf(readers.keySet()));
        readers.values().forEach(GroupPartitionReader::stop);
        readers.clear();
        revokeAll();
        coordinator.cancelPending();
        memberId = "";
    }

    /// Whether the coordinator may take this id and epoch for the current ones, although another member owns the
    /// partition. It does not know of a crash, and a member that has revoked the partition stays in its epoch if
    /// it has to revoke more.
    boolean mayBeCurrent(String id, int memberEpoch, int partition) {
        if (id.equals(memberId) && memberEpoch == epoch) return true;
        return id.equals(lastCrash.memberId())
                && memberEpoch == lastCrash.epoch()
                && !lastCrash.partitions().contains(partition);
    }

    /// Stops reading all partitions, and ignores pending responses.
    void revokeAll() {
        attempt++;
        readers.values().forEach(GroupPartitionReader::revoke);
        readers.clear();
        group.onReleased(this);
    }

    /// The reader of an assigned partition. A new one must be started by the caller.
    final GroupPartitionReader reader(int partition) {
        return readers.computeIfAbsent(partition, number -> group.newReader(this, number));
    }

    long nowNs() {
        return client.nowNs();
    }

    void addEvent(Event event) {
        history.addEvent(historyClient, event);
    }

    void schedule(int ms, Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    @Override
    public final String toString() {
        return "%s of %s".formatted(name, group.name());
    }
}
