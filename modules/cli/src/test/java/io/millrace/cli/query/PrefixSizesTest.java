package io.millrace.cli.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class PrefixSizesTest {

    @Test
    void topicsCountForEachOfTheirPrefixes() {
        var sizes = Map.of(
                new TopicPartition("acme.orders", 0), 100L,
                new TopicPartition("acme.orders", 1), 20L,
                new TopicPartition("acme.test.orders", 0), 3L,
                new TopicPartition("other", 0), 1_000L,
                new TopicPartition("__consumer_offsets", 0), 5_000L);
        assertEquals(
                Map.of("acme.", 123L, "acme.test.", 3L, "b", 0L, "_", 0L),
                PrefixSizes.sums(sizes, List.of("acme.", "acme.test.", "b", "_")));
    }
}
