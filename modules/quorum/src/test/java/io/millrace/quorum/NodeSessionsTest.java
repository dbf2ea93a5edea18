package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.quorum.balance.NodeAbsences;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Which time counts against a node that is silent or down.
class NodeSessionsTest {

    private static final Node NODE = node(NodeState.ACTIVE);

    private final TimedLoop loop = new TimedLoop();
    private NodeSessions sessions = new NodeSessions(Quorum.MIN_SESSION_TIMEOUT);

    private static Node node(NodeState state) {
        return new Node(2, new Uuid(2, 1), new Uuid(2, 2), "", List.of(), state);
    }

    private static ClusterImage imageWith(Node node) {
        return ClusterImage.EMPTY.after(List.of(new NodeRegistered(node)), 1);
    }

    private void listen(long ms) {
        loop.runFor(Duration.ofMillis(ms));
        sessions.onListened(imageWith(NODE), Duration.ofMillis(ms).toNanos(), loop.monotonicNs());
    }

    @Test
    void onlyTheTimeInWhichTheControllerListenedCounts() {
        sessions.onHeartbeat(2, 1, loop.monotonicNs());
        loop.runFor(Duration.ofMinutes(1));
        listen(2_500);
        assertFalse(sessions.hasTimedOut(NODE));
        listen(1);
        assertTrue(sessions.hasTimedOut(NODE));
    }

    @Test
    void theTimeoutCanBeRaised() {
        sessions = new NodeSessions(Duration.ofMinutes(1));
        listen(60_000);
        assertFalse(sessions.hasTimedOut(NODE));
        listen(1);
        assertTrue(sessions.hasTimedOut(NODE));
    }

    @Test
    void aSilentNodeThatRespondsGetsOneMoreSession() {
        listen(1_100);
        assertEquals(List.of(NODE), sessions.overdue(imageWith(NODE)));
        sessions.onResponse(2);
        listen(3_900);
        sessions.onResponse(2);
        assertFalse(sessions.hasTimedOut(NODE));
        listen(1);
        assertTrue(sessions.hasTimedOut(NODE));
    }

    @Test
    void aResponseFromBeforeTheLastHeartbeatExtendsNothing() {
        listen(1_100);
        sessions.onHeartbeat(2, 1, loop.monotonicNs());
        sessions.onResponse(2);
        listen(2_501);
        assertTrue(sessions.hasTimedOut(NODE));
    }

    @Test
    void aBlockedEventLoopExcusesOtherNodesForALimitedTime() {
        var blocked = new TimedLoop();
        var ping = new LoopPing();
        ping.setLoops(List.of(loop, blocked));
        ping.send(0);
        loop.runFor(Duration.ZERO);
        assertTrue(ping.isAnyLoopLate(1));
        assertFalse(ping.isAnyLoopLate(LoopPing.MAX_WAIT.toNanos()));

        blocked.runFor(Duration.ZERO);
        assertFalse(ping.isAnyLoopLate(1));
    }

    @Test
    void aPauseOfThisProcessIsNoPartOfTheGraceTimeOfANodeThatIsDown() {
        var grace = Duration.ofSeconds(10);
        var absences = new NodeAbsences(loop);
        absences.onImage(imageWith(node(NodeState.FENCED)));
        loop.runFor(Duration.ofHours(1));
        for (int second = 0; second <= grace.toSeconds(); second++) {
            assertEquals(Set.of(), absences.longerThan(grace));
            loop.runFor(Duration.ofSeconds(1));
        }
        assertEquals(Set.of(2), absences.longerThan(grace));
    }
}
