package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.model.metrics.Metrics;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class SharedNetStateTest {

    @Test
    void aHundredNodesCanHaveTenConnectionsForEachOf32Loops() {
        var quotas = SharedNetState.of(NetLimits.defaults(), 32, new TestClock(), Metrics.NONE)
                .nodeQuotas();
        for (int node = 1; node <= 100; node++) {
            var address = InetAddress.ofLiteral("127.0.0." + node);
            for (int i = 0; i < 10 * 32; i++) assertNull(quotas.acquire(address, () -> false));
        }
    }
}
