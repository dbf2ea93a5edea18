import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.apicurio.registry.resolver.ParsedSchemaImpl;
import io.apicurio.registry.resolver.SchemaLookupResult;
import io.apicurio.registry.resolver.SchemaParser;
import io.apicurio.registry.resolver.SchemaResolver;
import io.apicurio.registry.resolver.client.RegistryClientFacade;
import io.apicurio.registry.resolver.data.Record;
import io.apicurio.registry.resolver.strategy.ArtifactReference;
import io.apicurio.registry.resolver.strategy.ArtifactReferenceResolverStrategy;
import io.apicurio.registry.serde.avro.AvroKafkaDeserializer;
import io.apicurio.registry.serde.avro.AvroKafkaSerializer;
import io.apicurio.registry.serde.data.SerdeMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Writes a record with Apicurio's Avro serializer and reads it back: ApicurioRoundTrip.java BOOTSTRAP REGISTRY TOPIC
public final class ApicurioRoundTrip {

    private static final String SCHEMA = """
        {"type": "record", "name": "Order", "namespace": "acme", "fields": [
          {"name": "id", "type": "long"},
          {"name": "customer", "type": ["null", "string"]}]}
        """;

    /// Apicurio's serdes know only the REST API of Apicurio's own registry. This is their extension point for others:
    /// it uses Confluent's API, and the subject `TOPIC-value`.
    private static final class ConfluentResolver implements SchemaResolver<Schema, GenericRecord> {

        private static final ObjectMapper JSON = new ObjectMapper();

        private final HttpClient http = HttpClient.newHttpClient();
        private final String registry;

        ConfluentResolver(String registry) {
            this.registry = registry;
        }

        @Override
        public SchemaLookupResult<Schema> resolveSchema(Record<GenericRecord> data) {
            var schema = data.payload().getSchema();
            var subject = ((SerdeMetadata) data.metadata()).getTopic() + "-value";
            var body = JSON.createObjectNode().put("schema", schema.toString()).toString();
            var request = HttpRequest.newBuilder(URI.create(registry + "/subjects/" + subject + "/versions"))
                    .header("Content-Type", "application/vnd.schemaregistry.v1+json")
                    .POST(BodyPublishers.ofString(body));
            return result(send(request).get("id").longValue(), schema);
        }

        @Override
        public SchemaLookupResult<Schema> resolveSchemaByArtifactReference(ArtifactReference reference) {
            long id = reference.getContentId();
            var found = send(HttpRequest.newBuilder(URI.create(registry + "/schemas/ids/" + id)));
            return result(id, new Schema.Parser().parse(found.get("schema").textValue()));
        }

        private JsonNode send(HttpRequest.Builder request) {
            try {
                var response = http.send(request.build(), BodyHandlers.ofString());
                if (response.statusCode() != 200) throw new IllegalStateException(response.body());
                return JSON.readTree(response.body());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        private static SchemaLookupResult<Schema> result(long id, Schema schema) {
            var parsed = new ParsedSchemaImpl<Schema>()
                    .setParsedSchema(schema)
                    .setRawSchema(schema.toString().getBytes(StandardCharsets.UTF_8));
            return SchemaLookupResult.<Schema>builder()
                    .contentId(id)
                    .globalId(id)
                    .parsedSchema(parsed)
                    .build();
        }

        @Override
        public void setClientFacade(RegistryClientFacade client) {}

        @Override
        public void setArtifactResolverStrategy(ArtifactReferenceResolverStrategy<Schema, GenericRecord> strategy) {}

        @Override
        public SchemaParser<Schema, GenericRecord> getSchemaParser() {
            throw new UnsupportedOperationException("schemas are parsed by the resolver");
        }

        @Override
        public void reset() {}

        @Override
        public void close() {}
    }

    public static void main(String... args) throws Exception {
        String bootstrap = args[0];
        String registry = args[1];
        String topic = args[2];
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrap);
        var serdeSettings = Map.of("apicurio.registry.url", registry);
        var order = new GenericRecordBuilder(new Schema.Parser().parse(SCHEMA))
                .set("id", 7L)
                .set("customer", "Zoë")
                .build();
        try (var serializer = new AvroKafkaSerializer<GenericRecord>(new ConfluentResolver(registry));
                var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), serializer)) {
            serializer.configure(serdeSettings, false);
            producer.send(new ProducerRecord<>(topic, order)).get();
        }
        try (var deserializer = new AvroKafkaDeserializer<GenericRecord>(new ConfluentResolver(registry));
                var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), deserializer)) {
            deserializer.configure(serdeSettings, false);
            var partitions = List.of(new TopicPartition(topic, 0));
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var records = consumer.poll(Duration.ofSeconds(30));
            for (var each : records) System.out.write((each.value() + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
