package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.log.directory.DormantLog;
import io.millrace.model.metrics.Metrics;
import io.millrace.replica.ReplicaState.Work;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ReplicaStateTest extends ReplicaTest {

    /// Each line has a state, and the events that change it. All other pairs change nothing.
    private static final String TRANSITIONS = """
        new: idle>dormant REQUESTED>opening+OPEN UNASSIGNED>removed+REMOVE TOPIC_DELETED>removed+DELETE
        queued: REQUESTED>opening+OPEN UNASSIGNED>removed+REMOVE TOPIC_DELETED>removed+DELETE
        dormant: REQUESTED>waking+OPEN WOKEN>queued UNASSIGNED>removed+REMOVE TOPIC_DELETED>removed+DELETE
        opening: opened>open+SERVE kept>opening+OPEN moved>removed+REMOVE deleted>removed+DELETE FAILED>failed
        waking: opened>open+SERVE kept>waking+OPEN moved>removed+REMOVE deleted>removed+DELETE \
        WOKEN>opening FAILED>failed UNASSIGNED>opening TOPIC_DELETED>opening
        open: idle>closingIdle+CLOSE_IDLE SUSPENDED>closing UNASSIGNED>closing+CLOSE_UNASSIGNED \
        TOPIC_DELETED>removed+DELETE
        closing: opened>open+SERVE kept>opening+OPEN moved>removed+REMOVE deleted>removed+DELETE FAILED>failed
        closingIdle: opened>open+SERVE kept>dormant moved>dormant deleted>dormant REQUESTED>closingToWake \
        WOKEN>closing FAILED>failed UNASSIGNED>closing TOPIC_DELETED>closing
        closingToWake: opened>open+SERVE kept>waking+OPEN moved>removed+REMOVE deleted>removed+DELETE \
        WOKEN>closing FAILED>failed UNASSIGNED>closing TOPIC_DELETED>closing
        failed: kept>opening+OPEN moved>removed+REMOVE deleted>removed+DELETE TOPIC_DELETED>removed+DELETE
        removed:
        """;

    @Test
    void everyPairOfStateAndEventHasItsTransition() {
        var partition = fixture.orders();
        var log = new DormantLog(
                fixture.context.logDirectories().of(partition.log()),
                partition.log().idle().summarize(false),
                true);
        var slot = new PartitionSlot(partition.id(), "orders", new TopicMetrics(Metrics.NONE, "orders"));
        var dormant = new DormantReplica(
                slot, log, partition.leadership(), partition.config(), fixture.shard.replication(), null);
        var states = new LinkedHashMap<ReplicaState, String>();
        states.put(new ReplicaState.Queued(true), "new");
        states.put(new ReplicaState.Queued(false), "queued");
        states.put(new ReplicaState.Dormant(dormant), "dormant");
        states.put(new ReplicaState.Opening(null), "opening");
        states.put(new ReplicaState.Opening(dormant), "waking");
        states.put(new ReplicaState.Open(partition), "open");
        states.put(new ReplicaState.Closing(new ReplicaState.Opening(null)), "closing");
        states.put(new ReplicaState.Closing(new ReplicaState.Dormant(dormant)), "closingIdle");
        states.put(new ReplicaState.Closing(new ReplicaState.Opening(dormant)), "closingToWake");
        states.put(new ReplicaState.Failed(), "failed");
        states.put(new ReplicaState.Removed(), "removed");
        var events = new LinkedHashMap<ReplicaState.Event, String>();
        events.put(new ReplicaState.Opened(partition), "opened");
        events.put(new ReplicaState.Idle(dormant), "idle");
        events.put(new ReplicaState.Released(Work.OPEN), "kept");
        events.put(new ReplicaState.Released(Work.REMOVE), "moved");
        events.put(new ReplicaState.Released(Work.DELETE), "deleted");
        for (var signal : ReplicaState.Signal.values()) events.put(signal, signal.name());
        assertCovers(ReplicaState.class, states.keySet());
        assertCovers(ReplicaState.Event.class, events.keySet());

        var table = new StringBuilder();
        states.forEach((state, name) -> {
            table.append(name).append(':');
            events.forEach((event, eventName) -> {
                var transition = state.on(event);
                if (transition.equals(state.with(Work.NONE))) return;
                table.append(' ').append(eventName).append('>').append(states.get(transition.next()));
                if (transition.work() != Work.NONE) table.append('+').append(transition.work());
            });
            table.append('\n');
        });
        assertEquals(TRANSITIONS, table.toString());
    }

    private static void assertCovers(Class<?> type, Set<?> values) {
        assertEquals(
                Set.of(type.getPermittedSubclasses()),
                values.stream().map(Object::getClass).collect(Collectors.toSet()));
    }
}
