package io.millrace.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class QueueTopicRecorderTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final Uuid OFFSETS = new Uuid(2, 2);
    private static final ConfigResource JOBS = ConfigResource.group("jobs");
    private static final String TOPICS = "share.queue.topics";
    private static final String RESUME = "share.queue.resume.offsets";
    private static final Map<String, Set<Uuid>> READING = Map.of("jobs", Set.of(ORDERS));

    private final QueueTopicRecorder recorder = new QueueTopicRecorder();
    private ClusterImage image = ClusterImage.EMPTY;

    QueueTopicRecorderTest() {
        var state = new PartitionState(List.of(1), List.of(1), List.of(), 1, 0, 0);
        apply(
                new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number()),
                new TopicCreated(ORDERS, "orders"),
                new PartitionCreated(ORDERS, 0, state),
                new TopicCreated(OFFSETS, TopicNameRules.CONSUMER_OFFSETS),
                new PartitionCreated(OFFSETS, 0, state));
    }

    private void apply(MetadataRecord... records) {
        image = image.after(List.of(records), image.index() + 1);
    }

    private List<ConfigEdit> edits(Map<String, Set<Uuid>> groups, long nowNs) {
        return recorder.changes(image, Map.of(0, groups), nowNs).stream()
                .flatMap(change -> change.edits().stream())
                .toList();
    }

    @Test
    void aQueueOfAnEarlierReleaseIsRecordedAfterTheUpgradeButNoShareGroupOfKafka() {
        apply(
                new ConfigSet(JOBS, "share.isolation.level", "read_committed"),
                new ConfigSet(JOBS, "share.auto.offset.reset", "earliest"));
        assertEquals(List.of(), edits(READING, 0));

        apply(new ConfigSet(JOBS, "share.retry.backoff.ms", "1000"));
        assertEquals(List.of(new ConfigEdit(TOPICS, Op.APPEND, "orders")), edits(READING, 0));

        apply(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.PAUSED_FETCHES.number()));
        assertEquals(List.of(), edits(READING, 0));
    }

    @Test
    void aTopicIsReleasedOnlyWhenTheCoordinatorHasLongKnownThatItIsNotRead() {
        long later = QueueTopicRecorder.UNREAD_NS;
        apply(new ConfigSet(JOBS, TOPICS, "orders"));
        assertEquals(List.of(), edits(Map.of(), 0));
        assertEquals(List.of(), recorder.changes(image, Map.of(), later), "the coordinator is not loaded");
        assertEquals(List.of(), edits(Map.of(), 2 * later));
        assertEquals(List.of(), edits(READING, 3 * later));
        assertEquals(List.of(), edits(Map.of(), 4 * later));
        assertEquals(List.of(new ConfigEdit(TOPICS, Op.SUBTRACT, "orders")), edits(Map.of(), 5 * later));

        apply(new ConfigSet(JOBS, TOPICS, ""));
        assertEquals(List.of(new ConfigEdit(TOPICS, Op.DELETE, null)), edits(Map.of(), 5 * later));
    }

    @Test
    void theOffsetsOfADeletedQueueGoWithItsTopics() {
        var gone = new Uuid(3, 3) + ":7";
        apply(new ConfigSet(JOBS, RESUME, gone + "," + ORDERS + ":5"));
        assertEquals(List.of(), edits(Map.of(), 0));

        apply(new ConfigSet(JOBS, RESUME, gone));
        assertEquals(List.of(new ConfigEdit(RESUME, Op.DELETE, null)), edits(Map.of(), 0));
    }
}
