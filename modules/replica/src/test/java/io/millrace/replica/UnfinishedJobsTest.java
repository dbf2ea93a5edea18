package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.model.retention.GroupPosition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnfinishedJobsTest extends ReplicaTest {

    private static final List<String> BILLING = List.of("billing");

    private Partition orders(String... settings) {
        var partition = fixture.orders(settings);
        for (int i = 0; i < 2; i++) partition.append(fixture.batch(), (short) 1, () -> {});
        fixture.runUntilIdle();
        return partition;
    }

    private void addQueue(String name) {
        fixture.change(new ConfigSet(ConfigResource.group(name), "share.queue.topics", "orders"));
    }

    @Test
    void everythingIsKeptUntilThePositionsOfAllQueuesAreKnown() {
        var jobs = orders().deletions().jobs();
        assertEquals(Long.MAX_VALUE, jobs.limit());
        addQueue("packers");
        assertEquals(0, jobs.limit());
        jobs.onPositions(jobs.queues(), new GroupPosition("packers", 4));
        assertEquals(4, jobs.limit());
        addQueue("audit");
        assertEquals(0, jobs.limit());
    }

    @Test
    void theConsumersOfATopicDeleteNoJobOfAQueueThatTheyDoNotName() {
        var partition = orders("retention.consumers", "billing");
        addQueue("packers");
        var jobs = partition.deletions().jobs();
        assertTrue(jobs.needsPositions());
        jobs.onPositions(jobs.queues(), new GroupPosition("packers", 2));
        partition.deletions().consumed().delete(BILLING, Optional.of(new GroupPosition("billing", 6)));
        assertEquals(2, partition.logStartOffset());
    }
}
