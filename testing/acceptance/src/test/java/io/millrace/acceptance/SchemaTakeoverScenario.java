package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Starts the schema registry on a topic that Confluent's registry has written, in several versions over the years.
@MillraceOnly("Kafka has no schema registry")
@Tag("full")
@Tag("http")
class SchemaTakeoverScenario {

    /// Key and value of each record. The oldest versions wrote the members in another order, and other magic numbers.
    private static final String TOPIC = """
        {"magic":0,"keytype":"NOOP"} null
        {"subject":null,"magic":0,"keytype":"CONFIG"} {"compatibilityLevel":"NONE"}
        {"subject":"legacy-value","version":1,"magic":0,"keytype":"SCHEMA"} {"subject":"legacy-value","version":1,"id":20,"schema":"\\"bytes\\""}
        {"subject":"payments-value","version":1,"magic":0,"keytype":"SCHEMA"} {"subject":"payments-value","version":1,"id":21,"schema":"\\"string\\""}
        {"keytype":"NOOP","magic":0} null
        {"keytype":"CONFIG","subject":null,"magic":0} {"compatibilityLevel":"FULL"}
        {"keytype":"SCHEMA","subject":"orders-value","version":1,"magic":1} {"subject":"orders-value","version":1,"id":22,"schema":"{\\"type\\":\\"record\\",\\"name\\":\\"Order\\",\\"fields\\":[{\\"name\\":\\"id\\",\\"type\\":\\"long\\"}]}","deleted":false}
        {"keytype":"SCHEMA","subject":"orders-value","version":2,"magic":1} {"subject":"orders-value","version":2,"id":23,"schema":"{\\"type\\":\\"record\\",\\"name\\":\\"Order\\",\\"fields\\":[{\\"name\\":\\"id\\",\\"type\\":\\"long\\"},{\\"name\\":\\"paid\\",\\"type\\":\\"boolean\\",\\"default\\":false}]}","deleted":false}
        {"keytype":"SCHEMA","subject":"orders-copy","version":1,"magic":1} {"subject":"orders-copy","version":1,"id":22,"schema":"{\\"type\\":\\"record\\",\\"name\\":\\"Order\\",\\"fields\\":[{\\"name\\":\\"id\\",\\"type\\":\\"long\\"}]}","deleted":false}
        {"keytype":"SCHEMA","subject":"retired-value","version":1,"magic":1} {"subject":"retired-value","version":1,"id":24,"schema":"\\"int\\"","deleted":false}
        {"keytype":"DELETE_SUBJECT","subject":"retired-value","magic":0} {"subject":"retired-value","version":1}
        {"keytype":"SCHEMA","subject":"gone-value","version":1,"magic":1} {"subject":"gone-value","version":1,"id":25,"schema":"\\"long\\"","deleted":true}
        {"keytype":"SCHEMA","subject":"gone-value","version":1,"magic":1} null
        {"keytype":"MODE","subject":"payments-value","magic":0} {"subject":"payments-value","mode":"READONLY"}
        {"keytype":"CONFIG","subject":"orders-value","magic":0} {"subject":"orders-value","compatibilityLevel":"BACKWARD_TRANSITIVE"}
        {"keytype":"SCHEMA","subject":"address","version":1,"magic":1} {"subject":"address","version":1,"id":30,"schemaType":"PROTOBUF","schema":"syntax = \\"proto3\\";\\npackage shop;\\n\\nmessage Address {\\n  string city = 1;\\n}\\n","deleted":false}
        {"keytype":"SCHEMA","subject":"shipments-value","version":1,"magic":1} {"subject":"shipments-value","version":1,"id":31,"md5":"5dBSQHSlKjQKS3GnSJvAdw==","schemaType":"PROTOBUF","references":[{"name":"address.proto","subject":"address","version":1}],"schema":"syntax = \\"proto3\\";\\npackage shop;\\n\\nimport \\"address.proto\\";\\n\\nmessage Shipment {\\n  .shop.Address to = 1;\\n}\\n","deleted":false}
        {"keytype":"SCHEMA","subject":"events-value","version":1,"magic":1} {"subject":"events-value","version":1,"id":32,"schemaType":"JSON","metadata":{"properties":{"owner":"team-a"}},"ruleSet":{"domainRules":[{"name":"hasId","kind":"CONDITION","mode":"WRITE","type":"CEL","expr":"message.id > 0","disabled":false}]},"schemaTags":[{"tags":["PII"]}],"schema":"{\\"type\\":\\"object\\",\\"properties\\":{\\"id\\":{\\"type\\":\\"integer\\"}}}","deleted":false}
        {"keytype":"SCHEMA","subject":"imported-value","version":1,"magic":1} {"subject":"imported-value","version":1,"id":40,"schema":"\\"float\\"","deleted":true}
        {"keytype":"CLEAR_SUBJECT","subject":"imported-value","magic":0} {"subject":"imported-value"}
        {"keytype":"CONTEXT","tenant":"default","context":".staging","magic":0} {"tenant":"default","context":".staging"}
        {"keytype":"SCHEMA","subject":":.staging:orders-value","version":1,"magic":1} {"subject":":.staging:orders-value","version":1,"id":1,"schema":"\\"double\\"","deleted":false}
        {"keytype":"ASSOC","tenant":"default","magic":0} {"subject":"orders-value"}
        """;

    /// A GET request on each line, and a part of its response.
    private static final String EXPECTED = """
        /subjects [":.staging:orders-value","address","events-value","legacy-value","orders-copy","orders-value","payments-value","shipments-value"]
        /subjects?deletedOnly=true ["retired-value"]
        /contexts [".",".staging"]
        /config {"compatibilityLevel":"FULL"}
        /config/orders-value {"compatibilityLevel":"BACKWARD_TRANSITIVE"}
        /mode/payments-value {"mode":"READONLY"}
        /subjects/orders-value/versions [1,2]
        /subjects/orders-value/versions/latest {"subject":"orders-value","version":2,"id":23}
        /subjects/orders-value/versions/1 {"version":1,"id":22}
        /subjects/retired-value/versions {"error_code":40401}
        /subjects/retired-value/versions?deleted=true [1]
        /schemas/ids/20/schema "bytes"
        /schemas/ids/21 {"schema":"\\"string\\""}
        /schemas/ids/22/subjects ["orders-copy","orders-value"]
        /schemas/ids/24/schema "int"
        /schemas/ids/25 {"error_code":40403}
        /schemas/ids/40 {"error_code":40403}
        /schemas/ids/1?subject=:.staging:orders-value {"schema":"\\"double\\""}
        /contexts/.staging/subjects/orders-value/versions/latest {"id":1}
        /subjects/shipments-value/versions/1 {"id":31,"schemaType":"PROTOBUF","references":[{"name":"address.proto","subject":"address","version":1}]}
        /subjects/address/versions/1/referencedby [31]
        /subjects/events-value/versions/1 {"id":32,"schemaType":"JSON","metadata":{"properties":{"owner":"team-a"}}}
        """;

    private static final ObjectMapper JSON = new ObjectMapper();

    /// What a client sends that knows its schema, and not its id.
    private static final String ORDER = """
        {"schema": "{\\"type\\": \\"record\\", \\"name\\": \\"Order\\", \\"fields\\": [{\\"name\\": \\"id\\", \\"type\\": \\"long\\"}]}"}\
        """;

    private static final String SHIPMENT = """
        {"schemaType": "PROTOBUF", "references": [{"name": "address.proto", "subject": "address", "version": 1}],
         "schema": "syntax = \\"proto3\\"; package shop; import \\"address.proto\\"; message Shipment { Address to = 1; }"}\
        """;

    /// Without what the rule does not use.
    private static final String EVENT = """
        {"schemaType": "JSON", "schema": "{\\"type\\":\\"object\\",\\"properties\\":{\\"id\\":{\\"type\\":\\"integer\\"}}}",
         "metadata": {"properties": {"owner": "team-a"}, "tags": null}, "ruleSet": {"migrationRules": [], "domainRules":
         [{"name": "hasId", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "message.id > 0"}]}}\
        """;

    private static void assertContains(String expected, String actual, String what) throws IOException {
        var wanted = JSON.readTree(expected);
        var found = JSON.readTree(actual);
        if (!wanted.isObject()) assertEquals(wanted, found, what);
        else
            for (var each : wanted.properties()) assertEquals(each.getValue(), found.get(each.getKey()), what + actual);
    }

    private static void assertState(BrokerProcess broker) throws IOException {
        for (var line : EXPECTED.lines().toList()) {
            int blank = line.indexOf(' ');
            var path = line.substring(0, blank);
            assertContains(
                    line.substring(blank + 1),
                    SchemaRequests.get(broker.httpUri(path)).body(),
                    path + ": ");
        }
    }

    private static void writeTopic(BrokerProcess broker) {
        HttpApi.of(broker).expect(201, "POST", "topics", """
            {"name": "_schemas", "num_partitions": 1, "config": {"cleanup.policy": "compact"}}\
            """);
        var settings = Map.<String, Object>of("bootstrap.servers", broker.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (var line : TOPIC.lines().toList()) {
                int end = line.indexOf("} ") + 1;
                var value = line.substring(end + 1);
                var _ = producer.send(
                        new ProducerRecord<>("_schemas", line.substring(0, end), value.equals("null") ? null : value));
            }
        }
    }

    @Test
    void clientsGetWhatTheyGotFromConfluentsRegistry() throws IOException {
        try (var broker = BrokerProcess.start(Map.of())) {
            writeTopic(broker);
            assertState(broker);

            assertEquals(22, post(broker, "/subjects/orders-value", ORDER));
            assertEquals(31, post(broker, "/subjects/shipments-value", SHIPMENT));
            assertEquals(32, post(broker, "/subjects/events-value", EVENT));
            assertEquals(32, post(broker, "/subjects/events-value/versions", EVENT));
            assertState(broker);

            // ids go on after the highest one, and known schemas keep theirs
            assertEquals(22, post(broker, "/subjects/new-value/versions", ORDER));
            assertEquals(41, post(broker, "/subjects/other-value/versions", "{\"schema\": \"\\\"boolean\\\"\"}"));
            var refused = SchemaRequests.post(
                    broker.httpUri("/subjects/payments-value/versions"), "{\"schema\": \"\\\"int\\\"\"}");
            assertContains("{\"error_code\":42205}", refused.body(), "a read-only subject");
        }
    }

    /// Compaction would bring back what another key still says.
    @Test
    void whatIsDeletedForGoodStaysDeleted() throws IOException {
        try (var broker = BrokerProcess.start(Map.of())) {
            writeTopic(broker);
            var subject = broker.httpUri("/subjects/legacy-value");
            assertEquals("[1]", SchemaRequests.delete(subject).body());
            assertEquals(
                    "[1]",
                    SchemaRequests.delete(broker.httpUri("/subjects/legacy-value?permanent=true"))
                            .body());
            var latest = new HashMap<String, @Nullable String>();
            for (var each : TestTopics.readAll(broker, "_schemas"))
                latest.put(
                        new String(each.key(), UTF_8), each.value() == null ? null : new String(each.value(), UTF_8));
            latest.forEach((key, value) -> {
                if (key.contains("legacy-value") && key.contains("\"SCHEMA\"")) assertEquals(null, value, key);
            });
        }
    }

    private static int post(BrokerProcess broker, String path, String body) throws IOException {
        return SchemaRequests.id(SchemaRequests.post(broker.httpUri(path), body));
    }
}
