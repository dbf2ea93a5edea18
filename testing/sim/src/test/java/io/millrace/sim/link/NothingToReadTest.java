package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.EmptyRange;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import io.millrace.request.coordinator.CoordinatorRuntime;
import io.millrace.sim.client.SiteMember;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.EmptyRangeField;
import io.millrace.wire.PrivateTag;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Groups that commit only what they have processed, and so stay before markers and hidden records.
@Tag("full")
class NothingToReadTest {
    private static final int ROUNDS_MS = 21_000;

    private final TestSites sites = new TestSites(1);
    private final TestSite site = sites.start(3);

    @BeforeEach
    void createTopicAndView() {
        site.createTopic("t", 1);
        sites.ok(site.admin.createTopic("v", -1, -1, Map.of("view.source", "t", "view.filter", "tag = 'a'")));
    }

    @Test
    void markersAndAbortedRecordsAreNoLossAlsoAfterARestart() {
        writeTransaction(true);
        writeTransaction(false);
        site.commit("g", "t", 0, 2);
        sites.runFor(ROUNDS_MS);
        assertEquals(2, site.committed("g", "t", 0));

        deleteAll();
        site.killAll();
        site.restart();
        site.commit("g", "t", 0, 2);
        site.write("t", 0, "next");

        assertEquals(6, site.committed("g", "t", 0));
        assertEquals(2, stored().committedOffset(), "tools see what was committed");
        assertEquals(0, lost());
        site.commit("g", "t", 0, 7);
        assertEquals(0, lost());
    }

    @Test
    void aStoppedReaderOfAViewWithoutAMatchGoesOnAfterFailovers() {
        site.commit("g", "v", 0, 0);
        for (int node = 1; node <= 3; node++) {
            site.write("t", 0, "hidden", "hidden");
            sites.runFor(ROUNDS_MS);
            deleteAll();
            site.kill(node);
            assertEquals(0, lost());
            site.restart();
        }
        writeMatch();

        assertEquals(6, site.committed("g", "v", 0));
    }

    @Test
    void aReaderOfAViewSkipsNoMatchIfHiddenRecordsAreDeletedBeforeTheirScan() {
        site.commit("g", "v", 0, 0);
        site.write("t", 0, "hidden", "hidden");
        deleteAll();
        writeMatch();

        var fetched = sites.ok(site.client.fetch("v", 0, site.committed("g", "v", 0), IsolationLevel.READ_COMMITTED));

        assertEquals(
                2,
                ((MemoryRecords) fetched.records()).records().iterator().next().offset());
    }

    /// @param tags of the records of one batch, whose first two are deleted
    @ParameterizedTest
    @CsvSource({"aaa, [2]", "abab, [2]", "aab, []"})
    void aReaderThatGoesOnGetsNoDeletedRecordOfTheFirstBatch(String tags, String expected) {
        var batch = new BatchBuilder();
        for (int i = 0; i < tags.length(); i++) {
            var header = new Header("tag", StandardCharsets.UTF_8.encode(tags.substring(i, i + 1)));
            batch.add(new LogRecord(i, 1, null, null, List.of(header)));
        }
        sites.ok(site.client.produce("t", 0, batch.build(), null));
        deleteBefore(2);

        var fetched = sites.ok(site.client.fetch("v", 0, 0, IsolationLevel.READ_COMMITTED));

        var offsets = new ArrayList<Long>();
        for (var each : ((MemoryRecords) fetched.records()).batches())
            if (!each.isControlBatch()) each.forEach(record -> offsets.add(record.offset()));
        assertEquals(expected, offsets.toString());
    }

    @Test
    void aDeletedMatchIsALoss() {
        site.commit("g", "v", 0, 0);
        site.write("t", 0, "hidden", "hidden");
        writeMatch();
        sites.runFor(ROUNDS_MS);
        deleteAll();

        assertEquals(1, lost());
        assertEquals(0, site.committed("g", "v", 0));
    }

    @Test
    void theLossOfARunningReaderDoesNotGrowWithHiddenRecords() {
        site.commit("g", "v", 0, 0);
        var member = site.join(SiteMember.Kind.CONSUMER, "g", "v");
        run(member);
        writeMatch();
        run(member);
        deleteAll();
        site.write("t", 0, "hidden", "hidden");
        run(member);
        deleteAll();

        assertEquals(1, lost());
        assertEquals(3, site.committed("g", "v", 0));
    }

    @Test
    void aRunningReaderThatCommitsItsLastOffsetLosesNothing() {
        writeMatch();
        site.write("t", 0, "hidden", "hidden");
        sites.runFor(ROUNDS_MS);
        site.commit("g", "v", 0, 0);
        run(site.join(SiteMember.Kind.CONSUMER, "g", "v"));
        assertEquals(0, site.committed("g", "v", 0));
        deleteAll();

        assertEquals(3, site.committed("g", "v", 0));
        assertEquals(0, lost());
    }

    @Test
    void anOpenTransactionAndARewindLeaveRecordsToRead() {
        writeTransaction(true);
        site.commit("g", "t", 0, 2);
        site.write(site.producer("open"), "t", 0, "undecided");
        sites.runFor(ROUNDS_MS / 3);
        assertEquals(new EmptyRange(2, 3), EmptyRangeField.read(stored()));

        site.commit("g", "t", 0, 0);

        assertEquals(EmptyRange.NONE, EmptyRangeField.read(stored()));
    }

    @Test
    void aToolNeedNotWaitForTheNextRound() {
        site.commit("g", "v", 0, 0);
        site.write("t", 0, "hidden", "hidden");

        var scanned = fetch(PrivateTag.SCAN_FIRST.add(new OffsetFetchRequestData()));

        assertEquals(new EmptyRange(0, 2), EmptyRangeField.read(scanned));
    }

    @Test
    void hiddenRecordsAreNotKeptForAGroupWhoseMembersGoOnAfterThem() {
        sites.ok(site.admin.setConfig("t", "retention.consumers", "g,all"));
        site.commit("g", "v", 0, 0);
        site.write("t", 0, "hidden", "hidden");
        writeMatch();
        site.commit("all", "t", 0, 3);

        assertEquals(0, lost());
        assertEquals(2, site.startOffset("t", 0));
        var fetched = sites.ok(site.client.fetch("v", 0, 1, IsolationLevel.READ_COMMITTED));
        assertEquals(
                2,
                ((MemoryRecords) fetched.records()).records().iterator().next().offset());
    }

    @Test
    void aLinkThatCopiesAnOffsetAgainKeepsItsRange() {
        var source = sites.start(1);
        source.createTopic("m", 1);
        var producer = source.producer("p");
        source.write(producer, "m", 0, "a");
        source.endTransaction(producer, true);
        source.commit("g", "m", 0, 1);
        site.link("l", source, "");
        sites.runFor(2L * ROUNDS_MS);

        for (int ms = 0; ms < ROUNDS_MS; ms += 500) {
            assertEquals(new EmptyRange(1, 2), EmptyRangeField.read(stored()));
            sites.runFor(500);
        }
    }

    private void run(SiteMember member) {
        for (int ms = 0; ms < ROUNDS_MS; ms += 1_000) {
            sites.await(member.heartbeat());
            sites.runFor(1_000);
        }
    }

    private void writeTransaction(boolean isCommit) {
        var producer = site.producer("p");
        site.write(producer, "t", 0, "a", "b");
        site.endTransaction(producer, isCommit);
    }

    private void writeMatch() {
        var tagged = new LogRecord(0, 1, null, null, List.of(new Header("tag", StandardCharsets.UTF_8.encode("a"))));
        sites.ok(site.client.produce("t", 0, new BatchBuilder().add(tagged).build(), null));
    }

    private void deleteAll() {
        deleteBefore(-1);
        assertEquals(site.endOffset("t", 0), site.startOffset("t", 0));
    }

    private void deleteBefore(long offset) {
        var partition = new DeleteRecordsRequestData.DeleteRecordsPartition().setOffset(offset);
        var topic =
                new DeleteRecordsRequestData.DeleteRecordsTopic().setName("t").setPartitions(List.of(partition));
        var request = new DeleteRecordsRequestData().setTopics(List.of(topic)).setTimeoutMs(10_000);
        site.send(site.partition("t", 0).leader(), request, 2);
    }

    /// Once the coordinator has had time to notice.
    private long lost() {
        sites.runFor(ROUNDS_MS);
        var stored = stored();
        long position = EmptyRangeField.read(stored).firstUnread(stored.committedOffset());
        return DeletedUnreadField.read(stored).orElseThrow().count(position);
    }

    private OffsetFetchResponsePartitions stored() {
        return fetch(new OffsetFetchRequestData());
    }

    private OffsetFetchResponsePartitions fetch(OffsetFetchRequestData request) {
        request.setGroups(List.of(new OffsetFetchRequestGroup().setGroupId("g").setTopics(null)));
        var coordinators =
                site.site.image().topic("__consumer_offsets").orElseThrow().partitions();
        int node = coordinators
                .get(CoordinatorRuntime.partitionOf("g", coordinators.size()))
                .leader();
        OffsetFetchResponseData response = site.send(node, PrivateTag.DELETED_UNREAD.add(request), 8);
        return response.groups().getFirst().topics().getFirst().partitions().getFirst();
    }
}
