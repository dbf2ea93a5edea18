package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

class ControllerLocatorTest {

    private boolean isRaftLeader = true;
    private final ControllerLocator locator = new ControllerLocator(1, () -> List.of(2, 3), () -> isRaftLeader);

    @Test
    void aHintOfAnotherNodeIsUsedForOneRequest() {
        locator.onResponse(2, 3);
        assertEquals(ControllerLocator.UNKNOWN, locator.controllerId());
        assertEquals(3, locator.nextRequestTarget());
        locator.onResponse(3, 2);
        assertEquals(2, locator.nextRequestTarget());
        locator.onResponse(2, ControllerLocator.UNKNOWN);
        assertEquals(2, locator.nextRequestTarget());
        assertEquals(3, locator.nextRequestTarget());
    }

    @Test
    void aNodeIsTrustedAboutItself() {
        locator.onResponse(3, 3);
        assertEquals(3, locator.controllerId());
        assertEquals(3, locator.nextRequestTarget());
        locator.onResponse(3, ControllerLocator.UNKNOWN);
        assertEquals(ControllerLocator.UNKNOWN, locator.controllerId());
    }

    @Test
    void otherNodesCannotMakeThisNodeTheController() {
        locator.onResponse(2, 1);
        assertEquals(2, locator.nextRequestTarget());
        assertEquals(3, locator.nextRequestTarget());
        locator.onLeaderElected(1);
        assertEquals(ControllerLocator.UNKNOWN, locator.nextRequestTarget());
    }

    @Test
    void aLeaderThatIsDeposedBeforeItBecomesTheControllerAsksOthers() {
        locator.onLeaderElected(1);
        isRaftLeader = false;
        assertEquals(2, locator.nextRequestTarget());
        assertEquals(ControllerLocator.UNKNOWN, locator.controllerId());
    }

    @Test
    void aLateResponseOfItsPredecessorDoesNotReplaceTheController() {
        locator.onLeaderElected(1);
        locator.onResponse(2, 2);
        assertEquals(1, locator.controllerId());

        isRaftLeader = false;
        locator.onResponse(2, 2);
        assertEquals(2, locator.controllerId());
    }

    @Test
    void aNodeMaySupportALevelUntilItSaysOtherwise() {
        assertTrue(locator.maySupport(2, ClusterLevel.NEWEST));
        locator.onMaxLevel(2, ClusterLevel.INITIAL.number());
        assertFalse(locator.maySupport(2, ClusterLevel.NEWEST));
        assertTrue(locator.maySupport(2, ClusterLevel.INITIAL));
        locator.onMaxLevel(2, ClusterLevel.NEWEST.number());
        assertTrue(locator.maySupport(2, ClusterLevel.NEWEST));
    }
}
