package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.metrics.ClientState;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ClientStateTest {

    @Test
    void allBudgetsWithTheirReservesFitIntoTheHeap() {
        long heapBytes = 256 << 20;
        long sum = Arrays.stream(ClientState.values())
                .mapToLong(kind -> kind.budgetBytes(heapBytes) * kind.maxPercent() / 100)
                .sum();
        assertTrue(sum <= heapBytes - (20 << 20), 100 * sum / heapBytes + " % of the heap");
    }
}
