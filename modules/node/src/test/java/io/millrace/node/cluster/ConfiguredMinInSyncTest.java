package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ConfiguredMinInSyncTest {

    private static final ConfiguredMinInSync TWO = new ConfiguredMinInSync(2);

    @Test
    void onlyANewClusterTakesIt() {
        var withTopic = ClusterImage.EMPTY.after(List.of(new TopicCreated(Uuid.ONE_UUID, "orders")), 1);

        assertTrue(TWO.adoption(ClusterImage.EMPTY, true).isPresent());
        assertTrue(TWO.adoption(ClusterImage.EMPTY, false).isEmpty());
        assertTrue(TWO.adoption(withTopic, true).isEmpty());
        assertTrue(TWO.adoption(withDefault("3"), true).isEmpty());
    }

    @Test
    void aDifferenceNamesTheCommand() {
        assertTrue(TWO.explainDifference(withDefault("2")).isEmpty());
        for (var image : List.of(ClusterImage.EMPTY, withDefault("3"))) {
            var warning = TWO.explainDifference(image).orElseThrow();
            assertTrue(warning.endsWith("millrace config set min.insync.replicas=2 --broker default"), warning);
        }
    }

    private static ClusterImage withDefault(String value) {
        var set = new ConfigSet(ConfigResource.ALL_BROKERS, "min.insync.replicas", value);
        return ClusterImage.EMPTY.after(List.of(set), 1);
    }
}
