package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.filter.HeaderFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class FollowedTopicsTest {

    private static final PartitionId ORDERS = new PartitionId(TestController.id("orders"), 0);

    private final TestController source = TestController.createWithNodes(2, 3);
    private final TestController follower;

    FollowedTopicsTest() {
        source.create("orders", 2, 3);
        follower = RestoredMetadataTest.restore(source.image(), true);
    }

    private void follow(ClusterImage backup) {
        follow(backup, 0);
    }

    private void follow(ClusterImage backup, long wallMs) {
        for (int round = 0; round < 2; round++)
            FollowedTopics.commands(follower.image(), backup, wallMs).forEach(follower::execute);
    }

    private void upload(PartitionId partition, long version, long start, long end) {
        var objects = new ManifestSummary(
                new ObjectRef(new ObjectId(0, version), 1, 1),
                new OffsetRange(0, end),
                0,
                1,
                1,
                new ManifestSummary.Oldest(end, 1, 1),
                new ManifestSummary.Compaction(0, 1, 1, 1));
        source.apply(List.of(new RemoteLogSet(partition, new RemoteLog(version, start, objects))));
    }

    private TopicView createView(String name, int id) {
        var filter = ((HeaderFilter.Result.Valid) HeaderFilter.parse("region = 'eu'")).filter();
        var view = new TopicView(name, new Uuid(9, id), ORDERS.topicId(), filter);
        source.apply(List.of(new ViewCreated(view)));
        return view;
    }

    @Test
    void newTopicsPartitionsRecordsAndSettingsAreFollowed() {
        source.create("clicks", 2, 3);
        source.apply(List.of(new PartitionCreated(ORDERS.topicId(), 1, PartitionState.ofReplicas(List.of(3)))));
        source.set(ConfigResource.topic("orders"), "retention.ms", "5");
        upload(ORDERS, 1, 2, 10);

        follow(source.image());

        var image = follower.image();
        assertEquals(List.of(1), follower.state("clicks").replicas());
        assertEquals(
                Set.of(ORDERS.topicId(), TestController.id("clicks")),
                image.remoteLogs().followed());
        assertEquals(2, image.topic("orders").orElseThrow().partitions().size());
        assertEquals(Map.of("retention.ms", "5"), image.config(ConfigResource.topic("orders")));
        assertEquals(source.image().remoteLogs().of(ORDERS), image.remoteLogs().of(ORDERS));
        assertEquals(List.of(), FollowedTopics.commands(image, source.image(), 0));
        assertEquals(image.hash(), ClusterImage.EMPTY.after(image.records(), 0).hash());
    }

    @Test
    void anOlderBackupTakesNothingBack() {
        upload(ORDERS, 1, 0, 10);
        var older = source.image();
        upload(ORDERS, 2, 4, 20);
        source.create("clicks", 2);
        follow(source.image());

        follow(older);

        assertEquals(
                source.image().remoteLogs().of(ORDERS),
                follower.image().remoteLogs().of(ORDERS));
        assertTrue(follower.image().topic("clicks").isPresent());
    }

    @Test
    void onlyTheSourceMovesAStartOffset() {
        upload(ORDERS, 1, 0, 10);
        follow(source.image());
        var change = new StoreCommand.RemoteLogChange(
                ORDERS, follower.state("orders").leaderEpoch(), 8, null);
        follower.execute(new StoreCommand.UpdateRemoteLogs(1, List.of(change)));
        upload(ORDERS, 1, 3, 10);

        follow(source.image());

        assertEquals(3, follower.image().remoteLogs().of(ORDERS).startOffset());
    }

    @Test
    void aTopicThatWasCreatedAgainReplacesItsPredecessor() {
        createView("eu", 1);
        follow(source.image());
        var id = new Uuid(8, 8);
        source.apply(List.of(
                new TopicDeleted(ORDERS.topicId()),
                new TopicCreated(id, "orders"),
                new PartitionCreated(id, 0, PartitionState.ofReplicas(List.of(2)))));

        follow(source.image());

        assertEquals(id, follower.image().topic("orders").orElseThrow().id());
        assertEquals(Set.of(id), follower.image().remoteLogs().followed());
    }

    @Test
    void aTopicThatTheSourceGetsBackReturnsUntilItIsDeletedHere() {
        var early = source.image();
        var successor = new Uuid(8, 8);
        source.apply(List.of(
                new TopicDeleted(ORDERS.topicId()),
                new TopicCreated(successor, "orders"),
                new PartitionCreated(successor, 0, PartitionState.ofReplicas(List.of(2)))));
        follow(source.image());
        follow(early);
        assertEquals(Set.of(successor), follower.image().remoteLogs().followed());

        follow(early, 1);
        assertEquals(Set.of(ORDERS.topicId()), follower.image().remoteLogs().followed());
        assertFalse(follower.image().wasDeleted(ORDERS.topicId()));

        follower.apply(List.of(new TopicDeleted(ORDERS.topicId())));
        follow(early, 2);
        assertEquals(Set.of(), follower.image().remoteLogs().followed());
    }

    @Test
    void aDeletionAndItsReversalCanBeReplayedAtOnce() {
        upload(ORDERS, 1, 0, 10);
        var early = source.image();
        follow(early);
        var before = follower.image();
        source.apply(List.of(new TopicDeleted(ORDERS.topicId())));
        var log = new ArrayList<MetadataRecord>();
        for (var backup : List.of(source.image(), early)) {
            var records = FollowedTopics.decide(follower.image(), backup);
            follower.apply(records);
            log.addAll(records);
        }

        assertEquals(follower.image().records(), before.after(log, 0).records());
    }

    @Test
    void aDeletionFromBeforeTheFollowerCanBeUndone() {
        var early = source.image();
        source.apply(List.of(new TopicDeleted(ORDERS.topicId())));
        var late = RestoredMetadataTest.restore(source.image(), true);

        FollowedTopics.commands(late.image(), early, 1).forEach(late::execute);

        assertTrue(late.image().topic("orders").isPresent());
    }

    @Test
    void viewsAreCreatedAndDeletedWithThoseOfTheSource() {
        var first = createView("eu", 1);
        follow(source.image());
        source.apply(List.of(new ViewDeleted(first.id())));
        var second = createView("eu", 2);

        follow(source.image());

        assertEquals(
                List.of(second.id()),
                follower.image().views().stream().map(TopicView::id).toList());
    }

    @Test
    void whatTheFollowerHasCreatedOrDeletedStaysSo() {
        var id = new Uuid(8, 8);
        follower.apply(List.of(
                new TopicDeleted(ORDERS.topicId()),
                new TopicCreated(id, "clicks"),
                new PartitionCreated(id, 0, PartitionState.ofReplicas(List.of(1)))));
        source.create("clicks", 2);

        follow(source.image());

        assertEquals(
                List.of(id), follower.image().topics().stream().map(Topic::id).toList());
        assertEquals(List.of("clicks"), FollowedTopics.hiddenNames(follower.image(), source.image()));
    }

    @Test
    void leaderEpochsStayAboveThoseOfARestoredSource() {
        var restored = RestoredMetadataTest.restore(
                RestoredMetadataTest.restore(source.image(), false).image(), false);

        follow(restored.image());

        assertTrue(follower.state("orders").leaderEpoch()
                > restored.state("orders").leaderEpoch());
    }

    @Test
    void splitsAreFollowedAndRestoredAndNeverGoBack() {
        var open = Split.open(0, 1, 2, 0);
        var sealed = open.with(Split.State.SEALED, 7);
        source.apply(List.of(
                new PartitionCreated(ORDERS.topicId(), 1, PartitionState.ofReplicas(List.of(3))),
                new SplitChanged(ORDERS.topicId(), open)));
        var older = source.image();
        follow(older);
        source.apply(List.of(new SplitChanged(ORDERS.topicId(), sealed)));
        follow(source.image());
        follow(older);

        assertEquals(
                List.of(sealed),
                follower.image().topic("orders").orElseThrow().splits().all());
        var restored = RestoredMetadataTest.restore(source.image(), false).image();
        assertEquals(
                List.of(sealed.unsealed()),
                restored.topic("orders").orElseThrow().splits().all());
    }
}
