package io.millrace.cli.schema;

import io.millrace.cli.command.CommandException;
import io.millrace.json.Json;
import io.millrace.registry.SchemaRegistry;
import io.millrace.registry.state.TopicRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The schemas that this command has got from the registry, to read or write records with.
final class LoadedSchemas {

    private final RegistryConnection connection;
    private final SchemaRegistry schemas = new SchemaRegistry("", "");
    private final Set<String> loaded = new HashSet<>();

    LoadedSchemas(RegistryConnection connection) {
        this.connection = connection;
    }

    SchemaRegistry schemas() {
        return schemas;
    }

    /// Loads a version, after those that it refers to. Each is loaded once.
    ///
    /// @param version a number, or `latest`
    void load(String subject, @Nullable Object version) throws CommandException {
        if (!loaded.add(subject + ":" + version)) return;
        var path = "/subjects/%s/versions/%s?deleted=true".formatted(RegistryConnection.encode(subject), version);
        if (!(connection.get(path) instanceof Map<?, ?> schema)) return;
        if (schema.get("references") instanceof List<?> references)
            for (var each : references)
                if (each instanceof Map<?, ?> reference)
                    load(String.valueOf(reference.get("subject")), reference.get("version"));
        var key = Json.object("keytype", "SCHEMA", "subject", subject, "version", schema.get("version"), "magic", 1);
        schemas.apply(new TopicRecord(Json.toJson(key), Json.toJson(schema)));
    }
}
