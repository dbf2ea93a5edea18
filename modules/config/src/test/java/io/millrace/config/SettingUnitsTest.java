package io.millrace.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.SettingRegistry.Scope;
import io.millrace.config.startup.KafkaConfigImport;
import io.millrace.config.startup.StartupConfigReader;
import io.millrace.model.Unit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingUnitsTest {

    @ParameterizedTest
    @CsvSource({
        "TOPIC, retention.ms, 7d, 604800000",
        "TOPIC, retention.ms, ' 1h30m ', 5400000",
        "TOPIC, retention.bytes, 1GB, 1073741824",
        "TOPIC, retention.bytes, 1.5 GiB, 1610612736",
        "TOPIC, segment.bytes, 1M, 1048576",
        "GROUP, consumer.session.timeout.ms, 1m, 60000",
        "CLIENT_METRICS, interval.ms, 30s, 30000",
        "SERVER, log.retention.hours, 2w, 336",
        "SERVER, offsets.retention.minutes, 1d, 1440",
        "SERVER, sasl.oauthbearer.clock.skew.seconds, 2m, 120",
        "SERVER, log.cleaner.io.max.bytes.per.second, 10MB/s, 10485760",
        "SERVER, log.cleaner.io.max.bytes.per.second, 1.5E6, 1.5E6",
        "SERVER, log.retention.hours, '', ''",
        "TOPIC, retention.ms, -1, -1",
        "TOPIC, retention.ms, 9223372036854775807, 9223372036854775807",
        "TOPIC, flush.messages, 1m, 1m",
        "TOPIC, unknown.ms, 7d, 7d"
    })
    void timesAndSizesBecomeNumbersAndOtherValuesStay(Scope scope, String name, String typed, String plain) {
        assertEquals(plain, SettingRegistry.plainText(scope, name, typed));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "log.retention.ms | 1GB | is a size, not a time",
                "log.retention.ms | 1M | is ambiguous",
                "log.retention.ms | 1.5h | has a fraction",
                "log.retention.ms | 9999999999w | is too large",
                "log.retention.ms | 99999999999999999999d | is too large",
                "log.retention.ms | -1d | -1 means no limit",
                "log.retention.ms | 7 days | or a time such as",
                "log.retention.hours | 90m | is not a whole number of hours",
                "log.retention.bytes | 7d | is a time, not a size",
                "log.retention.bytes | 1m | is ambiguous",
                "log.retention.bytes | 1.5 | is not a whole number of bytes",
                "log.retention.bytes | 9000PB | is too large",
                "log.retention.bytes | 99999999999999999999GB | is too large",
                "log.segment.bytes | 1KB | (1024 bytes) must be between",
                "transaction.max.timeout.ms | 30d | (2592000000 milliseconds) must be"
            })
    void aRefusalQuotesTheValueAndSaysWhy(String name, String typed, String reason) {
        var message = String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> SettingRegistry.plainText(Scope.SERVER, name, typed))
                        .getMessage());
        assertTrue(message.startsWith(name + ": '" + typed + "' ") && message.contains(reason), message);
    }

    @Test
    void theNameDeclaresTheUnitThatTheRangeNames() {
        for (var scope : Scope.values())
            for (var key : KafkaDefinitions.ours(scope))
                for (var unit : Unit.values())
                    if (key.range().endsWith(" " + unit))
                        assertTrue(key.unit().toString().contains(unit.toString()), key.name());
    }

    @Test
    void aNodeKeepsNumbersAndWarnsOfATinyRetention() {
        var config = new StartupConfigReader()
                .addFile("node.properties", "log.segment.bytes=16MiB")
                .addAssignments(List.of("log.roll.hours=1d", "log.retention.ms=7"))
                .read((_, _, key) -> key);
        assertEquals(List.of(), config.problems());
        assertEquals("16777216", config.values().text("log.segment.bytes"));
        assertEquals("24", config.values().text("log.roll.hours"));
        assertTrue(config.warnings().getFirst().contains("write log.retention.ms=7d"), config.warnings()::toString);
    }

    @Test
    void anImportTakesUnits() {
        assertEquals(
                "log.retention.ms=7d\n",
                KafkaConfigImport.read("server.properties", "log.retention.ms=7d")
                        .properties());
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 7, 7d",
        "retention.ms, 168, 168h",
        "retention.ms, 10080, 7d",
        "retention.ms, 3600, 1h",
        "retention.ms, 604800, 7d",
        "retention.ms, 2592000, 30d",
        "retention.ms, 0, -1",
        "retention.bytes, 10, 10GiB",
        "retention.ms, +07, 7d",
        "retention.bytes, 0, -1",
        "retention.bytes, 500, 500MiB",
        "delivery.ttl.ms, 86400, 1d",
        "delete.retention.ms, 1, 1d",
        "min.compaction.lag.ms, 24, 24h"
    })
    void aNumberThatWouldDeleteRecordsNeedsItsUnit(String name, String typed, String meant) {
        assertRefused(Scope.TOPIC, name, typed, meant);
        for (var inherited : TopicDefaults.of(name))
            if (inherited.factor() == 1)
                assertRefused(Scope.SERVER, inherited.key().name(), typed, meant);
        var plain = Long.toString(Long.parseLong(typed));
        assertEquals(plain, SettingRegistry.plainText(Scope.TOPIC, name, ImplausibleValues.toTyped(name, plain)));
    }

    private static void assertRefused(Scope scope, String name, String typed, String meant) {
        var refusal = assertThrows(IllegalArgumentException.class, () -> SettingRegistry.plainText(scope, name, typed));
        assertTrue(
                String.valueOf(refusal.getMessage()).contains("write " + name + "=" + meant + ";"), refusal::toString);
    }

    @ParameterizedTest
    @CsvSource({"retention.ms, 3m, 90d", "local.retention.ms, 24, 24h", "max.message.bytes, 16, 16MiB"})
    void aWarningSuggestsWhatWasMeant(String name, String typed, String meant) {
        assertDoesNotThrow(() -> SettingRegistry.plainText(Scope.TOPIC, name, typed));
        var warnings = ImplausibleValues.ofTopic("orders", Map.of(name, typed));
        assertEquals(1, warnings.size());
        assertTrue(warnings.getFirst().contains(name + "=" + meant), warnings::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, -1",
        "retention.ms, 5000",
        "retention.ms, 7ms",
        "delivery.ttl.ms, 1500",
        "delete.retention.ms, 0",
        "retention.ms, 60000",
        "retention.ms, 90000",
        "retention.ms, 604800000",
        "retention.ms, 30s",
        "retention.ms, 15m",
        "retention.bytes, 1048576",
        "local.retention.ms, -2",
        "delivery.ttl.ms, 0",
        "min.insync.replicas, 2"
    })
    void usualAndExplicitValuesGetNoWarning(String name, String typed) {
        assertDoesNotThrow(() -> SettingRegistry.plainText(Scope.TOPIC, name, typed));
        assertEquals(typed, ImplausibleValues.toTyped(name, typed));
        assertEquals(List.of(), ImplausibleValues.ofTopic("orders", Map.of(name, typed)));
    }
}
