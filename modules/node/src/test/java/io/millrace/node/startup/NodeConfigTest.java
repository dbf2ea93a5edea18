package io.millrace.node.startup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigKey;
import io.millrace.config.ServerSettings;
import io.millrace.config.startup.StartupConfigReader;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.tiering.access.TieringConfig;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeConfigTest {

    private static final List<String> SAMPLES = List.of(
            Long.toString(Long.MIN_VALUE),
            "-1",
            "0",
            "0.5",
            "1",
            "1024",
            "1048576",
            Integer.toString(Integer.MAX_VALUE),
            Long.toString(Long.MAX_VALUE));

    @Test
    void theDecompressionLimitIsTheSetting() {
        assertEquals(64 << 20, NodeConfig.of(Map.of()).maxDecompressedBytes());
        assertEquals(
                1000,
                NodeConfig.of(Map.of("max.decompressed.message.bytes", "1000")).maxDecompressedBytes());
    }

    /// A running node shows these only after minutes, or when replicas fail.
    @Test
    void slowSettingsReachTheirCoordinators() {
        var config = NodeConfig.of(Map.of(
                "offsets.retention.minutes", "2",
                "offsets.retention.check.interval.ms", "10",
                "offsets.commit.timeout.ms", "11",
                "transactional.id.expiration.ms", "12",
                "share.coordinator.write.timeout.ms", "13",
                "share.coordinator.snapshot.update.records.per.snapshot", "14"));
        assertEquals(120_000, config.groupConfig().retention().offsetsMs());
        assertEquals(10, config.groupConfig().retention().checkEveryMs());
        assertEquals(11, config.groupConfig().commitTimeoutMs());
        assertEquals(12, config.transactionConfig().expireAfterMs());
        assertEquals(13, config.shareConfig().commitTimeoutMs());
        assertEquals(14, config.shareConfig().updatesPerSnapshot());
    }

    @Test
    void theNumberOfFileThreadsIsTheSetting() {
        assertEquals(11, NodeConfig.of(Map.of("num.io.threads", "11")).fileThreads());
    }

    @ParameterizedTest
    @CsvSource({"0, 200", "3000, 3000", "90000, 60000"})
    void theElectionTimeoutIsTheSettingWithinItsRange(String setting, long timeoutMs) {
        var config = NodeConfig.of(Map.of("controller.quorum.election.timeout.ms", setting));
        assertEquals(timeoutMs, ServerSettings.electionTimeout(config.values()).toMillis());
    }

    @Test
    void theLimitsOfTheObjectStoreAreTheSettings() {
        var config = NodeConfig.of(Map.of(
                "object.store.cache.bytes", "20000000",
                "remote.log.manager.copy.max.bytes.per.second", "11",
                "remote.log.manager.fetch.max.bytes.per.second", "12"));
        assertEquals(
                new TieringConfig.Limits(20_000_000, 11, 12),
                ObjectStoreSetup.config(config.values()).limits());
    }

    @Test
    void theSecretOfDelegationTokensHasTwoNames() {
        var key = ClusterKey.random(new SecureRandom());
        var secret = NodeConfig.of(Map.of("delegation.token.secret.key", "x"))
                .tokenSecrets(KeyRing.of(key))
                .secretOf(Uuid.ONE_UUID);
        assertTrue(NodeConfig.of(Map.of("delegation.token.master.key", "x"))
                .tokenSecrets(KeyRing.of(key))
                .find(secret)
                .isPresent());
        assertTrue(NodeConfig.of(Map.of())
                .tokenSecrets(KeyRing.of(key))
                .find(secret)
                .isEmpty());
    }

    @Test
    void aNegativeNumberMeansNoLimitAsInKafka() {
        var limits = NodeConfig.of(Map.of("connections.max.idle.ms", "-1", "queued.max.request.bytes", "-1"))
                .netLimits();
        assertTrue(limits.idleTimeout().compareTo(Duration.ofDays(365)) > 0, "idle connections stay open");
        assertEquals(Long.MAX_VALUE, limits.maxRequestBytesTotal());
    }

    /// A value is either refused when the configuration is read, with a sentence, or a node can run with it.
    @Test
    void aNodeCanRunWithEveryAcceptedValue() {
        var tried = new ArrayList<String>();
        for (var key : ServerSettings.ALL) {
            if (key.type() == ConfigKey.Type.STRING || key.type() == ConfigKey.Type.LIST) continue;
            for (var sample : SAMPLES) {
                var assignment = key.name() + "=" + sample;
                var read = new StartupConfigReader()
                        .addAssignments(List.of(assignment))
                        .read(new KafkaConfigProviders());
                if (!read.problems().isEmpty()) continue;
                tried.add(assignment);
                assertDoesNotThrow(() -> readAll(NodeConfig.of(read.texts())), assignment);
            }
        }
        assertTrue(tried.size() > 100, () -> "accepted: " + tried);
    }

    private static void readAll(NodeConfig config) {
        config.netLimits();
        config.requestLimits();
        config.groupConfig();
        config.transactionConfig();
        assertTrue(config.maxOpenLogFiles() > 0);
        assertTrue(config.retentionCheckInterval().toNanos() > 0);
        assertTrue(config.loopCount() > 0);
        assertTrue(config.netLimits().idleTimeout().toNanos() > 0);
    }
}
