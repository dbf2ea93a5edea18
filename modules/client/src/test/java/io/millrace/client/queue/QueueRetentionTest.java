package io.millrace.client.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
        var config = new HashMap<>(QueueRetention.settings("jobs", keepsFinishedJobs));
        config.putAll(changes);
        return ResourceConfig.of(new TopicSpec("jobs", null, null, config));
    }

    private static void assertWarns(String expected, ResourceConfig topic) {
        var warnings = QueueRetention.warnings("jobs", topic, true);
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
        assertWarns("grows without limit", topic);
    }

    @Test
    void everySettingThatDeletesUnfinishedJobsIsReported() {
        assertEquals(List.of(), QueueRetention.warnings("jobs", topic(false, Map.of()), true));
        assertWarns("has not finished", topic(false, Map.of("retention.ms", "1000")));
        assertWarns("has not finished", topic(true, Map.of("retention.bytes", "1000")));
        assertWarns("compaction", topic(false, Map.of("cleanup.policy", "compact", "retention.ms", "1000")));
    }

    @Test
    void aRepeatedCreationIsAdvisedOnlyWhereItHelps() {
        var plain = ResourceConfig.of(new TopicSpec("jobs", null, null, Map.of()));
        assertWarns("queue create jobs", plain);
        assertWarns("config set", topic(false, Map.of("retention.ms", "1000")));
        assertTrue(QueueRetention.warnings("jobs", plain, false).getFirst().contains("config set"));
        assertTrue(QueueRetention.warnings("audit", plain, true).getFirst().contains("config set"));
    }
}
