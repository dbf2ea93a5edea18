package io.millrace.sim.workload.group;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import io.millrace.config.TopicSettings;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.TopicSpec;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// The group has committed offset 5, and the only record has offset 7.
class GroupCheckerTest {

    private static final Map<String, String> DELETING = Map.of(TopicSettings.RETENTION_BYTES.name(), "1");

    @Test
    void aGroupMayResumeAfterDeletedOffsetsWithoutRecords() {
        assertDoesNotThrow(() -> resumeAt(7, DELETING));
    }

    @Test
    void aGroupMustNotSkipARecord() {
        assertWrongOffset(() -> resumeAt(8, DELETING));
    }

    @Test
    void aGroupMustNotResumeBeforeItsCommit() {
        assertWrongOffset(() -> resumeAt(4, DELETING));
    }

    @Test
    void withoutDeletionsAGroupResumesExactlyAtItsCommit() {
        assertDoesNotThrow(() -> resumeAt(5, Map.of()));
        assertWrongOffset(() -> resumeAt(7, Map.of()));
    }

    private static void resumeAt(long offset, Map<String, String> settings) {
        var simulation = new SimulationContext(new SplittableRandom(1), null);
        var history =
                new TopicHistory(simulation, new TopicSpec("orders", 1, 3, new TreeMap<>(settings)), Uuid.ONE_UUID);
        int client = history.registerClient("producer");
        long record = RecordId.of(1, 0);
        history.addEvent(client, new Event.ProducerStarted(0, 1, true));
        history.addEvent(client, new Event.Sent(0, 0, record));
        history.addEvent(client, new Event.Acked(0, 0, record, 7));
        history.addEvent(client, new Event.Kept(0, 0, record, 7));
        var group = new GroupChecker("billing", history, GroupChecker.Kind.CLASSIC);
        group.onCommitted(0, group.onCommitSent(0, 5, 1), 5, 2);

        group.onOffsetFetched(0, offset, 3, 4);
        history.finish();
    }

    private static void assertWrongOffset(Executable run) {
        var message = String.valueOf(assertThrows(InvariantViolation.class, run).getMessage());
        assertTrue(message.contains("wrong committed offset"), message);
    }
}
