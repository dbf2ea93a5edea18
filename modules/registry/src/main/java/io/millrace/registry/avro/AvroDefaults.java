package io.millrace.registry.avro;

import com.fasterxml.jackson.databind.JsonNode;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/// Limits the default values that one schema or record stands for. The default of a record contains the defaults
/// of its fields, so a few shared types can stand for a trillion values. Belongs to one thread.
final class AvroDefaults {

    /// A value counts as one, and as the characters of its text.
    private static final long MAX_SIZE = 8_000_000;

    /// A default can contain itself.
    private static final int MAX_DEPTH = 500;

    private long size;

    /// Counts the default of a field, if it has any. False if all defaults together are then too large.
    boolean add(Schema.Field field) {
        return add(field.schema(), Accessor.defaultValue(field), 0);
    }

    private boolean add(Schema type, @Nullable JsonNode value, int depth) {
        size += value != null && value.isTextual() ? 1 + value.textValue().length() : 1;
        if (size > MAX_SIZE || depth > MAX_DEPTH) return false;
        if (value == null || !value.isContainerNode()) return true;
        switch (type.getType()) {
            case UNION -> {
                for (var branch : type.getTypes()) if (!add(branch, value, depth + 1)) return false;
            }
            case ARRAY, MAP -> {
                var itemType = type.getType() == Schema.Type.ARRAY ? type.getElementType() : type.getValueType();
                for (var item : value) if (!add(itemType, item, depth + 1)) return false;
            }
            case RECORD -> {
                if (!value.isObject()) return true;
                for (var field : type.getFields()) {
                    var member = value.has(field.name()) ? value.get(field.name()) : Accessor.defaultValue(field);
                    if (!add(field.schema(), member, depth + 1)) return false;
                }
            }
            default -> {}
        }
        return true;
    }
}
