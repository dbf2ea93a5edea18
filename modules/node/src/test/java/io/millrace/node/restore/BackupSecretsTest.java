package io.millrace.node.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.rpc.ClusterKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class BackupSecretsTest {

    private static final ClusterKey KEY = ClusterKey.parse("1".repeat(64));
    private static final ConfigResource ALL = ConfigResource.ALL_BROKERS;

    private final ClusterImage image = imageAt(ClusterLevel.NEWEST);
    private final ClusterImage backup = BackupSecrets.seal(image, KEY, Uuid::randomUuid);

    @Test
    void onlyTheTokenBringsSecretsBack() {
        assertFalse(new String(MetadataRecordCodec.encode(backup.records()), ISO_8859_1).contains("hush"));

        var opened = BackupSecrets.open(backup, Optional.of(KEY));
        assertEquals(image.config(ALL), opened.image().config(ALL));
        assertEquals("", opened.report());
    }

    @Test
    void aRestoreWithoutTheTokenNamesItAndWhatIsLeftOut() {
        for (var key : List.of(Optional.<ClusterKey>empty(), Optional.of(ClusterKey.parse("2".repeat(64))))) {
            var opened = BackupSecrets.open(backup, key);
            assertEquals(Map.of("log.retention.ms", "86400000"), opened.image().config(ALL));
            assertTrue(opened.report().contains(KEY.id().toString()), opened.report());
            assertTrue(opened.report().contains("ssl.keystore.password"), opened.report());
        }
    }

    /// A node of the older release would take the encrypted text for the secret.
    @Test
    void aBackupOfAnOlderLevelStaysAsItIs() {
        var older = imageAt(ClusterLevel.PAUSED_FETCHES);
        assertSame(older, BackupSecrets.seal(older, KEY, Uuid::randomUuid));
        assertSame(older, BackupSecrets.open(older, Optional.empty()).image());
    }

    private static ClusterImage imageAt(ClusterLevel level) {
        return ClusterImage.EMPTY.after(
                List.of(
                        new FeatureLevelSet(ClusterLevel.FEATURE, level.number()),
                        new ConfigSet(ALL, "log.retention.ms", "86400000"),
                        new ConfigSet(ALL, "ssl.keystore.password", "hush-1"),
                        new ConfigSet(ALL, "listener.name.inner.plain.sasl.jaas.config", "M required a=\"hush-2\";"),
                        new ConfigSet(ConfigResource.broker(2), "listener.name.inner.ssl.key.password", "hush-3")),
                1);
    }
}
