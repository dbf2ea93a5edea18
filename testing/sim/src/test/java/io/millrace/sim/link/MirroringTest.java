package io.millrace.sim.link;

import static io.millrace.sim.link.TestLink.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkRequest.Repair;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What follows a source that is well.
@Tag("full")
class MirroringTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1);
    private final TestSite mirror = sites.start(3, Map.of("log.retention.ms", "1000", "log.roll.ms", "100"));
    private final TestLink link = new TestLink(sites, source, mirror);

    @Test
    void aMirrorHasTheSameBatchesAndTransactions() {
        source.createTopic("t", 1);
        var producer = source.producer("tx");
        source.write(producer, "t", 0, "aborted");
        source.endTransaction(producer, false);
        link.create();
        source.write(producer, "t", 0, "a", "b");
        source.endTransaction(producer, true);
        source.write(producer, "t", 0, "open");

        link.awaitSameBatches("t", 0);
        assertEquals(List.of("a", "b"), mirror.read("t", 0));
        var steps = link.verify("t");
        assertEquals(4, steps.stream().mapToLong(LinkAnswer.Verified::records).sum());
        assertTrue(steps.stream().allMatch(step -> step.differences().isEmpty() && step.skipped() == 0));
    }

    @Test
    void clientsCannotChangeAMirror() {
        source.createTopic("t", 1);
        source.write("t", 0, "a");
        link.create();

        assertEquals(Errors.POLICY_VIOLATION, mirror.tryWrite("t", 0, "x"));
        assertEquals(
                Errors.POLICY_VIOLATION,
                sites.await(mirror.admin.deleteRecords("t", 0, 1)).error());
        assertEquals(
                Errors.POLICY_VIOLATION,
                sites.await(mirror.admin.setPartitionCount("t", 2)).error());
        assertEquals(
                Errors.POLICY_VIOLATION,
                sites.await(mirror.admin.setConfig("t", "retention.ms", "1")).error());
        sites.ok(mirror.admin.setConfig("t", "min.insync.replicas", "1"));
    }

    @Test
    void newTopicsPartitionsSettingsAndViewsFollow() {
        source.createTopic("t", 1);
        link.create();
        source.createTopic("u", 1, "delivery.ttl.ms=5000");
        sites.ok(source.admin.setPartitionCount("t", 2));
        sites.ok(source.admin.setConfig("t", "retention.ms", "-1"));
        sites.ok(source.admin.createTopic("v", -1, -1, Map.of("view.source", "t", "view.filter", "a = 'b'")));
        source.write("t", 1, "a");
        source.commit("g", "v", 1, 1);

        link.awaitSameBatches("t", 1);
        sites.untilEquals(1L, () -> mirror.committed("g", "v", 1));
        assertEquals("-1", mirror.site.image().config(ConfigResource.topic("t")).get("retention.ms"));
        assertEquals(
                "5000", mirror.site.image().config(ConfigResource.topic("u")).get("delivery.ttl.ms"));
    }

    @Test
    void theDefaultsOfThisClusterDeleteNoCopiedRecords() {
        source.createTopic("t", 1);
        source.write("t", 0, "a");
        link.create();
        sites.runFor(1_000);
        source.write("t", 0, "b");
        sites.runFor(5_000);

        assertEquals(List.of("a", "b"), mirror.read("t", 0));
    }

    @Test
    void theLogStartOfAnIdlePartitionFollowsAndStaysThroughLeaderChanges() {
        source.createTopic("t", 1);
        source.write("t", 0, "a", "b", "c");
        link.create();
        sites.ok(source.admin.deleteRecords("t", 0, 1));
        sites.untilEquals(1L, () -> mirror.startOffset("t", 0));

        mirror.kill(mirror.partition("t", 0).leader());
        source.killAll();
        source.restart();
        link.awaitCurrent();
        assertEquals(List.of("b", "c"), mirror.read("t", 0));
    }

    @Test
    void aMirrorBeginsAtALogStartInsideABatch() {
        source.createTopic("t", 1);
        source.write("t", 0, "a");
        source.write("t", 0, "b", "c", "d");
        sites.ok(source.admin.deleteRecords("t", 0, 2));
        link.create();

        assertEquals(2, mirror.startOffset("t", 0));
        assertEquals(List.of("c", "d"), mirror.read("t", 0));
    }

    @Test
    void aMirrorBeginsAtAnOffsetThatNoSegmentCanSpan() {
        source.createTopic("t", 1);
        source.write("t", 0, "first");
        for (int i = 0; i < 40; i++) {
            var bytes = source.client.batch("wide").build().putInt(23, 1 << 30); // the last offset delta
            var wide = new RecordBatch(bytes, 0);
            bytes.putInt(17, wide.computeCrc());
            source.onLeader("t", 0, partition -> partition.append(wide));
        }
        long start = source.write("t", 0, "a");
        sites.ok(source.admin.deleteRecords("t", 0, start));
        link.create();
        mirror.killAll();
        mirror.restart();
        link.promote();

        assertTrue(start > 40L << 30);
        assertEquals(start + 1, mirror.write("t", 0, "b"));
        assertEquals(start, mirror.startOffset("t", 0));
        assertEquals(List.of("a", "b"), mirror.read("t", 0));
    }

    @Test
    void anEmptyPartitionKeepsItsOffsetsAndThoseOfItsGroups() {
        source.createTopic("t", 2);
        source.write("t", 0, "a", "b", "c");
        source.commit("g", "t", 0, 3);
        source.commit("g", "t", 1, 0);
        sites.ok(source.admin.deleteRecords("t", 0, 3));
        link.create().promote();

        assertEquals(3, mirror.committed("g", "t", 0));
        assertEquals(0, mirror.committed("g", "t", 1));
        assertEquals(3, mirror.startOffset("t", 0));
        assertEquals(3, mirror.write("t", 0, "d"));
    }

    @Test
    void aStartTimeAfterTheEndCopiesOnlyNewRecords() {
        source.createTopic("t", 1);
        source.write("t", 0, "old");
        link.create(link.spec(false, Long.MAX_VALUE / 2, LinkSpec.UNLIMITED));
        link.awaitCurrent();
        link.pause();
        source.write("t", 0, "new");
        link.resume(Repair.NONE);
        link.awaitCurrent();

        assertEquals(List.of("new"), mirror.read("t", 0));
    }

    @Test
    void aRateLimitHoldsAndOffsetsStayBehindTheRecords() {
        source.createTopic("t", 1);
        for (int i = 0; i < 100; i++) source.write("t", 0, "x".repeat(1_000));
        source.commit("g", "t", 0, 100);
        sites.ok(source.client.setShareStart("q", "t", 0, 100));
        long startMs = sites.nowMs();
        link.create(link.spec(false, LinkSpec.FROM_BEGINNING, 10_000));

        long committed = sites.until(() -> mirror.committed("g", "t", 0), offset -> offset > 0);
        long shared = sites.until(() -> sites.ok(mirror.client.shareStart("q", "t", 0)), offset -> offset > 0);
        assertTrue(Math.max(committed, shared) <= mirror.endOffset("t", 0));
        assertTrue(Objects.requireNonNull(link.status().lag()).records() > 0);
        sites.untilEquals(100L, () -> mirror.committed("g", "t", 0));
        sites.untilEquals(100L, () -> sites.ok(mirror.client.shareStart("q", "t", 0)));
        assertTrue(sites.nowMs() - startMs >= 9_000);
    }

    @Test
    void aRestartDoesNotRewindGroupsThatHaveMoved() {
        source.createTopic("t", 1);
        source.write("t", 0, "a", "b", "c");
        source.commit("moved", "t", 0, 1);
        source.commit("stayed", "t", 0, 2);
        link.create();
        sites.untilEquals(2L, () -> mirror.committed("stayed", "t", 0));
        mirror.commit("moved", "t", 0, 3);

        mirror.killAll();
        source.commit("stayed", "t", 0, 1);
        mirror.restart();
        sites.untilEquals(1L, () -> mirror.committed("stayed", "t", 0));
        sites.runFor(2_000);
        assertEquals(3, mirror.committed("moved", "t", 0));
    }

    @Test
    void theLeaderEpochStaysAboveThatOfTheSource() {
        source.createTopic("t", 1);
        link.create();
        for (int i = 0; i < 20; i++) {
            source.killAll();
            source.restart();
        }
        source.write("t", 0, "a");

        link.awaitSameBatches("t", 0);
        assertTrue(mirror.partition("t", 0).leaderEpoch()
                > source.partition("t", 0).leaderEpoch());
    }

    @Test
    void aQueueAtTheSourceKeepsConsumedRecordsUntilTheyAreCopied() {
        source.createTopic("t", 1, "retention.consumers=g");
        link.create().pause();
        source.write("t", 0, "a", "b");
        source.commit("g", "t", 0, 2);
        sites.runFor(15_000);
        assertEquals(0, source.startOffset("t", 0));

        link.resume(Repair.NONE);
        sites.untilEquals(2L, () -> mirror.startOffset("t", 0));
        mirror.run(new LinkRequest.Delete(TestLink.NAME));
        source.write("t", 0, "c");
        source.commit("g", "t", 0, 3);
        sites.untilEquals(3L, () -> source.startOffset("t", 0));
    }

    @Test
    void aLocalTopicOfTheSameNameIsLeftAloneAndReported() {
        source.createTopic("t", 1);
        mirror.createTopic("t", 1);
        mirror.link(TestLink.NAME, source, "");

        var status = sites.until(link::status, found -> !found.troubles().isEmpty());
        assertContains(
                "this cluster has another topic t", status.troubles().getFirst().reason());
        assertNull(status.lag());
        assertEquals(0, mirror.write("t", 0, "a"));
    }
}
