package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.config.HostPort;
import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.node.cluster.Formation.Found;
import io.millrace.node.cluster.Formation.Join;
import io.millrace.node.cluster.Formation.Refuse;
import io.millrace.node.cluster.Formation.Wait;
import io.millrace.rpc.PeerIdentity;
import io.millrace.tiering.backup.StoredBackups;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FormationTest {
    private static final HostPort A = new HostPort("a", 1);
    private static final HostPort B = new HostPort("b", 1);
    private static final HostPort C = new HostPort("c", 1);
    private static final PeerAnswer SILENT = new PeerAnswer.Silent();
    private static final PeerAnswer EMPTY = new PeerAnswer.Empty("one", "a:1");
    private static final PeerAnswer ALSO_EMPTY = new PeerAnswer.Empty("two", "a:1");
    private static final PeerAnswer STRANGER = new PeerAnswer.Stranger("another key");
    private static final Formation FIRST = node(A, A, B, C);

    @Test
    void onlyTheFirstOfEmptyNodesFoundsOrRestores() {
        assertEquals(new Found(true), decide(FIRST, EMPTY, ALSO_EMPTY));
        assertEquals(new Formation.Restore(), decide(new Formation(FIRST.peers(), true, true), EMPTY, ALSO_EMPTY));
        assertInstanceOf(
                Wait.class,
                new Formation(FIRST.peers(), true, true)
                        .decide(Map.of(B, EMPTY, C, SILENT), Formation.SILENCE, Optional.empty()));
        assertInstanceOf(Wait.class, decide(node(B, A, B, C), EMPTY, ALSO_EMPTY));
        assertInstanceOf(Wait.class, decide(node(B, A, B, C), SILENT, EMPTY));
    }

    @Test
    void listsInDifferentOrdersHaveOneFounder() {
        assertEquals(new Found(true), decide(node(A, A, B), new PeerAnswer.Empty("one", "b:1")));
        assertInstanceOf(Wait.class, decide(node(B, B, A), EMPTY));
    }

    @Test
    void aMemberIsJoinedWhateverTheOthersSayUnlessThereAreTwoClusters() {
        for (var other : List.of(SILENT, EMPTY, STRANGER, new PeerAnswer.Busy()))
            assertEquals(new Join(C), decide(new Formation(FIRST.peers(), true, true), other, member("old")));
        assertInstanceOf(Wait.class, decide(FIRST, member("old"), member("new")));
    }

    @Test
    void aMajorityFoundsOnProbationAfterWaitingForTheOthers() {
        assertInstanceOf(Wait.class, FIRST.decide(Map.of(B, EMPTY, C, SILENT), Duration.ZERO, Optional.empty()));
        assertEquals(new Found(false), decide(FIRST, EMPTY, SILENT));
        assertInstanceOf(Wait.class, decide(FIRST, SILENT, SILENT));
        assertEquals(new Found(false), decide(new Formation(FIRST.peers(), false, false), SILENT, SILENT));
        var ofFive = node(A, A, B, C, new HostPort("d", 1), new HostPort("e", 1));
        assertInstanceOf(Wait.class, decide(ofFive, EMPTY, SILENT, SILENT, SILENT));
    }

    @Test
    void anySignOfAClusterPreventsANewCluster() {
        assertInstanceOf(Wait.class, decide(FIRST, EMPTY, STRANGER));
        assertInstanceOf(Wait.class, decide(FIRST, EMPTY, new PeerAnswer.Busy()));
        assertInstanceOf(Refuse.class, decide(node(B, A, B), STRANGER));
        assertEquals(
                new Refuse("seen"), FIRST.decide(Map.of(B, EMPTY, C, ALSO_EMPTY), Duration.ZERO, Optional.of("seen")));
    }

    @Test
    void anEmptyClusterNeedsAStoreThatIsKnownToBeUnused() {
        var found = new Found(true);
        assertEquals(found, Formation.decide(found, Result.of(new StoredBackups.Contents("", List.of()))));
        assertInstanceOf(
                Refuse.class, Formation.decide(found, Result.of(new StoredBackups.Contents("old", List.of()))));
        assertInstanceOf(Wait.class, Formation.decide(found, Result.failed(Failure.Kind.UNAVAILABLE, "down")));
    }

    private static Formation node(HostPort self, HostPort... listed) {
        return new Formation(new PeerList(List.of(listed), self), true, false);
    }

    private static PeerAnswer member(String clusterId) {
        return new PeerAnswer.Member(new PeerIdentity(1, clusterId, C), List.of());
    }

    private static Formation.Decision decide(Formation node, PeerAnswer... answers) {
        var byAddress = new LinkedHashMap<HostPort, PeerAnswer>();
        for (var address : node.peers().others()) byAddress.put(address, answers[byAddress.size()]);
        return node.decide(byAddress, Formation.SILENCE, Optional.empty());
    }
}
