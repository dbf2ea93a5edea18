package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clients that find the schemas of their records in the registry.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no schema registry")
@Tag("full")
@Tag("http")
class SchemaClientsScenario {

    private static final int PREFIX_BYTES = 5;

    private static final String ORDER = "{\"type\":\"record\",\"name\":\"Order\",\"fields\":["
            + "{\"name\":\"id\",\"type\":\"long\"},{\"name\":\"customer\",\"type\":\"string\"}%s]}";

    @ParameterizedTest
    @CsvSource({
        "confluent,avro",
        "confluent,protobuf",
        "confluent,json",
        "kafkajs,avro",
        "kafkajs,protobuf",
        "kafkajs,json"
    })
    void recordsAreReadWithTheSchemaThatTheyWereWrittenWith(String library, String type, BrokerProcess broker)
            throws IOException {
        var topic = TestTopics.create(broker, library + "-" + type, 1);
        var registry = broker.httpUri("").toString();
        try (var client = ClientPrograms.schemaClient(List.of(library, type, broker.bootstrap(), registry, topic))) {
            client.awaitSuccess();
            int id = SchemaRequests.id(
                    SchemaRequests.get(broker.httpUri("/registry/subjects/%s-value/versions/latest".formatted(topic))));
            assertEquals(List.of("schema %d: 1 Zoë".formatted(id), "schema %d: 2 ".formatted(id)), client.lines());
        }
    }

    @Test
    void apicuriosSerdesWriteAndReadRecords(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "apicurio", 1);
        var arguments = List.of(broker.bootstrap(), broker.httpUri("").toString(), topic);
        try (var program =
                SourceProgram.of("schemas/ApicurioRoundTrip.java", "apicurio").start(arguments, Map.of())) {
            program.awaitSuccess();
            assertEquals(List.of("{\"id\": 7, \"customer\": \"Zoë\"}"), program.lines());
        }
    }

    /// An old record is read with a newer schema, whose field has a default value.
    @Test
    void aJavaProgramReadsAvroRecordsOfAnOlderVersion(BrokerProcess broker) throws IOException {
        var topic = TestTopics.create(broker, "java-avro", 1);
        var versions = broker.httpUri("/subjects/%s-value/versions".formatted(topic));
        int id = SchemaRequests.id(SchemaRequests.register(versions, ORDER.formatted("")));
        String newer = ORDER.formatted(",{\"name\":\"paid\",\"type\":\"boolean\",\"default\":true}");
        SchemaRequests.id(SchemaRequests.register(versions, newer));
        String incompatible = ORDER.formatted(",{\"name\":\"paid\",\"type\":\"string\"}");
        assertEquals(
                409, SchemaRequests.register(versions, incompatible).statusCode(), "a new field without a default");

        var schema = new Schema.Parser().parse(ORDER.formatted(""));
        var order = new GenericRecordBuilder(schema)
                .set("id", 7L)
                .set("customer", "Zoë")
                .build();
        var settings = Map.<String, Object>of("bootstrap.servers", broker.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            var _ = producer.send(new ProducerRecord<>(topic, encode(id, order)));
        }

        var value = ByteBuffer.wrap(TestTopics.readAll(broker, topic).getFirst().value());
        assertEquals(0, value.get());
        var response = SchemaRequests.get(broker.httpUri("/schemas/ids/%d/schema".formatted(value.getInt())));
        var writer = new Schema.Parser().parse(response.body());
        var reader = new GenericDatumReader<GenericRecord>(writer, new Schema.Parser().parse(newer));
        var decoder =
                DecoderFactory.get().binaryDecoder(value.array(), PREFIX_BYTES, value.capacity() - PREFIX_BYTES, null);
        assertEquals(
                "{\"id\": 7, \"customer\": \"Zoë\", \"paid\": true}",
                reader.read(null, decoder).toString());
    }

    @Test
    void theBrokerRefusesRecordsThatDoNotMatchTheirSchema(BrokerProcess broker) throws Exception {
        var topic = TestTopics.create(broker, "validated", 1, Map.of("schema.validation", "full"));
        var versions = broker.httpUri("/subjects/%s-value/versions".formatted(topic));
        int id = SchemaRequests.id(SchemaRequests.register(versions, ORDER.formatted("")));
        var order = new GenericRecordBuilder(new Schema.Parser().parse(ORDER.formatted("")))
                .set("id", 7L)
                .set("customer", "Zoë")
                .build();
        var right = encode(id, order);
        var cut = Arrays.copyOf(right, right.length - 1);
        var settings = Map.<String, Object>of("bootstrap.servers", broker.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(topic, right)).get();
            assertRefused("the value does not begin with a schema id", producer, topic, new byte[] {'{', '}'});
            assertRefused("there is no schema with the id 999999", producer, topic, encode(999_999, order));
            assertRefused("Order.customer: needs 4 bytes, and only 3 are left", producer, topic, cut);
            producer.send(new ProducerRecord<>(topic, right)).get();
        }
        assertEquals(2, TestTopics.readAll(broker, topic).size());
    }

    private static void assertRefused(
            String reason, KafkaProducer<byte[], byte[]> producer, String topic, byte[] value) {
        var result = producer.send(new ProducerRecord<>(topic, value));
        var failure = assertThrows(ExecutionException.class, result::get);
        var cause = assertInstanceOf(InvalidRecordException.class, failure.getCause());
        assertTrue(String.valueOf(cause.getMessage()).contains(reason), cause.getMessage());
    }

    /// Confluent's format: a zero, the id, and the record.
    private static byte[] encode(int id, GenericData.Record order) throws IOException {
        var bytes = new ByteArrayOutputStream();
        bytes.write(ByteBuffer.allocate(PREFIX_BYTES).put((byte) 0).putInt(id).array());
        var encoder = EncoderFactory.get().binaryEncoder(bytes, null);
        new GenericDatumWriter<GenericRecord>(order.getSchema()).write(order, encoder);
        encoder.flush();
        return bytes.toByteArray();
    }
}
