package io.millrace.request.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.quota.QuotaType;
import io.millrace.model.HeapSize;
import io.millrace.request.quota.ClientQuotas.Quota;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class QuotaUsageTest {

    private static final long SECOND_NS = 1_000_000_000;
    private static final QuotaType TYPE = QuotaType.PRODUCER_BYTE_RATE;

    private final QuotaUsage usage = new QuotaUsage(0);

    /// A quota of 100 bytes per second for each client id.
    private static Quota quota(String clientId) {
        return quota(clientId, 100);
    }

    private static Quota quota(String clientId, double bytesPerSecond) {
        var all = Map.of(QuotaEntity.ofClient(null, QuotaEntity.DEFAULT), Map.of(TYPE.label(), bytesPerSecond));
        return Objects.requireNonNull(new ClientQuotas(all, "ann", clientId).find(TYPE));
    }

    @Test
    void eachClientIdHasItsOwnUsage() {
        assertEquals(0, usage.add(quota("a"), 1000, 0));
        assertEquals(SECOND_NS, usage.add(quota("a"), 100, 0));
        assertEquals(0, usage.add(quota("b"), 1000, 0));
        assertEquals(SECOND_NS, usage.excessNs(quota("a"), 0));
        assertEquals(0, usage.excessNs(quota("a"), SECOND_NS));
    }

    /// Otherwise a client would pause for long after somebody has corrected a limit that was much too low.
    @Test
    void anotherLimitBeginsAnew() {
        assertEquals(990 * SECOND_NS, usage.add(quota("a"), 100_000, 0));
        assertEquals(0, usage.excessNs(quota("a", 100_000), 0));
        assertEquals(0, usage.add(quota("a", 100_000), 100_000, 0));
    }

    /// Several event loops count for the same client.
    @Test
    void nothingIsLostWhenThreadsCountAtTheSameTime() throws InterruptedException {
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < 4; i++)
            threads.add(Thread.ofPlatform().start(() -> {
                for (int k = 0; k < 10_000; k++) usage.add(quota("a"), 1, 0);
            }));
        for (var thread : threads) thread.join();
        assertEquals((40_000 / 100 - 10) * SECOND_NS, usage.excessNs(quota("a"), 0));
    }

    @Test
    void usageIsForgottenWhenItHasNoEffectAnyMore() {
        for (int i = 0; i < 100; i++) usage.add(quota("idle" + i), 10, 0);
        usage.add(quota("busy"), 2000, 0);
        assertEquals(101, usage.size());
        usage.add(quota("new"), 1, 12 * SECOND_NS);
        assertEquals(2, usage.size());
        assertEquals(0, usage.excessNs(quota("busy"), 12 * SECOND_NS));
        assertEquals(8 * SECOND_NS, usage.add(quota("busy"), 1000, 12 * SECOND_NS));
    }

    /// A client may send any number of client ids.
    @Test
    void memoryIsBounded() {
        for (int i = 0; i < QuotaUsage.MAX_SHARERS + 100; i++) usage.add(quota("c" + i), 1, 0);
        assertEquals(QuotaUsage.MAX_SHARERS, usage.size());
        assertEquals(SECOND_NS, usage.add(quota("one more"), 1100, 0));
        assertEquals(SECOND_NS, usage.add(quota("one more"), 1100, 0), "limited request by request");
        assertEquals(SECOND_NS, usage.add(quota("c1"), 1099, 0));
        assertEquals(SECOND_NS, usage.add(quota("one more"), 1100, SECOND_NS));
        assertEquals(SECOND_NS, usage.excessNs(quota("one more"), SECOND_NS), "others were forgotten instead");
        assertEquals(SECOND_NS, usage.add(quota("c1"), 100, SECOND_NS), "but not this one");
    }

    @Test
    void anEntryTakesNoMoreThanItsBudgetCounts() {
        int count = 800;
        for (int i = 0; i < 2 * count; i++) usage.add(quota("consumer-billing-%036d".formatted(i % count)), 1000, 0);
        assertEquals(count, usage.size());
        HeapSize.assertAtMost((long) count * QuotaUsage.ENTRY_BYTES, HeapSize.of(usage), usage);
    }
}
