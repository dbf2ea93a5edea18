package io.millrace.sim.link;

import static io.millrace.sim.link.TestLink.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.MetadataRequestData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What appears or changes after a link was created, and what a check says about it.
@Tag("full")
class LateChangesTest {

    private static final String[] SHORT_TOMBSTONES = {
        "cleanup.policy=compact", "delete.retention.ms=100", "segment.ms=200", "min.cleanable.dirty.ratio=0"
    };

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(
            1,
            Map.of(
                    "log.cleaner.backoff.ms",
                    "200",
                    "log.cleaner.max.compaction.lag.ms",
                    "7000000",
                    "log.message.timestamp.after.max.ms",
                    "123456"));
    private final TestSite mirror = sites.start(1);
    private final TestLink link = new TestLink(sites, source, mirror);

    private String check() {
        return mirror.run(new LinkRequest.Check(TestLink.NAME)).toString();
    }

    @Test
    void aStartLeavesOutOnlyWhatTheSourceHadThenAndSaysSo() {
        source.createTopic("t", 1);
        source.write("t", 0, "old", "older");
        link.create(link.spec(false, Long.MAX_VALUE / 2, LinkSpec.UNLIMITED));
        mirror.killAll();
        sites.ok(source.admin.setPartitionCount("t", 2));
        source.createTopic("u", 1);
        source.write("t", 0, "a");
        source.write("t", 1, "b");
        source.write("u", 0, "c");
        mirror.restart();

        link.awaitSameBatches("t", 1);
        link.awaitSameBatches("u", 0);
        link.awaitCurrent();
        assertEquals(List.of("a"), mirror.read("t", 0));
        assertEquals(2, link.verify("t").getFirst().skipped());
        assertContains("t lacks the first 2 offsets", check());
        assertContains("only before the cutover", check());

        mirror.run(new LinkRequest.Alter(
                TestLink.NAME, link.spec(false, LinkSpec.FROM_BEGINNING, LinkSpec.UNLIMITED), null));
        sites.ok(mirror.admin.deleteTopic("t"));
        link.awaitSameBatches("t", 0);
    }

    @Test
    void aStartKeepsAnOpenTransactionWhole() {
        source.createTopic("t", 1);
        source.write("t", 0, "old");
        var producer = source.producer("tx");
        source.write(producer, "t", 0, "a");
        link.create(link.spec(false, Long.MAX_VALUE / 2, LinkSpec.UNLIMITED));
        assertContains("t lacks the first 1 offsets", check());
        source.write(producer, "t", 0, "b");
        source.endTransaction(producer, true);
        sites.untilEquals(List.of("a", "b"), () -> mirror.read("t", 0));
    }

    @Test
    void whileForwardingATopicIsCreatedAtTheSourceWithItsDefaults() {
        source.createTopic("t", 1);
        link.create();
        mirror.createTopic("early", 1);
        mirror.run(new LinkRequest.Forward(TestLink.NAME, true));
        assertContains("selects early, but that is a local topic", check());
        mirror.createTopic("asked", 2);
        mirror.send(
                1,
                new MetadataRequestData()
                        .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName("automatic"))),
                12);

        for (var topic : List.of("asked", "automatic")) {
            mirror.write(topic, 0, "moved");
            assertEquals(List.of("moved"), source.read(topic, 0));
        }
        var settings = mirror.site.image().config(ConfigResource.topic("asked"));
        assertEquals("7000000", settings.get("max.compaction.lag.ms"));
        assertEquals("123456", settings.get("message.timestamp.after.max.ms"));
    }

    @Test
    void aCheckFindsStaleOffsetsAndSaysWhatItCannotKnow() {
        source.createTopic("t", 1);
        source.write("t", 0, "a", "b", "c");
        source.commit("g", "t", 0, 2);
        link.create();
        assertEquals(new LinkAnswer.Checked(List.of()).toString(), check());
        mirror.commit("g", "t", 0, 1);
        assertContains("would read records again", check());
        mirror.commit("g", "t", 0, 3);
        assertContains("would skip records", check());
        source.killAll();
        assertContains("the source cannot be checked", check());
    }

    @Test
    void anIdleTableIsCopiedAlthoughThatTakesLongerThanTombstonesStay() {
        source.createTopic("t", 1, SHORT_TOMBSTONES);
        var producer = source.producer("tx");
        for (int i = 0; i < 20; i++) {
            source.write(producer, "t", 0, i + "=old", i + "=" + "x".repeat(1_000));
            if (i % 5 == 4) source.endTransaction(producer, true);
        }
        sites.until("the compaction", () -> source.read("t", 0).size() == 20);

        link.create(link.spec(false, LinkSpec.FROM_BEGINNING, 5_000));
        sites.untilEquals(source.read("t", 0), () -> mirror.read("t", 0));
    }

    @Test
    void anIdleTableThatLosesATombstoneDuringTheCopyStops() {
        source.createTopic("t", 1, SHORT_TOMBSTONES);
        sites.ok(source.admin.setConfig("t", "min.compaction.lag.ms", "3600000"));
        for (int i = 0; i < 20; i++) source.write("t", 0, i + "=" + "x".repeat(1_000));
        source.write("t", 0, "0=");
        source.write("t", 0, "last=1");
        link.create(link.spec(false, LinkSpec.FROM_BEGINNING, 2_000));
        sites.until("the first records", () -> mirror.endOffset("t", 0) > 0);
        sites.ok(source.admin.setConfig("t", "min.compaction.lag.ms", "0"));

        assertContains("delete.retention.ms", link.awaitStop("t").reason());
    }

    @Test
    void aRehearsalCopiesTheTopicsAfterAFailback() {
        source.createTopic("t", 1);
        source.write("t", 0, "a");
        link.create().failOver();
        var back = link.reverse();
        back.promote();
        back.reverse();

        mirror.link("rehearsal", source, "test.");
        sites.untilEquals(List.of("a"), () -> mirror.read("test.t", 0));
    }
}
