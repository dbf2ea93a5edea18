package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Split;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The key `order-7` moves when its topic grows, while its record waits for the parent.
class DelayedSplitTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite site = sites.start(1);

    private Split awaitSplit() {
        return sites.until(() -> site.splits("t").getFirst(), split -> !split.isOpen());
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 600_000})
    void aSplitLiesBehindTheRecordsWithTheDelayOfTheTopic(int timeoutMs) {
        site.createTopic("t", 1, "delivery.delay=on", "delivery.delay.ms=20000", "split.timeout.ms=" + timeoutMs);
        site.write("t", 0, "order-7=1");
        site.growInOrder("t", 8);
        site.killAll();
        site.restart();

        var split = awaitSplit();

        assertEquals(List.of("order-7=1"), site.read("t", 0));
        assertEquals(site.endOffset("t", 0), split.offset());
    }

    @Test
    void aLongerDelayHoldsNoSplitAndItsRecordIsNotRefused() {
        site.createTopic(
                "t",
                1,
                "delivery.delay=on",
                "delivery.delay.ms=30000",
                "partitioner.enforce=true",
                "split.timeout.ms=1000");
        site.write("t", 0, "order-7=1");
        sites.ok(site.admin.setConfig("t", "delivery.delay.ms", "1000"));
        site.growInOrder("t", 8);

        awaitSplit();

        assertEquals(List.of(), site.read("t", 0));
        sites.untilEquals(List.of("order-7=1"), () -> site.read("t", 0));
    }
}
