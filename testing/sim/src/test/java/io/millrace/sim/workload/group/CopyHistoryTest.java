package io.millrace.sim.workload.group;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import io.millrace.config.TopicSettings;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.TopicHistory.RecordPosition;
import io.millrace.sim.workload.TopicSpec;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class CopyHistoryTest {

    /// With this number, the last record has the key of the first one, and all others have different keys.
    private static final int RECORDS = 26;

    private static final Map<String, String> COMPACTED = Map.of(TopicSettings.CLEANUP_POLICY.name(), "compact");

    private final SimulationContext simulation = new SimulationContext(new SplittableRandom(1), null);

    @Test
    void aRecordWithANewerValueMayBeMissing() {
        assertDoesNotThrow(() -> compareWithout(0, COMPACTED));
    }

    @Test
    void theLastRecordOfAKeyMustBeCopied() {
        assertThrows(InvariantViolation.class, () -> compareWithout(RECORDS - 1, COMPACTED));
    }

    @Test
    void withoutCompactionEveryRecordMustBeCopied() {
        assertThrows(InvariantViolation.class, () -> compareWithout(0, Map.of()));
    }

    /// The group has committed the end offset, but copied all records except one.
    private void compareWithout(int missing, Map<String, String> settings) {
        var from = history("accounts", settings);
        var group = new GroupChecker("copiers", from, GroupChecker.Kind.CLASSIC);
        group.onCommitted(0, group.onCommitSent(0, RECORDS, 1), RECORDS, 2);
        var copyHistory = new CopyHistory();
        for (int i = 0; i < RECORDS; i++)
            if (i != missing) copyHistory.onCopied(new RecordPosition(0, i), RecordId.of(1, i));
        copyHistory.check(from, history("copies", Map.of()), group);
    }

    /// The history of a topic that still has all its records.
    private TopicHistory history(String topic, Map<String, String> settings) {
        var history =
                new TopicHistory(simulation, new TopicSpec(topic, 1, 3, new TreeMap<>(settings)), Uuid.randomUuid());
        int client = history.registerClient("producer");
        history.addEvent(client, new Event.ProducerStarted(0, 1, true));
        for (int i = 0; i < RECORDS; i++) {
            history.addEvent(client, new Event.Sent(0, 0, RecordId.of(1, i)));
            history.addEvent(client, new Event.Acked(1, 0, RecordId.of(1, i), i));
        }
        for (int i = 0; i < RECORDS; i++) history.addEvent(client, new Event.Kept(2, 0, RecordId.of(1, i), i));
        return history;
    }
}
