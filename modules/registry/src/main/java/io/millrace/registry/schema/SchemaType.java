package io.millrace.registry.schema;

import org.jspecify.annotations.Nullable;

/// The kinds of schemas, with the names that clients use.
public enum SchemaType {
    AVRO,
    PROTOBUF,
    JSON;

    /// Null if there is no such type; a registry that is taken over may have types of its own.
    public static @Nullable SchemaType named(String name) {
        for (var type : values()) if (type.name().equals(name)) return type;
        return null;
    }
}
