package io.millrace.broker.group.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.request.KnownPositions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaleCommitsTest {

    private static final Uuid NEW = new Uuid(1, 2);

    /// The group `g` was reading four partitions in epoch 3. The next topic has one partition.
    private static final ClusterImage IMAGE = ClusterImage.EMPTY.after(
            List.of(
                    new MetadataRecord.DeletionRecorded(new Deletion(
                            Deletion.Kind.TOPIC,
                            new Uuid(1, 1),
                            "t",
                            Uuid.ZERO_UUID,
                            3,
                            0,
                            new Deletion.Saved(
                                    0, 0, 4, new TreeMap<>(Map.of(0, 100L)), List.of("g"), List.of(), false, "", ""))),
                    new MetadataRecord.TopicCreated(NEW, "t"),
                    new MetadataRecord.PartitionCreated(
                            NEW, 0, PartitionState.ofReplicas(List.of(1)).startingIn(5))),
            1);

    @ParameterizedTest
    @CsvSource({
        "g, false, 0, 3, NONE",
        "g, false, 3, -1, NONE",
        "g, true, 0, 3, ILLEGAL_GENERATION",
        "g, false, 0, 4,",
        "g, false, 0, -1,",
        "other, false, 3, 3,"
    })
    void onlyPositionsInTheDeletedTopicAreDropped(
            String group, boolean isTransactional, int lastPartition, int epoch, @Nullable Errors expected) {
        var commits = new StaleCommits(IMAGE, new KnownPositions(), group, 1, isTransactional);

        assertEquals(expected, commits.resultOf(IMAGE.topic(NEW).orElseThrow(), 0, lastPartition, 67, epoch));
    }

    /// The deleted partition ended at 100.
    @ParameterizedTest
    @CsvSource({
        "unknown, 0, 0, 67, true",
        "unknown, 0, 0, 100, false",
        "new, 0, 0, 100, true",
        "deleted, -1, 0, 67, true",
        "deleted, 100, 0, 67, true",
        "deleted, 100, 0, 100, false",
        "deleted, 50, 0, 67, false",
        "deleted, 50, 0, 101, true",
        "deleted, 50, -1, 67, false",
        "deleted, 50, -1, 1, true",
        "deleted, 100, -1, 100, true"
    })
    void withoutAUsefulEpochTheLastPositionOfTheConnectionDecides(
            String lastTopic, long lastOffset, int epoch, long offset, boolean isStored) {
        var topic = IMAGE.topic(NEW).orElseThrow();
        var deleted = new Topic("t", new Uuid(1, 1), topic.partitions());
        var positions = new KnownPositions();
        if (!lastTopic.equals("unknown")) positions.put("g", lastTopic.equals("new") ? topic : deleted, 0, lastOffset);
        var commits = new StaleCommits(IMAGE, positions, "g", 1, false);
        assertEquals(isStored, commits.resultOf(topic, 0, 0, offset, epoch) == null);
    }
}
