package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.client.SiteMember;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The copied state of a share group whose member works at the source.
@Tag("full")
class ShareGroupCopyTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1);
    private final TestSite mirror = sites.start(1);
    private final TestLink link = new TestLink(sites, source, mirror);
    private TestSite site = source;
    private int sessionEpoch;

    @BeforeEach
    void acquireThreeRecords() {
        source.createTopic("t", 1);
        source.write("t", 0, "a", "b", "c");
        sites.ok(source.client.setShareStart("q", "t", 0, 0));
        link.create();
        assertEquals(List.of("0-2 x1"), acquire());
    }

    @Test
    void aPromotionMovesFinishedRecordsAndDeliveryCounts() {
        finishAllButTheFirst();
        link.promote();
        source.killAll();
        moveToMirror();
        assertEquals(List.of("0-0 x2"), acquire());
    }

    @Test
    void aGroupThatMovesBeforeThePromotionTakesItsStateAlongAndKeepsItsProgress() {
        var impatient = new SiteMember(new SiteClient(mirror.site, 500), SiteMember.Kind.SHARE, "q", "t");
        assertEquals(Errors.COORDINATOR_LOAD_IN_PROGRESS, sites.await(impatient.join()));
        TestLink.assertContains(
                "that its workers hold", link.status().troubles().toString());
        finishAllButTheFirst();
        var member = mirror.join(SiteMember.Kind.SHARE, "q", "t");
        moveToMirror();
        assertEquals(List.of("0-0 x2"), acquire());
        acknowledge(0, 0, AcknowledgeType.RELEASE);
        sites.await(member.leave());

        link.promote();
        moveToMirror();
        assertEquals(List.of("0-0 x3"), acquire());
    }

    @Test
    void whatIsFinishedAtTheSourceAfterThePromotionFollows() {
        link.promote();
        finishAllButTheFirst();
        sites.runFor(3_000);
        moveToMirror();
        assertEquals(List.of("0-0 x2"), acquire());
    }

    @Test
    void recordsThatAFailoverHasLeftBehindDoNotFinishTheirSuccessors() {
        link.failOver();
        sites.runFor(2_000);
        source.write("t", 0, "left behind");
        mirror.write("t", 0, "new");
        assertEquals(List.of("3-3 x1"), acquire());
        accept(1, 3);
        sites.runFor(3_000);
        moveToMirror();
        assertEquals(List.of("0-0 x1", "3-3 x1"), acquire());
    }

    @Test
    void acknowledgementsOutOfOrderNeitherStallTheCopyNorSkipARecord() {
        accept(1, 2);
        sites.runFor(3_000);
        assertEquals(0, copiedStart());

        accept(0, 0);
        sites.untilEquals(3L, this::copiedStart);
    }

    @Test
    void aPauseFollowsTheSourceAndIsNotUndoneWhileTheSourceStaysAsItIs() {
        for (boolean isPaused : List.of(true, false)) {
            setPaused(source, isPaused);
            sites.untilEquals(isPaused, this::isPausedAtMirror);
        }
        setPaused(mirror, true);
        accept(0, 2);
        sites.untilEquals(3L, this::copiedStart);
        link.promote();
        assertTrue(isPausedAtMirror());
    }

    private void setPaused(TestSite where, boolean isPaused) {
        sites.ok(where.admin.setConfig(
                org.apache.kafka.common.config.ConfigResource.Type.GROUP,
                "q",
                "share.paused",
                Boolean.toString(isPaused)));
    }

    private boolean isPausedAtMirror() {
        return Boolean.parseBoolean(
                mirror.site.image().config(ConfigResource.group("q")).get("share.paused"));
    }

    private long copiedStart() {
        return sites.ok(mirror.client.shareStart("q", "t", 0));
    }

    private void moveToMirror() {
        site = mirror;
        sessionEpoch = 0;
    }

    /// As `first-last xdeliveries`.
    private List<String> acquire() {
        return sites.until(
                () -> fetch(List.of()).responses().stream()
                        .flatMap(topic -> topic.partitions().getFirst().acquiredRecords().stream())
                        .map(records -> "%d-%d x%d"
                                .formatted(records.firstOffset(), records.lastOffset(), records.deliveryCount()))
                        .toList(),
                acquired -> !acquired.isEmpty());
    }

    private void finishAllButTheFirst() {
        accept(1, 2);
        acknowledge(0, 0, AcknowledgeType.RELEASE);
    }

    private void accept(long first, long last) {
        acknowledge(first, last, AcknowledgeType.ACCEPT);
    }

    private void acknowledge(long first, long last, AcknowledgeType type) {
        fetch(List.of(new AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(List.of(type.id))));
    }

    private ShareFetchResponseData fetch(List<AcknowledgementBatch> acknowledgements) {
        var topic = new FetchTopic()
                .setTopicId(site.site.image().topic("t").orElseThrow().id());
        topic.partitions().add(new FetchPartition().setAcknowledgementBatches(acknowledgements));
        var request = new ShareFetchRequestData()
                .setGroupId("q")
                .setMemberId(new Uuid(1, 2).toString())
                .setShareSessionEpoch(sessionEpoch++)
                .setMaxRecords(acknowledgements.isEmpty() ? 3 : 0)
                .setBatchSize(3);
        request.topics().add(topic);
        return site.send(1, request, 1);
    }
}
