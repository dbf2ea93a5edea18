package io.millrace.sim.link;

import static io.millrace.sim.link.TestLink.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.link.LinkRequest.Repair;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A source that loses or deletes records stops a mirror, which keeps what it has.
@Tag("full")
class SourceTroubleTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(3, Map.of("log.cleaner.backoff.ms", "200"));
    private final TestSite mirror = sites.start(1);
    private final TestLink link = new TestLink(sites, source, mirror);

    @Test
    void theLagIsUnknownWhileTheSourceIsSilent() {
        source.createTopic("t", 1);
        link.create();
        sites.cut(source, mirror);
        sites.runFor(2_100);
        assertNull(link.status().lag());

        sites.heal();
        link.awaitCurrent();
    }

    @Test
    void aGapStopsOnlyItsPartitionUntilItIsAccepted() {
        source.createTopic("t", 2);
        var producer = source.producer("tx");
        source.write("t", 0, "a");
        source.write(producer, "t", 0, "its marker is missed");
        link.create().pause();
        source.endTransaction(producer, true);
        sites.ok(source.admin.deleteRecords("t", 0, source.write("t", 0, "b")));
        link.resume(Repair.NONE);

        assertContains("--skip-gap", link.awaitStop("t").remedy());
        source.write("t", 1, "other");
        link.awaitSameBatches("t", 1);
        assertEquals(List.of("a"), mirror.read("t", 0));

        link.resume(Repair.SKIP_GAP);
        link.awaitCurrent();
        assertEquals(List.of("b"), mirror.read("t", 0));
    }

    @Test
    void aGapThatHasNoRoomToAbortAllOpenTransactionsIsNotSkipped() {
        source.createTopic("t", 1);
        source.write(source.producer("goes on"), "t", 0, "a");
        var ending = source.producer("ends");
        source.write(ending, "t", 0, "b");
        link.create().pause();
        source.endTransaction(ending, true);
        sites.ok(source.admin.deleteRecords("t", 0, source.write("t", 0, "c")));
        link.resume(Repair.NONE);
        link.awaitStop("t");
        link.resume(Repair.SKIP_GAP);

        assertContains("millrace topic delete t", link.awaitStop("t").remedy());
    }

    @Test
    void aGapBeforeTheFirstRecordIsNoticedToo() {
        source.createTopic("t", 1);
        link.create().pause();
        source.write("t", 0, "a", "b");
        sites.ok(source.admin.deleteRecords("t", 0, 2));
        link.resume(Repair.NONE);

        assertContains("offsets 0 to 1", link.awaitStop("t").reason());
    }

    @Test
    void aRecreatedTopicChangesNothingUntilItsMirrorIsDeleted() {
        source.createTopic("t", 1, "retention.ms=-1");
        source.write("t", 0, "old");
        link.create();
        sites.ok(source.admin.deleteTopic("t"));
        source.createTopic("t", 1, "retention.ms=3600000");
        source.write("t", 0, "new", "newer");
        source.commit("g", "t", 0, 1);
        sites.runFor(5_000);

        assertContains("created again", link.awaitStop("t").reason());
        assertEquals(List.of("old"), mirror.read("t", 0));
        assertEquals(-1, mirror.committed("g", "t", 0));
        assertEquals("-1", mirror.site.image().config(ConfigResource.topic("t")).get("retention.ms"));

        sites.ok(mirror.admin.deleteTopic("t"));
        link.awaitSameBatches("t", 0);
    }

    @Test
    void anUncleanElectionStopsTheMirrorWhoseExtraRecordsAreSavedBeforeItGoesOn() {
        sites.ok(source.admin.createTopic("t", 1, 2, Map.of("min.insync.replicas", "1")));
        source.write("t", 0, "common");
        link.create();
        var replicas = source.partition("t", 0).replicas();
        source.kill(replicas.getLast());
        source.write("t", 0, "lost");
        link.awaitSameBatches("t", 0);
        link.pause();
        source.kill(replicas.getFirst());
        source.site.start(replicas.getLast());
        sites.until(
                "no replica leads",
                () -> source.site.isReady(replicas.getLast())
                        && !source.partition("t", 0).hasLeader());
        source.send(
                replicas.getLast(),
                new ElectLeadersRequestData()
                        .setElectionType(ElectionType.UNCLEAN.value)
                        .setTopicPartitions(null),
                2);
        source.write("t", 0, "other");
        source.write("t", 0, "later");
        link.resume(Repair.NONE);

        assertContains("--truncate", link.awaitStop("t").remedy());
        assertEquals(List.of("common", "lost"), mirror.read("t", 0));
        var verified = link.verify("t").getLast();
        assertContains("offsets 1 to 1 have checksum", verified.differences().getFirst());

        link.resume(Repair.TRUNCATE);
        link.awaitCurrent();
        link.awaitSameBatches("t", 0);
        assertEquals(List.of("lost"), mirror.read("t.unreplicated", 0));
    }

    @Test
    void aMirrorThatMayHaveMissedATombstoneStopsAlsoAfterARestart() {
        source.createTopic(
                "t",
                1,
                "cleanup.policy=compact",
                "delete.retention.ms=2000",
                "segment.ms=200",
                "min.cleanable.dirty.ratio=0");
        source.write("t", 0, "deleted=1");
        link.create();
        mirror.killAll();
        source.write("t", 0, "deleted=");
        sites.until("the tombstone has expired", () -> {
            sites.runFor(300);
            source.write("t", 0, "other=1");
            return !source.read("t", 0).contains("deleted=");
        });
        mirror.restart();

        assertContains("delete.retention.ms", link.awaitStop("t").reason());
        link.beginPromotion(30_000);
        sites.until(link::status, status -> status.progress().contains("rolled back: t-0 has stopped"));
    }
}
