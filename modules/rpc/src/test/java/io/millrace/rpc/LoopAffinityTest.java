package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Promise;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class LoopAffinityTest {

    @Test
    void bothEndsOfAConnectionAreOnTheLoopWithTheSameIndex() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2)) {
            two.server.registerHandler(
                    PeerApi.CONTROLLER_COMMAND,
                    (_, _) -> Promise.completed(TestNode.bytes(two.loops.get(0).inEventLoop() ? "0" : "1")));
            for (int index : new int[] {1, 1, 0, 0}) {
                var channel = one.channelFactory.openToAnyNode(two.address(), "test", one.loops.get(index));
                assertEquals(Integer.toString(index), TestNode.responseText(TestNode.send(channel, "which loop?")));
            }
        }
    }

    @Test
    void anyLoopWillDoIfTheNodesHaveDifferentNumbersOfLoops() {
        assertEquals(OptionalInt.empty(), choose(1, 2, 4));
        assertEquals(OptionalInt.empty(), choose(3, 4, 2));
    }

    @Test
    void anyLoopWillDoForTheControlLoopAndForOlderReleases() {
        assertEquals(OptionalInt.empty(), choose(2, 2, 2));
        assertEquals(OptionalInt.empty(), LoopAffinity.chooseLoop(ByteBuffer.allocate(0), 2));
    }

    @Test
    void aLoopThatDoesNotExistIsNotChosen() {
        assertEquals(OptionalInt.empty(), choose(-1, 2, 2));
    }

    private static OptionalInt choose(int clientIndex, int clientLoops, int serverLoops) {
        var appended = ByteBuffer.allocate(LoopAffinity.SIZE_BYTES);
        LoopAffinity.write(clientIndex, clientLoops, appended);
        return LoopAffinity.chooseLoop(appended.flip(), serverLoops);
    }
}
