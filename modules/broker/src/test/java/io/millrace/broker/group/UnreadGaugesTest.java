package io.millrace.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.broker.group.RecordSearch.Result;
import io.millrace.broker.group.RecordSearch.Stop;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.model.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What the alerts see of a group, and what it costs to find that out.
class UnreadGaugesTest extends LagMonitorFixture {
    private static final String UNREAD = "millrace_group_unread_records";
    private static final String IDLE = "millrace_group_idle_seconds";

    private final List<Long> scannedFrom = new ArrayList<>();

    @BeforeEach
    void writeThreeRecords() {
        fixture.createOrders(1);
        fixture.applyRecords(new ConfigSet(ConfigResource.topic("orders"), "retention.ms", "100000"));
        fixture.append(0, 10, 10, 10);
        search = (_, first, _) -> {
            scannedFrom.add(first);
            return Promise.completed(new Result(Stop.RECORD, first));
        };
    }

    @Test
    void offsetsWithoutRecordsAreLagButNothingToRead() {
        search = (_, _, _) -> Promise.completed(new Result(Stop.END, 3));
        commit("g", 0, 1);
        runRound();
        fixture.clock.advance(90_000);
        runRound();

        assertEquals(List.of(2L, 90L), List.of(records("g", 0), seconds("g", 0)));
        assertEquals(0, value(UNREAD, "g", 0));
        assertEquals(0, value("millrace_group_unread_seconds", "g", 0));
        assertEquals(0, fixture.metrics.gauges(USED));
        assertEquals(0, fixture.metrics.groupPositions().getFirst().lag(), "the console shows no backlog");
    }

    @Test
    void aScanWithoutAnAnswerHidesNoLag() {
        search = (_, first, _) -> Promise.completed(new Result(Stop.UNFINISHED, first));
        commit("g", 0, 1);
        runRound();
        fixture.clock.advance(90_000);
        runRound();

        assertEquals(0, fixture.metrics.gauges(UNREAD));
        assertEquals(90, value(USED, "g", 0));
    }

    @Test
    void aBackdatedRecordIsAsOldAsItsArrival() {
        var series = new PartitionLag(new PartitionLag.Key("g", "orders", 0), fixture.metrics);
        var config = fixture.orders(0).tiers().logConfig();
        fixture.clock.advance(50_000);
        series.onMeasured(series.measure(fixture.orders(0)));
        series.onTimestamp(0, 0);
        series.updateUnread(config, 900_000);
        assertEquals(50, value(USED, "g", 0), "no older than its segment");

        series.onMeasured(PartitionLag.Measurement.of(3, 0, 0, 4, 0));
        series.updateUnread(config, 905_000);
        assertEquals(5, value(USED, "g", 0), "it was not there in the last round");
    }

    @Test
    void groupsAtTheSameRecordTakeOneScanForEver() {
        for (int i = 0; i < 100; i++) commit("g" + i, 0, 1);
        commit("finished", 0, 3);
        for (int round = 0; round < 3; round++) runRound();

        assertEquals(List.of(1L), scannedFrom);
    }

    @Test
    void aLongStretchIsReadOnceForAllGroupsInIt() {
        search = (_, first, _) -> {
            scannedFrom.add(first);
            if (first < 3) fixture.clock.advance(2_000);
            return Promise.completed(new Result(Stop.END, 3));
        };
        for (int i = 0; i < 100; i++) commit("g" + i, 0, i % 3);
        runRound();
        runRound();

        assertEquals(List.of(0L, 3L), scannedFrom);
    }

    @Test
    void slowScansTakeTurns() {
        search = (_, first, _) -> {
            scannedFrom.add(first);
            fixture.clock.advance(2_000);
            return Promise.completed(new Result(Stop.UNFINISHED, first));
        };
        commit("a", 0, 0);
        commit("b", 0, 1);
        for (int round = 0; round < 3; round++) runRound();

        assertEquals(List.of(0L, 1L, 0L), scannedFrom);
    }

    @Test
    void theIdleTimeBeginsWhenTheMembersLeaveAndEndsWithTheGroup() {
        commit("g", 0, 3);
        withMembers.add("g");
        fixture.clock.advance(60_000);
        runRound();
        assertEquals(0, fixture.metrics.value(IDLE, "group", "g"));

        withMembers.clear();
        fixture.clock.advance(7_000);
        runRound();
        assertEquals(7, fixture.metrics.value(IDLE, "group", "g"));

        committed.clear();
        runRound();
        assertEquals(0, fixture.metrics.gauges(IDLE));
    }
}
