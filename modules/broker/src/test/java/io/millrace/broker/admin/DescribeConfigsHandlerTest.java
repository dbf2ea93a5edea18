package io.millrace.broker.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.model.LoggerLevels;
import io.millrace.request.TestRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.junit.jupiter.api.Test;

class DescribeConfigsHandlerTest {

    private static List<DescribeConfigsResourceResult> ordersWith(Map<String, String> configs) {
        var records = new ArrayList<MetadataRecord>();
        configs.forEach((name, value) -> records.add(new ConfigSet(ConfigResource.topic("orders"), name, value)));
        var context =
                TestRequests.of(4, TestRequests.shard(TestRequests.cluster().after(records, 2)));
        var request = new DescribeConfigsRequestData()
                .setIncludeSynonyms(true)
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType((byte) ConfigResource.Kind.TOPIC.code())
                        .setResourceName("orders")));
        var handler = new DescribeConfigsHandler(TestRequests.configs(Map.of()), LoggerLevels.NONE, 7);
        var response = TestRequests.encoded(handler.handle(context, request), 4);
        return response.results().getFirst().configs();
    }

    /// What a tool copies to another cluster.
    private static Map<String, String> overrides(Map<String, String> configs) {
        var overrides = new TreeMap<String, String>();
        for (var entry : ordersWith(configs)) {
            boolean isDefault = DescribeConfigsResponse.ConfigSource.forId(entry.configSource())
                            .source()
                    == ConfigSource.DEFAULT_CONFIG;
            if (!isDefault) overrides.put(entry.name(), entry.value());
        }
        return overrides;
    }

    @Test
    void settingsOfATopicCanBeCopiedToKafka() {
        assertEquals(Map.of(), overrides(Map.of()));
        assertEquals(Map.of("flush.messages", "1"), overrides(Map.of("durability", "fsync")));
        assertEquals(
                Map.of("retention.ms", "1000"), overrides(Map.of("durability", "page-cache", "retention.ms", "1000")));
    }

    private static DescribeConfigsResourceResult durability(Map<String, String> configs) {
        return ordersWith(configs).stream()
                .filter(entry -> entry.name().equals("durability"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void flushingEachMessageIsFsync() {
        assertEquals(
                "fsync",
                durability(Map.of("durability", "page-cache", "flush.messages", "1"))
                        .value());
        assertEquals(Map.of("flush.messages", "9"), overrides(Map.of("durability", "fsync", "flush.messages", "9")));
    }

    @Test
    void settingsThatKafkaDoesNotHaveKeepTheirValueAndSource() {
        var durability = durability(Map.of("durability", "page-cache"));
        assertEquals("page-cache", durability.value());
        assertTrue(durability.readOnly());
        var source = DescribeConfigsResponse.ConfigSource.forId(
                durability.synonyms().getFirst().source());
        assertEquals(ConfigSource.DYNAMIC_TOPIC_CONFIG, source.source());
    }
}
