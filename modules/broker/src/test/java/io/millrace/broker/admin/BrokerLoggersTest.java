package io.millrace.broker.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.broker.admin.BrokerLoggers.Refusal;
import io.millrace.model.LoggerLevels;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The messages are those of Kafka 4.4.
class BrokerLoggersTest {

    private final Map<String, LoggerLevels.Level> levels = new TreeMap<>(
            Map.of(LoggerLevels.ROOT, LoggerLevels.Level.WARN, "io.millrace.log.Log", LoggerLevels.Level.INFO));

    private final BrokerLoggers loggers = new BrokerLoggers(
            new LoggerLevels() {
                @Override
                public Map<String, Level> all() {
                    return levels;
                }

                @Override
                public void set(String logger, Level level) {
                    levels.put(logger, level);
                }

                @Override
                public void reset(String logger) {
                    levels.put(logger, Level.INFO);
                }
            },
            7);

    private static AlterConfigsResource changes(AlterableConfig... changes) {
        return new AlterConfigsResource()
                .setResourceType(BrokerLoggers.TYPE)
                .setResourceName("7")
                .setConfigs(new AlterableConfigCollection(List.of(changes).iterator()));
    }

    private static AlterableConfig change(String logger, @Nullable String value, int operation) {
        return new AlterableConfig().setName(logger).setValue(value).setConfigOperation((byte) operation);
    }

    @Test
    void levelsAreDescribedAndChanged() {
        var debug = changes(change("io.millrace.log.Log", "DEBUG", 0));
        assertEquals(Optional.empty(), loggers.alter(debug, true));
        assertEquals(LoggerLevels.Level.INFO, levels.get("io.millrace.log.Log"), "only validated");
        assertEquals(Optional.empty(), loggers.alter(debug, false));
        var described = loggers.describe(new DescribeConfigsResource().setResourceName("7"));
        assertEquals(
                List.of("io.millrace.log.Log=DEBUG", "root=WARN"),
                described.stream().map(one -> one.name() + "=" + one.value()).toList());
        assertEquals(Optional.empty(), loggers.alter(changes(change("io.millrace.log.Log", null, 1)), false));
        assertEquals(LoggerLevels.Level.INFO, levels.get("io.millrace.log.Log"));
    }

    @Test
    void theNameOfAClassThatHasMovedWithinItsModuleStillWorks() {
        levels.put("io.millrace.replica.fetch.ReplicaFetcher", LoggerLevels.Level.INFO);

        var former = changes(change("io.millrace.replica.ReplicaFetcher", "DEBUG", 0));
        assertEquals(Optional.empty(), loggers.alter(former, false));
        assertEquals(LoggerLevels.Level.DEBUG, levels.get("io.millrace.replica.fetch.ReplicaFetcher"));
        assertEquals(
                Optional.of(
                        new Refusal(Errors.INVALID_CONFIG, "Logger io.millrace.log.ReplicaFetcher does not exist!")),
                loggers.alter(changes(change("io.millrace.log.ReplicaFetcher", "DEBUG", 0)), false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            io.millrace.log.Log | debug | 0 | INVALID_CONFIG  | Cannot set the log level of io.millrace.log.Log to debug as it is not a supported log level. Valid log levels are DEBUG, ERROR, FATAL, INFO, TRACE, WARN
            io.millrace.log.Log |       | 0 | INVALID_REQUEST | Null value not supported for : io.millrace.log.Log
            no.such.logger      | INFO  | 0 | INVALID_CONFIG  | Logger no.such.logger does not exist!
            no.such.logger      |       | 1 | INVALID_CONFIG  | Logger no.such.logger does not exist!
            root                |       | 1 | INVALID_REQUEST | Removing the log level of the root logger is not allowed
            root                | INFO  | 2 | INVALID_REQUEST | APPEND operation is not allowed for the BROKER_LOGGER resource
            """)
    void oneInvalidChangeRefusesAll(String logger, String value, int operation, Errors code, String message) {
        var request = changes(change("io.millrace.log.Log", "TRACE", 0), change(logger, value, operation));
        assertEquals(Optional.of(new Refusal(code, message)), loggers.alter(request, false));
        assertEquals(LoggerLevels.Level.INFO, levels.get("io.millrace.log.Log"));
    }

    @Test
    void anotherBrokerIsRefused() {
        assertEquals(
                new Refusal(Errors.INVALID_REQUEST, "Unexpected broker id, expected 7 but received 8"),
                loggers.validateName("8"));
    }
}
