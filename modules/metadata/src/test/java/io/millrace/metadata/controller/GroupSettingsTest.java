package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.config.GroupSettingRanges;
import io.millrace.metadata.controller.ConfigSchema.ConfigError;
import io.millrace.metadata.image.ConfigResource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Settings of groups are limited by the server, with the messages of Kafka 4.4.
class GroupSettingsTest {

    private static final ConfigResource GROUP = ConfigResource.group("billing");

    private static Optional<ConfigError> validate(Map<String, String> server, String setting, String value) {
        return new KafkaConfigSchema(ConfigValues.of(server)).validate(GROUP, Map.of(setting, value));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            consumer.session.timeout.ms      | 1000  | must be in the range 45000 to 60000 inclusive.
            consumer.heartbeat.interval.ms   | 15001 | must be in the range 5000 to 15000 inclusive.
            consumer.assignment.interval.ms  | 99999 | must be in the range 0 to 15000 inclusive.
            share.session.timeout.ms         | 1000  | must be in the range 45000 to 60000 inclusive.
            share.heartbeat.interval.ms      | 1     | must be in the range 5000 to 15000 inclusive.
            share.assignment.interval.ms     | 99999 | must be in the range 0 to 15000 inclusive.
            share.record.lock.duration.ms    | 1000  | must be in the range 15000 to 60000 inclusive.
            share.delivery.count.limit       | 11    | must be in the range 2 to 10 inclusive.
            share.partition.max.record.locks | 4001  | must be in the range 100 to 4000 inclusive.
            streams.session.timeout.ms       | 60001 | must be in the range 45000 to 60000 inclusive.
            streams.heartbeat.interval.ms    | 1     | must be in the range 5000 to 15000 inclusive.
            streams.assignment.interval.ms   | 99999 | must be in the range 0 to 15000 inclusive.
            streams.num.standby.replicas     | 99    | must be less than or equal to 2
            streams.num.warmup.replicas      | 99    | must be less than or equal to 20
            streams.task.offset.interval.ms  | 1     | must be greater than or equal to 15000
            streams.assignor.name            | x     | 'x' is not a registered task assignor. Registered assignors are: [sticky].
            """)
    void aValueOutsideTheRangeOfTheServerIsRefusedWithTheRange(String setting, String value, String message) {
        assertEquals(
                Optional.of(new ConfigError(Errors.INVALID_CONFIG, setting + " " + message)),
                validate(Map.of(), setting, value));
    }

    /// Otherwise members would be removed between two heartbeats.
    @Test
    void theSessionTimeoutIsLongerThanTheHeartbeatInterval() {
        var server =
                Map.of("group.consumer.min.session.timeout.ms", "500", "group.share.min.session.timeout.ms", "500");
        for (var kind : List.of("consumer", "share")) {
            var session = kind + ".session.timeout.ms";
            assertEquals(
                    Optional.of(new ConfigError(
                            Errors.INVALID_CONFIG,
                            session + " must be greater than " + kind + ".heartbeat.interval.ms")),
                    validate(server, session, "5000"));
            assertEquals(Optional.empty(), validate(server, session, "5001"));
        }
    }

    @Test
    void theRangeIsThatOfTheServer() {
        var server =
                Map.of("group.consumer.min.session.timeout.ms", "500", "group.share.max.delivery.count.limit", "12");
        assertEquals(Optional.empty(), validate(server, "consumer.session.timeout.ms", "6000"));
        assertEquals(Optional.empty(), validate(server, "share.delivery.count.limit", "11"));
    }

    @Test
    void aQueueExceedsOnlyTheDefaultLimits() {
        var queue = Map.of(
                "share.retry.backoff.ms",
                "1000",
                "share.delivery.count.limit",
                "51",
                "share.record.lock.duration.ms",
                "7200000");
        assertEquals(Optional.empty(), GroupSettingRanges.validate(queue, queue.keySet(), ConfigValues.of(Map.of())));
        var limited = ConfigValues.of(Map.of("group.share.max.delivery.count.limit", "10"));
        assertTrue(GroupSettingRanges.validate(queue, queue.keySet(), limited).isPresent());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            share.order            | groups
            share.retry.backoff.ms | groups
            share.priority         | groups
            num.network.threads    | brokers
            """)
    void aSettingOfAnotherKindOfResourceIsRefusedWithThatKind(String setting, String kind) {
        var message = "Unknown topic config name: %s; it is a setting of %s".formatted(setting, kind);
        assertEquals(
                Optional.of(new ConfigError(Errors.INVALID_CONFIG, message)),
                new KafkaConfigSchema().validate(ConfigResource.topic("orders"), Map.of(setting, "1")));
    }
}
