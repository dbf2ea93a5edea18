package io.millrace.client.why;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupDescription.Coordination;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberCausesTest {

    private static final GroupDescription ONE_MEMBER = description(
            "Stable",
            "classic",
            List.of(new GroupDescription.Member("app-1", "app", "/10.0.0.7", -1, Map.of("orders", Set.of(0)))),
            Set.of("orders"));

    private static Backlog backlog(int partition, long overdue, long lastHour) {
        return new Backlog("orders", partition, 0, overdue + 5, overdue, lastHour);
    }

    private static MemberCauses group(Backlog backlog, long fetchIdleMs, long commitIdleMs) {
        return new MemberCauses(
                "g", ONE_MEMBER, List.of(backlog), List.of(client("app", fetchIdleMs, commitIdleMs)), List.of());
    }

    private static ClientReport client(String id, long fetchIdleMs, long commitIdleMs) {
        return new ClientReport(
                new ClientIdentity("User:ann", id, "10.0.0.7", "", ""),
                new ClientReport.Presence(List.of(1), 1, true, 600_000, 0, fetchIdleMs, commitIdleMs),
                new ClientReport.Rates(0, 0, 0),
                new ClientReport.Names(List.of(), List.of("orders"), List.of("g")),
                List.of(),
                null);
    }

    private static List<Cause.Kind> kinds(List<Cause> causes) {
        return causes.stream().map(Cause::kind).toList();
    }

    @Test
    void freshRecordsAreNoCause() {
        var group = group(backlog(0, 0, 0), 0, 0);
        assertEquals(List.of(), group.find(true));
        assertEquals(List.of(), group.findSlowness());
    }

    @Test
    void noMemberIsBlamedIfANodeHasNotReportedItsFetches() {
        var group = group(backlog(0, 9, 0), ClientReport.NEVER, ClientReport.NEVER);
        assertEquals(List.of(Cause.Kind.NOT_POLLING), kinds(group.find(true)));
        assertEquals(List.of(), group.find(false));
    }

    @Test
    void aMemberNeedNotFetchPartitionsThatItDoesNotHave() {
        var group = group(backlog(1, 9, 0), ClientReport.NEVER, ClientReport.NEVER);
        assertEquals(List.of(), group.find(true));
        assertEquals(List.of(Cause.Kind.NOT_ASSIGNED), kinds(group.findSlowness()));
    }

    @Test
    void aMemberThatFetchesIsSlowOnlyIfItCommits() {
        assertEquals(
                "millrace topic alter orders --partitions 2 --keep-order",
                group(backlog(0, 9, 0), 0, 0).findSlowness().getFirst().command());
        assertEquals(
                List.of(Cause.Kind.NOT_COMMITTING),
                kinds(group(backlog(0, 9, 0), 0, 61_000).findSlowness()));
    }

    @Test
    void aBacklogAloneMakesNoPartitionHot() {
        var behind = backlog(0, 900, 1_000);
        assertEquals(Optional.empty(), Backlog.hottest(List.of(behind, backlog(1, 0, 1_000))));
        assertEquals(Optional.of(behind), Backlog.hottest(List.of(behind, backlog(1, 0, 100))));
    }

    private static GroupDescription description(String state, String type, List<Member> members, Set<String> topics) {
        return new GroupDescription(state, type, members, topics, new Coordination(1, "", 1, 1), List.of());
    }

    private static Cause slowness(String group, String state, String clientId, Backlog backlog) {
        var member = new GroupDescription.Member("m", clientId, "/10.0.0.7", -1, Map.of("orders", Set.of(0)));
        var description = description(state, "consumer", List.of(member), Set.of("orders"));
        return new MemberCauses(group, description, List.of(backlog), List.of(), List.of())
                .findSlowness()
                .getFirst();
    }

    @Test
    void kafkaStreamsIsNotToldToAddPartitions() {
        assertEquals(
                "millrace group describe g",
                slowness("g", "Stable", "g-StreamThread-1-consumer", backlog(0, 9, 0))
                        .command());
    }

    @Test
    void onlyOffsetsOfATopicThatAStableGroupDoesNotReadAreToBeDeleted() {
        var other = new Backlog("old", 0, 0, 9, 9, 0);
        assertEquals(
                "millrace group delete-offsets g --topic old",
                slowness("g", "Stable", "app", other).command());
        assertEquals(
                Cause.Kind.REBALANCES,
                slowness("g", "Reconciling", "app", other).kind());
        assertEquals(
                "millrace group describe g",
                slowness("g", "Stable", "app", backlog(1, 9, 0)).command());
    }

    @Test
    void aNameIsNeverTakenForSomethingElse() {
        Map.of("a $b", "'a $b'", "--yes", "NAME", "@file", "NAME")
                .forEach((group, word) -> assertEquals(
                        "millrace group describe " + word,
                        slowness(group, "Stable", "app", backlog(1, 9, 0)).command()));
        assertEquals("", new MissingRight("User:ann", Operation.READ, ResourceType.GROUP, "@file").command());
        assertEquals("", new MissingRight("User:*", Operation.READ, ResourceType.GROUP, "g").command());
    }

    private static List<Cause.Kind> causes(String type, ClientReport... clients) {
        var description = description("Stable", type, ONE_MEMBER.members(), Set.of());
        return kinds(
                new MemberCauses("g", description, List.of(backlog(0, 9, 0)), List.of(clients), List.of()).find(true));
    }

    @Test
    void aMemberWhoseOffsetsAdvanceNeedNotFetch() {
        assertEquals(List.of(), causes("classic", client("app", 90_000, 4_000)));
        var idle = client("app", 90_000, ClientReport.NEVER);
        assertEquals(List.of(), causes("classic", idle, client("producer", ClientReport.NEVER, 0)));
        assertEquals(List.of(Cause.Kind.NOT_POLLING), causes("classic", idle, client("neighbour", 0, 0)));
    }

    @Test
    void onlyKafkaStreamsMayTakeHalfAMinuteToCommit() {
        var client = client("app", 90_000, 31_000);
        assertEquals(List.of(), causes("streams", client));
        assertEquals(List.of(Cause.Kind.NOT_POLLING), causes("consumer", client));
    }

    @Test
    void anEmptyGroupHasTheTopicsThatItsOwnClientsHaveFetched() {
        var empty = description("Empty", "classic", List.of(), Set.of());
        var clients = List.of(client("app", 0, 0));
        assertEquals(List.of("orders"), MemberCauses.topicsRead("g", empty, clients));
        assertEquals(List.of(), MemberCauses.topicsRead("other", empty, clients));
        assertEquals(List.of(), MemberCauses.topicsRead("g", empty, List.of(client("millrace-cli", 0, 0))));
    }
}
