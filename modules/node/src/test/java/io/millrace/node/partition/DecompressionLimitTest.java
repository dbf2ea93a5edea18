package io.millrace.node.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.model.CpuTime;
import io.millrace.node.startup.NodeConfig;
import io.millrace.request.EffectiveConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class DecompressionLimitTest {

    private static final int TOPICS = 20_000;
    private static final int FIRST_BYTES = 100 << 20;

    private ClusterImage image = ClusterImage.EMPTY;

    @Test
    void followsTheSettingsOfTopicsWithoutReadingAllTopics() throws InterruptedException, ExecutionException {
        var records = new ArrayList<MetadataRecord>();
        for (int i = 0; i < TOPICS; i++) records.add(new MetadataRecord.TopicCreated(new Uuid(1, i), "topic-" + i));
        image = image.after(records, 1);
        var limit = new DecompressionLimit(
                1, new EffectiveConfig(1, NodeConfig.of(Map.of()).layers()), () -> image);

        CpuTime.assertAtMost(Duration.ofSeconds(2), () -> {
            for (int i = 0; i < 5_000; i++) {
                var setting = new MetadataRecord.ConfigSet(
                        ConfigResource.topic("topic-" + i),
                        TopicSettings.MAX_DECOMPRESSED_BYTES.name(),
                        Integer.toString(FIRST_BYTES + i));
                image = image.after(List.of(setting), image.index() + 1);
                assertEquals(FIRST_BYTES + i, limit.getAsInt());
            }
        });
    }
}
