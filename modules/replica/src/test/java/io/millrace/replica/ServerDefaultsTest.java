package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.millrace.config.ConfigValues;
import io.millrace.config.DerivedDefaults.HostResources;
import io.millrace.config.LayeredServerConfig;
import io.millrace.log.LogCleaner;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.maintenance.CleanerConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Settings of the server reach the partitions.
class ServerDefaultsTest {

    private static final HostResources HOST = new HostResources(1, 1 << 30, 1_000, true, 1);
    private static final LayeredServerConfig DEFAULTS = LayeredServerConfig.of(Map.of(), HOST);

    @ParameterizedTest
    @CsvSource({
        "log.flush.interval.messages, 7, flush.messages, 7",
        "log.flush.interval.ms, 7, flush.ms, 7",
        "log.flush.scheduler.interval.ms, 7, flush.ms, 7",
        "log.index.size.max.bytes, 7000, segment.index.bytes, 7000",
        "log.record.validation, header, record.validation, header",
        "log.remote.copy.lag.bytes, 7, remote.copy.lag.bytes, 7",
        "log.retention.minutes, 2, retention.ms, 120000",
        "log.roll.jitter.hours, 1, segment.jitter.ms, 3600000",
        "log.roll.jitter.ms, 7, segment.jitter.ms, 7",
        "log.segment.bytes, 7000000, segment.bytes, 7000000"
    })
    void aDefaultHasTheEffectOfItsTopicSetting(String name, String value, String topicName, String topicValue) {
        var expected = TopicConfig.from(DEFAULTS.topicDefaults().overriddenBy(Map.of(topicName, topicValue)));
        assertNotEquals(expected, ofTopic(DEFAULTS));
        assertEquals(expected, ofTopic(LayeredServerConfig.of(Map.of(name, value), HOST)));
        assertEquals(expected, ofTopic(DEFAULTS.withDynamicConfigs(Map.of(), Map.of(name, value), 1)));
    }

    @Test
    void theCleanerGetsItsLimits() {
        var values = ConfigValues.of(Map.of(
                "log.cleaner.dedupe.buffer.size", "2000000",
                "log.cleaner.io.buffer.load.factor", "0.5",
                "log.cleaner.io.max.bytes.per.second", "3000"));
        assertEquals(
                new LogCleaner.Limits(2_000_000, 0.5, 3_000),
                CleanerConfig.from(values).limits());
    }

    private static TopicConfig ofTopic(LayeredServerConfig server) {
        return TopicConfig.from(server.topicDefaults());
    }
}
