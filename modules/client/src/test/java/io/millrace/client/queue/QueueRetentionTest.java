package io.millrace.client.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.queue.QueueRetention.Keeping;
import io.millrace.client.queue.QueueSource.Claim;
import io.millrace.client.topic.TopicSpec;
import io.millrace.wire.operation.OtherReadersOperation.Answer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QueueRetentionTest {

    private static final QueueParts JOBS = new QueueParts("jobs", null, Map.of(), ResourceConfig.NONE);

    private static ResourceConfig topic(boolean keepsFinishedJobs, Map<String, String> changes) {
        var config = new HashMap<>(QueueRetention.settings("jobs", keepsFinishedJobs, Keeping.KEPT));
        config.putAll(changes);
        return ResourceConfig.of(new TopicSpec("jobs", null, null, config));
    }

    private static List<String> warnings(ResourceConfig topic, Keeping keeping) {
        return QueueRetention.warnings("jobs", "jobs", topic, keeping);
    }

    private static void assertWarns(String expected, ResourceConfig topic, Keeping keeping) {
        var warnings = warnings(topic, keeping);
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.getFirst().contains(expected), warnings::toString);
    }

    @Test
    void finishedJobsAreDeletedOnlyIfCertainlyNobodyElseHasRead() {
        assertEquals(Claim.TAKE_OVER, Claim.of(Optional.of(new Answer(false, false, false, 1, 1)), false));
        assertEquals(Claim.SHARE, Claim.of(Optional.of(new Answer(false, false, true, 1, 1)), false));
        assertEquals(Claim.SHARE, Claim.of(Optional.empty(), false));
    }

    @Test
    void theOffsetsOfAnotherGroupPreventOnlyANewQueue() {
        var others = Optional.of(new Answer(true, false, false, 1, 1));
        assertEquals(Claim.NONE, Claim.of(others, false));
        assertEquals(Claim.SHARE, Claim.of(others, true));
    }

    @Test
    void aTopicThatKeepsFinishedJobsBelongsToTheQueueButNotToItAlone() {
        var topic = topic(true, Map.of());
        assertTrue(JOBS.hasMade(topic));
        assertFalse(JOBS.ownsAlone(topic));
        assertEquals(List.of(), warnings(topic, Keeping.KEPT));
    }

    @Test
    void aTopicWithOtherReadersGetsTheDefaultRetentionOnceThatSparesUnfinishedJobs() {
        assertFalse(QueueRetention.settings("jobs", true, Keeping.KEPT).containsKey("retention.ms"));
        var earlier = QueueRetention.settings("jobs", true, Keeping.NOT_UPGRADED);
        assertEquals("-1", earlier.get("retention.ms"));
        assertTrue(JOBS.hasMade(topic(true, earlier)));
        assertWarns("config unset retention.ms", topic(true, earlier), Keeping.KEPT);
    }

    @Test
    void aChosenRetentionIsReportedBecauseItMakesDeadLetters() {
        assertEquals(List.of(), warnings(topic(false, Map.of()), Keeping.KEPT));
        assertEquals(List.of(), warnings(topic(false, Map.of("cleanup.policy", "compact")), Keeping.KEPT));
        assertWarns("exceed retention.ms=1000", topic(false, Map.of("retention.ms", "1000")), Keeping.KEPT);
        assertWarns("exceed retention.bytes=1000", topic(true, Map.of("retention.bytes", "1000")), Keeping.KEPT);
    }

    @Test
    void whatDeletesUnfinishedJobsIsReportedWithItsRemedy() {
        for (var setting : List.of(Map.of("retention.ms", "1000"), Map.of("cleanup.policy", "compact"))) {
            assertWarns("queue create jobs --topic jobs", topic(false, setting), Keeping.NO_QUEUE);
            assertWarns("cluster upgrade", topic(false, setting), Keeping.NOT_UPGRADED);
        }
        assertEquals(List.of(), warnings(topic(false, Map.of()), Keeping.NOT_UPGRADED));
    }
}
