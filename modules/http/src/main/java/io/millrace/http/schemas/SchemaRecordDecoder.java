package io.millrace.http.schemas;

import io.millrace.client.KafkaSession;
import io.millrace.http.rest.message.RecordDecoder;
import io.millrace.json.JsonValues;
import io.millrace.model.access.AccessRules;
import io.millrace.registry.SchemaRegistry;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.ParsedSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decodes keys and values with the schemas of the registry. Any thread may use it.
public final class SchemaRecordDecoder implements RecordDecoder {

    /// Data of other clients can begin like a schema id by chance, with a different one each time. Each is looked up.
    private static final int MAX_SCHEMAS = 50;

    private final SchemaStore store;
    private final @Nullable AccessRules rules;

    /// @param rules null without access control
    public SchemaRecordDecoder(SchemaStore store, @Nullable AccessRules rules) {
        this.store = store;
        this.rules = rules;
    }

    @Override
    public List<Optional<String>> decode(KafkaSession client, List<ByteBuffer> data) throws InterruptedException {
        var access = SchemaRights.of(rules, client);
        var schemas = new HashMap<Integer, Optional<ParsedSchema>>();
        var decoded = new ArrayList<Optional<String>>(data.size());
        for (var each : data) decoded.add(decode(each, schemas, access));
        return decoded;
    }

    private Optional<String> decode(
            ByteBuffer data, Map<Integer, Optional<ParsedSchema>> schemas, RegistryAccess access) {
        if (!SchemaRegistry.hasSchemaId(data)) return Optional.empty();
        int id = SchemaRegistry.schemaId(data);
        if (!schemas.containsKey(id) && schemas.size() >= MAX_SCHEMAS) return Optional.empty();
        return schemas.computeIfAbsent(id, _ -> find(id, access))
                .map(schema -> schema.decode(SchemaRegistry.payload(data)))
                .flatMap(result ->
                        result instanceof Decoded(var value) ? Optional.of(JsonValues.print(value)) : Optional.empty());
    }

    private Optional<ParsedSchema> find(int id, RegistryAccess access) {
        return store.findSchema(id, access) instanceof SchemaStore.Lookup.Found(var schema)
                ? Optional.ofNullable(schema)
                : Optional.empty();
    }
}
