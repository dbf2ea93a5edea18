package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.replica.read.TimeResult;
import io.millrace.sim.store.StoreFault;
import io.millrace.sim.store.StoreRequest;
import io.millrace.tiering.access.ObjectKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A request to the store that never succeeds does not hold up other work, and is not repeated without end.
@Tag("full")
class LastingStoreFailureTest {

    private final TieredCluster cluster = new TieredCluster();

    @Test
    void objectsThatCannotBeDeletedDoNotKeepThoseOfOtherTopics() {
        var topics = List.of("orders", "payments");
        topics.forEach(topic -> cluster.createColdTopic(topic, 3));
        var byKey = topics.stream().sorted(Comparator.comparing(this::prefix)).toList();
        var stuck = prefix(byKey.getFirst());
        var other = prefix(byKey.getLast());
        Predicate<StoreRequest> deletions = request ->
                request.method() == StoreRequest.Method.DELETE && request.key().startsWith(stuck);
        cluster.fail(deletions, StoreFault.DENIED);

        delete(byKey.getFirst());
        cluster.runFor(5_000);
        delete(byKey.getLast());

        cluster.await(
                "the other topic has no objects",
                () -> cluster.bucket.keys(other).isEmpty());
        assertFalse(cluster.bucket.keys(stuck).isEmpty());
    }

    @Test
    void aCompactionThatKeepsFailingIsTriedLessAndLessOften() {
        cluster.createTopic("prices", "cleanup.policy=compact", "min.compaction.lag.ms=600000");
        cluster.write("prices", 3);
        cluster.await("the records are uploaded", () -> cluster.remote("prices").endOffset() == 3);
        var downloads = TieredCluster.requestsOf(StoreRequest.Method.GET, ".log");
        cluster.fail(downloads, StoreFault.DENIED);
        cluster.set("prices", "min.compaction.lag.ms", "0");
        cluster.awaitRequest(downloads);

        long early = countWithin(60_000, downloads);
        long late = countWithin(60_000, downloads);
        assertTrue(late < early * 3 / 4, early + " downloads in the first minute, and " + late + " in the second");
    }

    @Test
    void theNextNodeTakesTheBackupsWhileTheFirstCannotUseTheStore() {
        cluster.createColdTopic("orders", 3);
        cluster.fail(request -> request.node() == 1, StoreFault.DENIED);
        delete("orders");
        cluster.await("its objects are deleted", () -> cluster.objects().isEmpty());
        assertEquals(List.of(2), nodesThatBackUp());

        cluster.heal();
        cluster.runFor(6_000);
        assertEquals(List.of(1), nodesThatBackUp());
    }

    private List<Integer> nodesThatBackUp() {
        cluster.requests.clear();
        cluster.runFor(2_000);
        return cluster.requests.stream()
                .filter(TieredCluster.requestsOf(StoreRequest.Method.PUT, ".backup"))
                .map(StoreRequest::node)
                .distinct()
                .toList();
    }

    @Test
    void searchesThatHaveTimedOutDoNotPileUp() {
        cluster.createColdTopic("orders", 3);
        cluster.fail(TieredCluster.requestsOf(StoreRequest.Method.GET, ".log"), StoreFault.DROPPED);
        var waiting = search("orders", 2_000);
        cluster.await("the searches time out", () -> waiting.stream().allMatch(Promise::isDone));

        assertEquals(TimeResult.UNAVAILABLE, search("orders", 1).getFirst().value());

        cluster.heal();
        cluster.runFor(20_000);
        assertInstanceOf(
                TimeResult.Found.class, cluster.client.await(search("orders", 1).getFirst()));
    }

    /// Returns when the searches have begun.
    private List<Promise<TimeResult>> search(String topic, int count) {
        var leader = cluster.leader(topic);
        var searches = new ArrayList<Promise<TimeResult>>();
        var process =
                TestCluster.process(cluster.nodes.node(leader.state().leader())).process();
        process.loops().getFirst().execute(() -> {
            while (searches.size() < count) searches.add(leader.tiers().findByTime(0, new OffsetRange(0, 3)));
        });
        cluster.await("the searches begin", () -> !searches.isEmpty());
        return searches;
    }

    private long countWithin(int ms, Predicate<StoreRequest> matches) {
        cluster.requests.clear();
        cluster.runFor(ms);
        return cluster.requests.stream().filter(matches).count();
    }

    private String prefix(String topic) {
        return ObjectKeys.prefix(
                cluster.nodes.image().topic(topic).orElseThrow().id());
    }

    private void delete(String topic) {
        cluster.submit(new DeleteTopics(List.of(new TopicRef.ByName(topic))));
    }
}
