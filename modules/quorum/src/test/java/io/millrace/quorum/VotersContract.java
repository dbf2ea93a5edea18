package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.quorum.log.MetadataLog.Committed;
import io.millrace.quorum.log.MetadataLog.Lost;
import io.millrace.quorum.log.MetadataLog.Outcome;
import io.millrace.quorum.log.MetadataLog.VoterStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The contract of a `MetadataLog` with several voters. Node 1 creates the log; nodes 2 and 3 join.
public abstract class VotersContract {

    private static final int MAX_CONTACT_AGE_MS = 900;
    private static final int MAX_TRIES = 5;

    /// The voters whose logs are open.
    private final List<StartedVoter> voters = new ArrayList<>();

    private final List<StartedVoter> allVoters = new ArrayList<>();
    private VotersEnvironment world;

    /// A new environment, without a log.
    protected abstract VotersEnvironment world();

    /// How many entries a log keeps although a snapshot has them.
    protected int preservedEntries() {
        return 0;
    }

    @BeforeEach
    void begin() {
        world = world();
    }

    @AfterEach
    void close() {
        voters.forEach(voter -> voter.log().close());
        world.close();
        var terms = allVoters.stream()
                .flatMap(voter -> voter.reader().terms().stream())
                .toList();
        assertEquals(new HashSet<>(terms).size(), terms.size(), () -> "two leaders in one term: " + terms);
    }

    @Test
    void allVotersReadTheSameEntriesAtTheSameIndexes() throws IOException {
        threeWithoutFailover();
        var leader = leader();
        var outcomes = numbered(0, 100).stream()
                .map(entry -> leader.propose(entry, world))
                .toList();
        world.runUntil(() -> outcomes.stream().allMatch(Promise::isDone));
        untilAllRead(numbered(0, 100));
        var indexes = outcomes.stream()
                .map(outcome ->
                        assertInstanceOf(Committed.class, outcome.value()).index())
                .toList();
        for (var voter : voters) assertEquals(indexes, voter.reader().indexes(), voter::toString);
    }

    @Test
    void aFollowerAcceptsNoProposals() throws IOException {
        threeWithoutFailover();
        var follower = followers().getFirst();
        assertInstanceOf(Lost.class, await(follower.propose("of a follower", world)));
        commit("of the leader");
        untilAllRead(List.of("of the leader"));
    }

    @Test
    void anotherVoterLeadsWhenTheLeaderIsClosed() throws IOException {
        three();
        commit("before");
        var first = leader();
        first.log().close();
        voters.remove(first);
        var second = leader();
        assertEquals("leading after 1", second.reader().events().getLast());
        assertTrue(second.term() > first.term(), () -> second.term() + " is not after " + first.term());
        commit("after");
        untilAllRead(List.of("before", "after"));
    }

    @Test
    void aDisconnectedLeaderStepsDown() throws IOException {
        three();
        commit("before");
        var deposed = leader();
        world.isolate(deposed.node());
        var lost = deposed.propose("in vain", world);
        commitAmong(followersOf(deposed), "after");
        world.runUntil(() -> !deposed.leads());
        assertInstanceOf(Lost.class, await(lost));
        assertInstanceOf(Lost.class, await(deposed.propose("too late", world)));
        assertTrue(
                deposed.log().state().contactAgeMs() > MAX_CONTACT_AGE_MS,
                () -> "it was in contact with others: " + deposed.log().state());

        world.heal();
        // proposals of the deposed leader reached no other voter
        untilAllRead(List.of("before", "after"));
    }

    /// A lost proposal may still appear in the log, but only once, and at the same index everywhere.
    @Test
    void committedEntriesSurviveLeaderChanges() throws IOException {
        three();
        var acknowledged = new ArrayList<String>();
        for (int round = 0; round < 4; round++) {
            var leader = leader();
            var entries = numbered(20 * round, 20 * round + 20);
            var outcomes =
                    entries.stream().map(entry -> leader.propose(entry, world)).toList();
            int enough = 5 * round;
            world.runUntil(() -> outcomes.stream().filter(Promise::isDone).count() >= enough);
            world.isolate(leader.node());
            world.runUntil(() -> outcomes.stream().allMatch(Promise::isDone) && !leader.leads());
            for (int i = 0; i < entries.size(); i++)
                if (outcomes.get(i).value() instanceof Committed) acknowledged.add(entries.get(i));
            world.heal();
        }
        commit("last");
        acknowledged.add("last");
        world.runUntil(
                () -> voters.stream().allMatch(voter -> voter.reader().entries().contains("last")));
        var read = voters.getFirst().reader().entries();
        for (var voter : voters) {
            assertEquals(read, voter.reader().entries(), voter::toString);
            assertEquals(voters.getFirst().reader().indexes(), voter.reader().indexes(), voter::toString);
        }
        assertEquals(read.size(), new HashSet<>(read).size(), () -> "duplicate entries: " + read);
        assertEquals(acknowledged, read.stream().filter(acknowledged::contains).toList());
    }

    @Test
    void aRestartedVoterReadsAllEntriesAgain() throws IOException {
        threeWithoutFailover();
        commit("before");
        untilAllRead(List.of("before"));
        var away = followers().getFirst();
        away.log().close();
        voters.remove(away);
        commit("meanwhile");
        open(away.node());
        untilAllRead(List.of("before", "meanwhile"));
    }

    /// The missing entries are in no log any more.
    @Test
    void aVoterThatMissedDeletedEntriesGetsASnapshot() throws IOException {
        three();
        commit("before");
        untilAllRead(List.of("before"));
        var away = followers().getFirst();
        away.log().close();
        voters.remove(away);
        var expected = new ArrayList<>(List.of("before"));
        for (int i = 0; i < preservedEntries() + 3; i++) {
            expected.add("missed " + i);
            commit("missed " + i);
            if (i != 0 && i < preservedEntries()) continue;
            untilAllRead(expected);
            restartAll();
        }
        var back = open(away.node());
        untilAllRead(expected);
        assertTrue(back.reader().events().contains("installed " + expected.size()), () -> "no snapshot: " + back);
    }

    @Test
    void aVoterCanBeReplaced() throws IOException {
        threeWithoutFailover();
        commit("before");
        var leader = leader();
        var out = followersOf(leader).getFirst();
        var in = open(4);
        var wanted = IntStream.of(1, 2, 3, 4)
                .filter(node -> node != out.node())
                .boxed()
                .toList();
        vote(wanted);
        assertEquals(wanted, leader.log().state().voters());
        voters.remove(out);
        out.log().close();
        commit("after");
        untilAllRead(List.of("before", "after"));
        assertEquals(wanted, in.log().state().voters());
    }

    @Test
    void onlyTheLeaderCanChangeTheVoters() throws IOException {
        threeWithoutFailover();
        assertInstanceOf(Lost.class, await(followers().getFirst().log().changeVoters(List.of(1), world)));
        assertEquals(List.of(1, 2, 3), leader().log().state().voters());
    }

    @Test
    void aVoterThatStartsAnElectionBecomesTheLeader() throws IOException {
        threeWithoutFailover();
        commit("before");
        untilAllRead(List.of("before"));
        var before = leader();
        var next = followersOf(before).getFirst();
        world.runUntil(() -> next.log().state().leader() == before.node());
        next.log().startElection();
        world.runUntil(() -> next.leads() && !before.leads());
        assertTrue(next.term() > before.term(), () -> next + " after " + before);
        commitAmong(List.of(next), "after");
        untilAllRead(List.of("before", "after"));
    }

    @Test
    void theLeaderReportsTheStateOfTheQuorum() throws IOException {
        threeWithoutFailover();
        commit("some");
        var leader = leader();
        world.runUntil(() -> leader.log().state().contactAgeMs() < MAX_CONTACT_AGE_MS);
        var state = leader.log().state();
        assertEquals(leader.node(), state.leader());
        assertEquals(leader.term(), state.term());
        assertEquals(
                List.of(1, 2, 3),
                state.voterStatuses().stream().map(VoterStatus::node).toList());
        assertTrue(state.committedIndex() >= leader.reader().indexes().getLast(), state::toString);

        for (var follower : followersOf(leader)) {
            world.runUntil(() -> follower.log().state().leader() == leader.node());
            assertEquals(Long.MAX_VALUE, follower.log().state().contactAgeMs());
        }
    }

    final void threeWithoutFailover() throws IOException {
        world.preventFailover();
        three();
    }

    /// On a busy machine, these voters may elect another leader at any moment.
    final void three() throws IOException {
        var first = open(1);
        world.runUntil(first::leads);
        open(2);
        open(3);
        vote(List.of(1, 2, 3));
    }

    /// Retries, because a new voter on a busy machine may not respond in time.
    final void vote(List<Integer> nodes) {
        for (int tries = 1; !(await(leader().log().changeVoters(nodes, world)) instanceof Committed); tries++)
            assertTrue(tries < MAX_TRIES, () -> "cannot change the voters to " + nodes);
    }

    private StartedVoter open(int node) throws IOException {
        var reader = new RecordingReader(world);
        var voter = new StartedVoter(node, world.createLog(node), reader);
        voter.log().start(reader);
        voters.add(voter);
        allVoters.add(voter);
        return voter;
    }

    private void restartAll() throws IOException {
        var before = List.copyOf(voters);
        voters.clear();
        for (var voter : before) voter.log().close();
        for (var voter : before) open(voter.node());
    }

    final StartedVoter leader() {
        return leaderAmong(voters);
    }

    /// Checks all voters at once: for a moment, a node that was deposed before it noticed its election may also
    /// count as the leader.
    private StartedVoter leaderAmong(List<StartedVoter> some) {
        var leading = new ArrayList<StartedVoter>();
        world.runUntil(() -> {
            leading.clear();
            some.stream().filter(StartedVoter::leads).forEach(leading::add);
            return leading.size() == 1;
        });
        return leading.getFirst();
    }

    final List<StartedVoter> followers() {
        return followersOf(leader());
    }

    final List<StartedVoter> followersOf(StartedVoter leader) {
        return voters.stream().filter(voter -> voter.node() != leader.node()).toList();
    }

    final void commit(String entry) {
        commitAmong(voters, entry);
    }

    private void commitAmong(List<StartedVoter> some, String entry) {
        for (int tries = 1; !leaderAmong(some).tryCommit(entry, world); tries++)
            assertTrue(tries < MAX_TRIES, () -> "cannot commit " + entry);
    }

    private Outcome await(Promise<Outcome> promise) {
        world.runUntil(promise::isDone);
        return promise.value();
    }

    final void untilAllRead(List<String> entries) {
        world.runUntil(
                () -> voters.stream().allMatch(voter -> voter.reader().entries().size() >= entries.size()));
        for (var voter : voters) assertEquals(entries, voter.reader().entries(), voter::toString);
        assertNotEquals(0, voters.size());
    }

    private static List<String> numbered(int first, int end) {
        return MetadataLogContract.numbered(first, end);
    }
}
