package io.millrace.http.rest;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Writes a JSON document into memory.
final class JsonOutput {

    private static final JsonFactory FACTORY =
            JsonFactory.builder().rootValueSeparator("").build();

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    private final JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes);

    JsonOutput startObject() {
        generator.writeStartObject();
        return this;
    }

    JsonOutput startObject(String name) {
        generator.writeName(name);
        return startObject();
    }

    JsonOutput endObject() {
        generator.writeEndObject();
        return this;
    }

    JsonOutput startArray() {
        generator.writeStartArray();
        return this;
    }

    JsonOutput startArray(String name) {
        generator.writeName(name);
        return startArray();
    }

    JsonOutput endArray() {
        generator.writeEndArray();
        return this;
    }

    /// @param value null writes null
    JsonOutput field(String name, @Nullable String value) {
        generator.writeStringProperty(name, value);
        return this;
    }

    JsonOutput field(String name, long value) {
        generator.writeNumberProperty(name, value);
        return this;
    }

    JsonOutput field(String name, boolean value) {
        generator.writeBooleanProperty(name, value);
        return this;
    }

    JsonOutput field(String name, List<Integer> numbers) {
        startArray(name);
        for (int number : numbers) value(number);
        return endArray();
    }

    /// Writes null without a value.
    JsonOutput optionalField(String name, Optional<? extends Number> value) {
        return value.isPresent() ? field(name, value.get().longValue()) : nullField(name);
    }

    JsonOutput nullField(String name) {
        generator.writeNullProperty(name);
        return this;
    }

    JsonOutput value(String text) {
        generator.writeString(text);
        return this;
    }

    JsonOutput nullValue() {
        generator.writeNull();
        return this;
    }

    JsonOutput value(long number) {
        generator.writeNumber(number);
        return this;
    }

    JsonOutput base64Field(String name, byte[] value) {
        return field(name, JsonText.toBase64(value));
    }

    /// A value that is JSON already; it is written as it is.
    JsonOutput jsonField(String name, String json) {
        generator.writeName(name);
        generator.writeRawValue(json);
        return this;
    }

    /// The name of a field whose value follows.
    JsonOutput name(String name) {
        generator.writeName(name);
        return this;
    }

    /// Begins a new line, between the documents of JSON lines.
    JsonOutput newLine() {
        generator.writeRaw('\n');
        return this;
    }

    byte[] toBytes() {
        generator.close();
        return bytes.toByteArray();
    }
}
