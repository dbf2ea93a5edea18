package io.millrace.sim.restore;

import static io.millrace.sim.restore.UndoTest.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ReservedTopics;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.storage.StorageQuery;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.client.SiteMember;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.store.StoreFault;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where consumer groups continue in a topic that is created again or restored, however they commit.
@Tag("full")
class UndoReadersTest {

    private final UndoTest.Shop shop = new UndoTest.Shop(1, 2);
    private final TestSite site = shop.site;

    @BeforeEach
    void writeOldRecords() {
        for (int index = 0; index < 2; index++) site.write("t", index, "a", "b", "c", "d");
    }

    @Test
    void aStoppedGroupBeginsAtTheFirstRecordOfEachLaterTopic() {
        site.commit("g", "t", 0, 4);
        for (int round = 0; round < 2; round++) {
            recreate();
            assertEquals(0, site.committed("g", "t", 0));
        }
    }

    @Test
    void aGroupThatMayHaveBegunAtTheEndOfTheLaterTopicIsNamed() {
        site.commit("g", "t", 0, 4);
        shop.await(new StorageQuery.Flush(0));
        shop.sites.runFor(6_000);
        shop.setStore(StoreFault.DROPPED);
        recreate();
        shop.setStore(StoreFault.NONE);
        shop.sites.runFor(60_000);
        site.commit("g", "t", 0, 2);
        var warnings = shop.restore(null);
        assertHas("group g may have skipped the first records", warnings);
        assertHas("millrace group reset-offsets g --topic=t --partition 0 --to 4 --execute", warnings);
    }

    @Test
    void aRunningGroupThatMayHaveKeptItsOldPositionIsNamed() {
        site.commit("g", "t", 0, 4);
        var member = site.join(SiteMember.Kind.CONSUMER, "g", "t");
        recreate();
        site.write("t", 0, "g", "h", "i");
        shop.sites.await(member.leave());
        site.commit("g", "t", 0, 5);
        assertHas("group g may have skipped the first records of the later topic, but only if", shop.restore(null));
    }

    @Test
    void theResetPolicyDecidesWhereAGroupHasNotCommitted() {
        site.commit("g", "t", 0, 4);
        recreate();
        assertFalse(shop.restore(null).contains("group g"));
        assertEquals(List.of(4L, -1L), offsetsOf("g"));
    }

    @Test
    void aCommitInTheLaterTopicHoldsUnlessTheGroupHadABacklog() {
        site.commit("current", "t", 0, 4);
        site.commit("slow", "t", 0, 1);
        recreate();
        for (var group : List.of("current", "slow")) site.commit(group, "t", 1, 1);
        var warnings = shop.restore(null);
        assertEquals(List.of(4L, 5L), offsetsOf("current"));
        assertEquals(List.of(1L, -1L), offsetsOf("slow"));
        assertHas("reset-offsets current --topic=t --partition 1 --to 0 ", warnings);
        assertHas("reset-offsets slow --topic=t --partition 1 --to 4 ", warnings);
    }

    @Test
    void aRunningGroupThatNeverCommitsIsNamedAndFindsTheEndBeforeNewRecords() {
        site.join(SiteMember.Kind.CLASSIC, "g", "t");
        recreate();
        var job = shop.job(null);
        var _ = site.admin.storage(2, job);
        shop.sites.until(
                "the restored topic",
                () -> site.site
                        .image()
                        .topic("t")
                        .filter(topic -> ReservedTopics.isRestored(topic.id())
                                && topic.partitions().getFirst().hasLeader())
                        .isPresent());
        var writer = new SiteClient(site.site, 60_000);
        var written = writer.produce("t", 0, writer.batch("new").build(), null);
        shop.sites.runFor(5_000);
        assertEquals(6, site.endOffset("t", 0));
        assertEquals(List.of(-1L, -1L), offsetsOf("g"));
        assertHas("group g has no offset", shop.await(job).toString());
        shop.sites.ok(written);
    }

    @Test
    void aConsumerThatStartsInTheLaterTopicAppliesItsPolicyIfItsGroupNeverCommitted() {
        site.commit("committer", "t", 0, 4);
        for (var group : List.of("committer", "monitor")) site.join(SiteMember.Kind.CONSUMER, group, "t");
        recreate();
        assertEquals(List.of(0L, -1L), List.of(offsetAfterRestart("committer"), offsetAfterRestart("monitor")));
    }

    @Test
    void aPositionWithoutAnEpochIsRefusedAlsoIfTheLaterTopicHasReachedIt() {
        for (int node = 1; node <= 3; node++) fetchAtOldEnd(node);
        site.join(SiteMember.Kind.CONSUMER, "g", "t");
        recreate();
        site.write("t", 0, "g", "h", "i");
        int leader = site.partition("t", 0).leader();
        assertEquals(Errors.OFFSET_OUT_OF_RANGE, fetchAtOldEnd(leader));
        assertEquals(0, site.endOffset("t", 0));
        assertEquals(Errors.NONE, fetchAtOldEnd(leader));
    }

    @ParameterizedTest
    @CsvSource({"-1, 7000, false", "3, 7000, false", "1, 7000, true", "-1, 2000, true"})
    void aDeletionWaitsOnlyForGroupsThatMayStillCommit(long committed, long idleMs, boolean waits) {
        if (committed >= 0) site.commit("g", "t", 0, committed);
        site.read("t", 0);
        shop.sites.runFor(idleMs);
        site.join(SiteMember.Kind.CONSUMER, "g", "t");
        long startMs = shop.sites.nowMs();
        shop.delete();
        long tookMs = shop.sites.nowMs() - startMs;
        assertEquals(waits, tookMs >= 2_000, tookMs + " ms");
    }

    @Test
    void epochZeroIsNotReturnedWhereItWouldLookLikeATruncation() {
        assertEquals(0, epochAfterCommit(site));
        site.join(SiteMember.Kind.CONSUMER, "g", "t");
        recreate();
        assertEquals(-1, epochAfterCommit(site));
        shop.restore(null);
        assertEquals(-1, epochAfterCommit(site));
    }

    @Test
    void theCommandForAReaderOfAViewSkipsNothingThatWasWrittenWithoutTheView() {
        shop.sites.ok(site.admin.createTopic("v", -1, -1, Map.of("view.source", "t", "view.filter", "NOT EXISTS h")));
        site.commit("g", "v", 0, 3);
        site.commit("g", "v", 1, 4);
        site.join(SiteMember.Kind.CONSUMER, "g", "v");
        recreate();
        var warnings = shop.restore(null);
        assertTrue(warnings.contains("--partition 0 --to 4 ") && !warnings.contains("--to 6"), warnings);
    }

    @Test
    void epochZeroIsNotReturnedAfterACutover() {
        var target = shop.sites.start(1);
        target.link("l", site, "");
        shop.sites.until(() -> target.status("l"), status -> !status.mirrors().isEmpty());
        target.run(new LinkRequest.Promote("l", NamePatterns.ALL, 30_000));
        var id = target.site.image().topic("t").orElseThrow().id();
        shop.sites.until("the cutover", () -> !target.site.image().links().isReadOnly(id));
        assertEquals(-1, epochAfterCommit(target));
    }

    private int epochAfterCommit(TestSite at) {
        var coordinator = SiteClient.coordinatorOf("zero");
        var offset = new OffsetCommitRequestPartition().setCommittedOffset(2).setCommittedLeaderEpoch(0);
        var commit = new OffsetCommitRequestData()
                .setGroupId("zero")
                .setTopics(List.of(new OffsetCommitRequestTopic().setName("t").setPartitions(List.of(offset))));
        shop.sites.ok(at.client.router.send(
                coordinator,
                commit,
                8,
                (OffsetCommitResponseData all) ->
                        all.topics().getFirst().partitions().getFirst().errorCode()));
        var fetch = new OffsetFetchRequestData()
                .setGroupId("zero")
                .setTopics(List.of(new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(List.of(0))));
        var response = shop.sites.ok(at.client.router.send(coordinator, fetch, 7, OffsetFetchResponseData::errorCode));
        var fetched = response.topics().getFirst().partitions().getFirst();
        assertEquals(2, fetched.committedOffset());
        return fetched.committedLeaderEpoch();
    }

    private Errors fetchAtOldEnd(int node) {
        var position = new FetchRequestData.FetchPartition().setFetchOffset(4);
        var topic = new FetchRequestData.FetchTopic().setTopic("t").setPartitions(List.of(position));
        FetchResponseData response = site.send(node, new FetchRequestData().setTopics(List.of(topic)), 11);
        return Errors.forCode(
                response.responses().getFirst().partitions().getFirst().errorCode());
    }

    private long offsetAfterRestart(String group) {
        var client = new SiteClient(site.site, 10_000);
        shop.sites.await(new SiteMember(client, SiteMember.Kind.CONSUMER, group, "t").join());
        return shop.sites.ok(client.committed(group, "t", 0));
    }

    private void recreate() {
        shop.delete();
        shop.create(2);
        for (int index = 0; index < 2; index++) site.write("t", index, "e", "f");
    }

    private List<Long> offsetsOf(String group) {
        return List.of(site.committed(group, "t", 0), site.committed(group, "t", 1));
    }
}
