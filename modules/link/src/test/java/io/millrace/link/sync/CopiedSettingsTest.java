package io.millrace.link.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigSource;
import io.millrace.metadata.image.ClusterLevel;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.junit.jupiter.api.Test;

class CopiedSettingsTest {

    private static CopiedSettings copy(String name, String value, ConfigSource source) {
        var entry = new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(value)
                .setConfigSource(source.id());
        return CopiedSettings.of(new DescribeConfigsResult().setConfigs(List.of(entry)));
    }

    @Test
    void aDefaultIsCopiedOnlyIfRecordsDependOnIt() {
        assertEquals(
                Map.of("retention.ms", "-1"),
                copy("retention.ms", "-1", ConfigSource.DEFAULT).followed());
        assertEquals(Map.of(), copy("segment.ms", "60000", ConfigSource.DEFAULT).followed());
    }

    @Test
    void anUnreadableSettingStopsTheCopyOnlyIfRecordsDependOnIt() {
        assertTrue(
                copy("retention.ms", "long", ConfigSource.TOPIC).problem().startsWith("retention.ms cannot be copied"));
        assertEquals("", copy("segment.ms", "long", ConfigSource.TOPIC).problem());
    }

    @Test
    void aSettingIsDroppedUntilTheClusterHasItsLevel() {
        var settings = copy("partitioner", "crc32", ConfigSource.TOPIC);
        assertEquals(Map.of(), settings.at(ClusterLevel.UNDO).followed());
        assertEquals(
                Map.of("partitioner", "crc32"), settings.at(ClusterLevel.SPLITS).followed());
    }
}
