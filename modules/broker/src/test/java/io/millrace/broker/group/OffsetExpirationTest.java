package io.millrace.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.broker.BrokerFixture;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.ListAll;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.Listed;
import io.millrace.metadata.image.TopicNameRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Committed offsets expire after 30 days by the time that the nodes have observed, whatever the wall clock says.
class OffsetExpirationTest {

    private static final Uuid OFFSETS = new Uuid(8, 8);

    @TempDir
    Path dir;

    @Test
    void aJumpOfTheWallClockExpiresNothing() throws IOException {
        try (var fixture = new BrokerFixture(dir, 1)) {
            var groups = load(fixture);
            commit(fixture, groups, "billing");
            fixture.clock.jump(TimeUnit.DAYS.toMillis(400));
            advanceDays(fixture, 1);
            assertEquals(1, groupCount(fixture, groups));
            fixture.clock.jump(TimeUnit.DAYS.toMillis(-800));
            advanceDays(fixture, 28);
            assertEquals(1, groupCount(fixture, groups));
            advanceDays(fixture, 2);
            assertEquals(0, groupCount(fixture, groups));
        }
    }

    @Test
    void theNextCoordinatorContinuesTheAges() throws IOException {
        try (var fixture = new BrokerFixture(dir, 1)) {
            var groups = load(fixture);
            commit(fixture, groups, "billing");
            advanceDays(fixture, 10);
            fixture.clock.jump(TimeUnit.DAYS.toMillis(400));
            commit(fixture, groups, "shipping");
            advanceDays(fixture, 5);

            groups.close(fixture.shard(0));
            var next = load(fixture);
            advanceDays(fixture, 14);
            assertEquals(2, groupCount(fixture, next));
            advanceDays(fixture, 2);
            assertEquals(1, groupCount(fixture, next));
        }
    }

    @Test
    void agesSurviveARestartAtAWrongWallClock() throws IOException {
        try (var fixture = new BrokerFixture(dir, 1)) {
            var groups = load(fixture);
            commit(fixture, groups, "billing");
            advanceDays(fixture, 20);
            groups.close(fixture.shard(0));
        }
        try (var fixture = new BrokerFixture(dir, 1)) {
            fixture.clock.jump(TimeUnit.DAYS.toMillis(400));
            var groups = load(fixture);
            advanceDays(fixture, 9);
            assertEquals(1, groupCount(fixture, groups));
            advanceDays(fixture, 2);
            assertEquals(0, groupCount(fixture, groups));
        }
    }

    private static GroupCoordinator load(BrokerFixture fixture) {
        if (fixture.shard(0).image().topic(OFFSETS).isEmpty())
            fixture.create(TopicNameRules.CONSUMER_OFFSETS, OFFSETS, 1);
        var groups = new GroupCoordinator(
                fixture.shardContext, fixture.shards, GroupCoordinatorConfig.defaults(), fixture.shareStates());
        groups.onMetadataUpdate(fixture.shard(0), fixture.shard(0).image());
        fixture.runAll();
        return groups;
    }

    private static void commit(BrokerFixture fixture, GroupCoordinator groups, String group) {
        var offset = new OffsetToCommit("orders", new Uuid(9, 9), 0, 5, -1, null);
        var response = groups.submit(
                fixture.shard(0),
                group,
                token ->
                        new CommitOffsets(token, group, -1, new MemberRef("", null), List.of(offset), Errors.NONE, -1));
        fixture.runAll();
        assertInstanceOf(Committed.class, response.value());
    }

    private static void advanceDays(BrokerFixture fixture, int days) {
        for (int hour = 0; hour < 24 * days; hour++) fixture.advanceTime(TimeUnit.HOURS.toMillis(1));
    }

    private static int groupCount(BrokerFixture fixture, GroupCoordinator groups) {
        var response = groups.submit(fixture.shard(0), "billing", token -> new ListAll(token, Set.of(), Set.of()));
        fixture.runAll();
        return assertInstanceOf(Listed.class, response.value()).groups().size();
    }
}
