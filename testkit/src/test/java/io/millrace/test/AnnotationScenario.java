package io.millrace.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
@WithMillrace(
        settings = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        topics = @WithMillrace.Topic(name = "orders", partitions = 2, config = "retention.ms=7654321"),
        schemas = @WithMillrace.Schema(subject = "shop/order", resource = "order.avsc"),
        users = @WithMillrace.User(name = "billing", password = "a \"quoted\" secret"))
class AnnotationScenario {

    private final MillraceCluster cluster;

    AnnotationScenario(MillraceCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void topicsAndSchemasExist() {
        var rest = new RestClient(cluster.schemaRegistryUrl());
        var topic = rest.get("/api/v1/topics/orders");
        assertTrue(topic.contains("\"num_partitions\":2") && topic.contains("7654321"), topic);
        assertTrue(rest.get("/subjects/shop%2Forder/versions/1").contains("grüße"));
    }

    @Test
    void theNodeLoadsItsNativeCodecs() throws Exception {
        var codecs = List.of("zstd", "snappy", "lz4");
        for (var codec : codecs) {
            var properties = cluster.clientProperties();
            properties.put("compression.type", codec);
            Clients.write(properties, "orders", codec);
        }
        assertEquals(codecs, Clients.read(cluster.clientProperties(), "orders", 3));
    }

    @Test
    void aUserLogsInAndNeedsRights() {
        var properties = cluster.clientProperties("billing");
        properties.put("enable.idempotence", false);
        var refusal = assertThrows(ExecutionException.class, () -> Clients.write(properties, "orders", "x"));
        assertInstanceOf(TopicAuthorizationException.class, refusal.getCause());
    }

    @Test
    void aRefusalHasTheReasonOfTheNode() {
        var refusal = assertThrows(MillraceException.class, () -> cluster.createTopic("orders", 1));
        assertTrue(String.valueOf(refusal.getMessage()).contains("exists"), refusal.getMessage());
    }

    @Test
    void aMissingPartitionHasNoLeader() {
        var refusal = assertThrows(IllegalArgumentException.class, () -> cluster.leader("orders", 2));
        assertEquals("the topic orders has no partition 2", refusal.getMessage());
    }

    @Nested
    class InANestedClass {
        @Test
        void theClusterIsTheSame(MillraceCluster nested) {
            assertSame(cluster, nested);
        }
    }
}
