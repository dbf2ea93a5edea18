package io.millrace.cli.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.plan.CapacityPlan.Figure;
import io.millrace.model.PartitionMemory;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityPlanTest {

    private static final BrokerMachine MACHINE = new BrokerMachine(16, 64e9, 16e12, 2e9, 25e9 / 8);

    private static Workload workload(String rate, int replicas, int groups, double compression) {
        return new Workload(
                DecimalSize.parseRate(rate), 1e3, Duration.ofDays(7), replicas, groups, compression, null, 0, 16_384);
    }

    private static Figure figure(List<Figure> figures, String name) {
        return figures.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// 10^12 / 86400 s = 11.6 million a second; x 1 KB = 11.6 GB/s; x 604800 s x 3 = 21 PB.
    @Test
    void trillionRecordsADayComeToWhatPeopleComputeByHand() {
        var figures = CapacityPlan.of(workload("1T/day", 3, 3, 1), MACHINE);
        assertEquals("11.6 M/s", figure(figures, "records in").text());
        assertEquals("11.6 GB/s", figure(figures, "bytes in").text());
        assertEquals("21.0 PB", figure(figures, "kept").text());
        // 21 PB / (16 TB x 80%)
        assertEquals(1641, figure(figures, "brokers for disk space").value());
        assertEquals(1642, figure(figures, "brokers").value());
        // 11.6 GB/s x (2 replicas + 3 groups)
        assertEquals("57.9 GB/s", figure(figures, "network from brokers").text());
    }

    @Test
    void smallWorkloadNeedsOneBrokerForEachReplica() {
        var figures = CapacityPlan.of(workload("100/s", 3, 1, 1), MACHINE);
        assertEquals(3, figure(figures, "brokers").value());
        assertEquals(3, figure(figures, "partitions").value());
        assertEquals(
                2,
                figure(CapacityPlan.of(workload("100/s", 1, 1, 1), MACHINE), "brokers")
                        .value());
    }

    /// 1 GB/s x 21600 s x 3 = 64.8 TB on disks; 1 GB/s x 90 x 86400 s = 7776 TB in the store, once.
    @Test
    void anObjectStoreHasTheHistoryOnceAndTheDisksOnlyTheTail() {
        var workload = new Workload(1e6, 1e3, Duration.ofDays(90), 3, 1, 1, Duration.ofHours(6), 0, 16_384);
        var figures = CapacityPlan.of(workload, MACHINE);
        assertEquals(64.8e12, figure(figures, "kept").value(), 1);
        assertEquals(7776e12, figure(figures, "kept in the store").value(), 1);
        assertEquals(6, figure(figures, "brokers for disk space").value());
        assertEquals(4e9, figure(figures, "network from brokers").value(), 1);
        var cost = new MonthlyCost("EUR", 0, 0, 0, 20.0).of(workload, 7, MACHINE);
        assertEquals(7776 * 20, figure(cost, "cost per month").value(), 0.01);
    }

    @Test
    void manyPartitionsNeedBrokersAndHeapWithoutAnyTraffic() {
        var figures = CapacityPlan.of(
                new Workload(1, 1e3, Duration.ofDays(7), 3, 1, 1, null, 1_000_000, 16_384),
                new BrokerMachine(16, 8e9, 16e12, 2e9, 1e9));

        long survivors = (long) figure(figures, "brokers").value() - 1;
        long heapBytes = (long) figure(figures, "heap for partitions").value();
        assertEquals(1_000_000, figure(figures, "partitions").value());
        assertTrue(heapBytes <= 2e9, "a quarter of the memory");
        assertTrue(PartitionMemory.maxReplicas(heapBytes, 1_000_000) * survivors >= 3_000_000);
    }

    /// Each of three brokers appends 5 MB/s.
    @ParameterizedTest
    @CsvSource({"1000, 1000, 3, 1060", "1000, 16384, 2.125, 349", "1000, 100000, 1, 170", "100000, 16384, 1, 170"})
    void smallBatchesAreWrittenTwiceAndLargeBatchesOnce(
            double recordBytes, double batchBytes, double bytesPerByte, double operations) {
        var workload = new Workload(5e6 / recordBytes, recordBytes, Duration.ofDays(1), 3, 1, 1, null, 0, batchBytes);
        var figures = CapacityPlan.of(workload, MACHINE);

        assertEquals(15e6 * bytesPerByte, figure(figures, "written to disks").value(), 1);
        assertEquals(operations, figure(figures, "IOPS per broker").value());
    }

    @Test
    void compressionSavesNetworkAndDisks() {
        var plain = CapacityPlan.of(workload("1M/s", 3, 3, 1), MACHINE);
        var compressed = CapacityPlan.of(workload("1M/s", 3, 3, 4), MACHINE);
        assertEquals(
                figure(plain, "kept").value() / 4, figure(compressed, "kept").value(), 1);
        assertEquals(
                figure(plain, "records in").value(),
                figure(compressed, "records in").value());
    }

    @Test
    void ratesAndSizesHaveDecimalUnits() {
        assertEquals(1e6, DecimalSize.parseRate("1M/s"));
        assertEquals(500, DecimalSize.parseRate("500"));
        assertEquals(1e9 / 3_600, DecimalSize.parseRate("1B/hour"));
        assertEquals(1_000, DecimalSize.parseBytes("1KB"));
        assertEquals(1_024, DecimalSize.parseBytes("1KiB"));
        assertEquals(1.5e12, DecimalSize.parseBytes("1.5 TB"));
        for (var wrong : List.of("", "fast", "1M/fortnight", "-1/s", "1 2"))
            assertThrows(IllegalArgumentException.class, () -> DecimalSize.parseRate(wrong), wrong);
        for (var wrong : List.of("", "1 iB", "big", "-1KB"))
            assertThrows(IllegalArgumentException.class, () -> DecimalSize.parseBytes(wrong), wrong);
    }

    @Test
    void costIsTheSumOfItsParts() throws Exception {
        var cost = prices("currency=EUR\nbroker=500\ndisk.tb=80\ncopied.tb=10\n");
        var figures = cost.of(workload("1M/s", 3, 1, 1), 10, MACHINE);
        assertEquals("5,000 EUR", figure(figures, "cost of machines").text());
        assertEquals("12,800 EUR", figure(figures, "cost of disks").text());
        // 1 GB/s x 2 x 2,629,800 s = 5260 TB
        assertEquals(52_596, figure(figures, "cost of copying").value(), 1);
        assertEquals(70_396, figure(figures, "cost per month").value(), 1);
    }

    @Test
    void aCommentMayFollowAPrice() throws IOException {
        assertEquals(
                prices("currency=EUR\nbroker=5\ndisk.tb=8\ncopied.tb=1"),
                prices("currency=EUR # net\nbroker=5  # large\ndisk.tb=8\ncopied.tb=1"));
    }

    @Test
    void wrongPricesAreNamed() {
        assertTrue(messageOf("broker=500").contains("copied.tb")
                || messageOf("broker=500").contains("disk.tb"));
        assertTrue(messageOf("broker=much\ndisk.tb=1\ncopied.tb=1").contains("'much'"));
        assertTrue(messageOf("brokers=1").contains("brokers is not a price"));
    }

    private static String messageOf(String text) {
        return String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> prices(text)).getMessage());
    }

    private static MonthlyCost prices(String text) throws IOException {
        return MonthlyCost.read(new StringReader(text));
    }
}
