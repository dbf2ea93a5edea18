package io.millrace.model.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

final class BalancePlanTest {

    private static final long MIB = 1L << 20;

    private static final BalancePlan PLAN = new BalancePlan(
            true,
            10 * MIB,
            List.of(
                    move("größe", List.of(1), List.of(1, 2, 3), 600 * MIB),
                    move("orders", List.of(1, 2), List.of(1, 3), 300 * MIB),
                    move("orders", List.of(1, 3), List.of(3, 1), 300 * MIB)));

    private static Move move(String topic, List<Integer> from, List<Integer> to, long sizeBytes) {
        var partition = new PartitionId(new Uuid(7, 8), 5);
        return new Move(partition, topic, from, to, MoveReason.MISSING_COPIES, "it has 1 of 3 copies", sizeBytes);
    }

    @Test
    void isDecodedAsEncoded() {
        assertEquals(PLAN, BalancePlan.decode(ByteBuffer.wrap(PLAN.encode())));
    }

    @Test
    void costsTheCopiesAndTheTimeOfTheBusiestNode() {
        assertEquals(1_500 * MIB, PLAN.copiedBytes());
        assertEquals(90, PLAN.copySeconds());
    }

    @Test
    void obstaclesAreEncodedToo() {
        var plan = new BalancePlan(false, 0, List.of(), List.of("a-0 has no leader", "b-1 has 3 copies"));
        assertEquals(plan, BalancePlan.decode(ByteBuffer.wrap(plan.encode())));
    }

    @Test
    void aRequestForAPlanIsDecodedAsItWasEncoded() {
        for (var request : List.of(new PlanRequest.Balance(), new PlanRequest.EmptyNode(4, "any")))
            assertEquals(request, PlanRequest.decode(ByteBuffer.wrap(request.encode())));
    }
}
