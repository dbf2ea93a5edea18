package io.millrace.json;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Writes a JSON document into memory.
public final class JsonOutput {

    private static final JsonFactory FACTORY =
            JsonFactory.builder().rootValueSeparator("").build();

    private final ChunkedBytes bytes = new ChunkedBytes();
    private final JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), bytes);

    public JsonOutput startObject() {
        generator.writeStartObject();
        return this;
    }

    public JsonOutput startObject(String name) {
        generator.writeName(name);
        return startObject();
    }

    public JsonOutput endObject() {
        generator.writeEndObject();
        return this;
    }

    public JsonOutput startArray() {
        generator.writeStartArray();
        return this;
    }

    public JsonOutput startArray(String name) {
        generator.writeName(name);
        return startArray();
    }

    public JsonOutput endArray() {
        generator.writeEndArray();
        return this;
    }

    /// @param value null writes null
    public JsonOutput field(String name, @Nullable String value) {
        generator.writeStringProperty(name, value);
        return this;
    }

    public JsonOutput field(String name, long value) {
        generator.writeNumberProperty(name, value);
        return this;
    }

    public JsonOutput field(String name, boolean value) {
        generator.writeBooleanProperty(name, value);
        return this;
    }

    public JsonOutput field(String name, List<Integer> numbers) {
        startArray(name);
        for (int number : numbers) value(number);
        return endArray();
    }

    /// Writes null without a value.
    public JsonOutput optionalField(String name, Optional<? extends Number> value) {
        return value.isPresent() ? field(name, value.get().longValue()) : nullField(name);
    }

    public JsonOutput nullField(String name) {
        generator.writeNullProperty(name);
        return this;
    }

    public JsonOutput value(String text) {
        generator.writeString(text);
        return this;
    }

    public JsonOutput nullValue() {
        generator.writeNull();
        return this;
    }

    public JsonOutput value(long number) {
        generator.writeNumber(number);
        return this;
    }

    public JsonOutput base64Field(String name, byte[] value) {
        return field(name, JsonText.toBase64(value));
    }

    /// A value that is JSON already; it is written as it is.
    public JsonOutput jsonField(String name, String json) {
        generator.writeName(name);
        generator.writeRawValue(json);
        return this;
    }

    /// The name of a field whose value follows.
    public JsonOutput name(String name) {
        generator.writeName(name);
        return this;
    }

    /// Begins a new line, between the documents of JSON lines.
    public JsonOutput newLine() {
        generator.writeRaw('\n');
        return this;
    }

    /// Returns what was written since the last call as UTF-8, and forgets it. The document goes on.
    public byte[] takeBytes() {
        generator.flush();
        return bytes.take();
    }

    /// Ends the document, and returns it as UTF-8.
    public byte[] toBytes() {
        generator.close();
        return bytes.take();
    }
}
