package io.millrace.json;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/// Writes a JSON document into memory. Large values can stay where they are until [#drainTo] sends the document.
public final class JsonOutput {

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .rootValueSeparator("")
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
            .build();

    /// How bytes become a value.
    public enum Form {
        /// UTF-8, as a string.
        TEXT,
        /// UTF-8 that is a JSON value already.
        JSON,
        BASE64
    }

    @FunctionalInterface
    private interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private record Part(long heapBytes, Content content) {}

    /// The document up to the last deferred value. The rest is in `bytes`.
    private final List<Part> parts = new ArrayList<>();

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

    /// A value whose bytes are not copied, so they must not change until the document is taken.
    public JsonOutput deferredValue(ByteBuffer value, Form form) {
        var slice = new ArraySlice(value);
        return defer(
                value.remaining(),
                switch (form) {
                    case TEXT -> generated(json -> json.writeUTF8String(slice.array, slice.first, slice.length));
                    case JSON -> slice::writeTo;
                    case BASE64 -> generated(json -> json.writeBinary(slice.array, slice.first, slice.length));
                });
    }

    /// A string that is not copied.
    public JsonOutput deferredValue(String text) {
        return defer(TreeBudget.sizeBytes(text), generated(json -> json.writeString(text)));
    }

    private JsonOutput defer(long heapBytes, Content value) {
        generator.writeRawValue(""); // the colon or comma before the value
        endPart();
        parts.add(new Part(heapBytes, value));
        return this;
    }

    private void endPart() {
        generator.flush();
        byte[] written = bytes.take();
        parts.add(new Part(written.length, out -> out.write(written)));
    }

    private static Content generated(Consumer<JsonGenerator> value) {
        return out -> {
            try (var json = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
                value.accept(json);
            } catch (JacksonIOException e) {
                throw new IOException(e.getMessage(), e);
            }
        };
    }

    /// Whether [#toBytes] would have to copy deferred values.
    public boolean hasDeferredValues() {
        return !parts.isEmpty();
    }

    /// The heap that the document keeps, with its deferred values.
    public long heapBytes() {
        return parts.stream().mapToLong(Part::heapBytes).sum() + bytes.size();
    }

    /// Sends what was written since the last call as UTF-8, and forgets it. The document goes on.
    public void drainTo(OutputStream out) throws IOException {
        endPart();
        for (var part : parts) part.content().writeTo(out);
        parts.clear();
    }

    /// Ends the document, and sends the rest of it.
    public void endTo(OutputStream out) throws IOException {
        generator.close();
        drainTo(out);
    }

    /// Ends the document, and returns it as UTF-8.
    public byte[] toBytes() {
        generator.close();
        try {
            if (hasDeferredValues()) drainTo(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.take();
    }
}
