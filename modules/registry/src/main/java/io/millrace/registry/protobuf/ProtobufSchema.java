package io.millrace.registry.protobuf;

import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.EncodedRecord;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.PayloadReader;
import io.millrace.registry.schema.SchemaSource;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// A `.proto` file.
public final class ProtobufSchema implements ParsedSchema {

    /// How deep a message can be in others. A file cannot have more.
    private static final int MAX_POSITIONS = 100;

    /// Stands for the positions that [#readMessageName] reads.
    private static final byte FIRST_MESSAGE = 0;

    private final ProtoFileElement file;
    private final ProtoTypes types;
    private final List<ProtoFileElement> imported;
    private final String canonicalText;

    private ProtobufSchema(ProtoFileElement file, List<ProtoFileElement> imported, String canonicalText) {
        this.file = file;
        this.types = ProtoTypes.link(file, imported);
        this.imported = imported;
        this.canonicalText = canonicalText;
    }

    /// Parses a `.proto` file, or its binary descriptor in Base64, which some clients send instead.
    public static ParseResult parse(SchemaSource source) {
        try {
            var file = ProtoFiles.parse(source.text());
            var imported = ProtoFiles.imports(file, source.referenced());
            var text = ProtoFiles.printFaithfully(file).orElse(source.text());
            return new ParseResult.Parsed(new ProtobufSchema(file, imported, text));
        } catch (RuntimeException e) { // the library throws exceptions of several classes for invalid files
            return new ParseResult.Invalid("Not a valid Protobuf schema: " + e.getMessage());
        }
    }

    @Override
    public String canonicalText() {
        return canonicalText;
    }

    /// The same for a file and for its descriptor, because all names of types are complete.
    @Override
    public String normalizedText() {
        return converted(() -> ProtoFiles.print(ProtoFiles.parse(DescriptorPrinter.print(descriptor()))));
    }

    @Override
    public String formattedText(String format) {
        if (!format.equals("serialized")) return canonicalText;
        return converted(() -> Base64.getEncoder().encodeToString(DescriptorFormat.encode(descriptor())));
    }

    private JsonObject descriptor() {
        return DescriptorBuilder.build(file, types);
    }

    /// A text that is made from the descriptor, if it describes the same records; otherwise the canonical text.
    ///
    /// Some files have no descriptor here: those with groups, and those that the parser accepts although the
    /// compiler would not, for example because a service names an unknown type.
    private String converted(Supplier<String> conversion) {
        try {
            var text = conversion.get();
            var converted = new ProtobufSchema(ProtoFiles.parse(text), imported, text);
            return converted.obstaclesToRead(this).isEmpty() ? text : canonicalText;
        } catch (RuntimeException _) { // the library throws exceptions of several classes for invalid files
            return canonicalText;
        }
    }

    @Override
    public boolean isEquivalentTo(ParsedSchema other) {
        return other instanceof ProtobufSchema schema
                && (canonicalText.equals(schema.canonicalText)
                        || normalizedText().equals(schema.normalizedText()));
    }

    @Override
    public List<String> obstaclesToRead(ParsedSchema writer) {
        var written = (ProtobufSchema) writer;
        var obstacles = ProtobufCompatibility.obstacles(types, written.types);
        String before = written.file.getPackageName();
        return Objects.equals(file.getPackageName(), before)
                ? obstacles
                : List.of("the package is " + file.getPackageName() + ", and that of the data is " + before);
    }

    /// The record begins with the position of its message in the file.
    @Override
    public DecodedRecord decode(byte[] payload) {
        return PayloadReader.decode("", payload, this::decode);
    }

    /// Nothing in the JSON names its message, so it is the first one of the file.
    @Override
    public EncodedRecord encode(JsonValue value) {
        var messages = types.ownMessages();
        if (messages.isEmpty()) return new DecodedRecord.Mismatch("", "the schema has no message");
        var message = types.message(messages.getFirst());
        return EncodedRecord.of(message.localName(), path -> {
            var content = ProtobufEncoder.encode(types, message, value, path);
            return ByteBuffer.allocate(1 + content.length)
                    .put(FIRST_MESSAGE)
                    .put(content)
                    .flip();
        });
    }

    private JsonValue decode(PayloadReader reader) {
        var message = types.message(readMessageName(reader));
        reader.enter(message.localName());
        var value = ProtobufDecoder.decode(types, message, reader);
        reader.leave();
        return value;
    }

    /// The positions of the message and of those around it, the outermost first. Only their number 0 stands for
    /// the first message of the file.
    private String readMessageName(PayloadReader reader) {
        long count = reader.readZigzag();
        if (count < 0 || count > MAX_POSITIONS) throw reader.malformed("does not name its message in the file");
        String name = file.getPackageName() == null ? "" : file.getPackageName();
        var elements = file.getTypes();
        for (int i = 0; i < Math.max(1, count); i++) {
            long position = count == 0 ? 0 : reader.readZigzag();
            var messages =
                    elements.stream().filter(MessageElement.class::isInstance).toList();
            if (position < 0 || position >= messages.size()) {
                throw reader.malformed("names message " + position + " of " + messages.size());
            }
            var message = messages.get((int) position);
            name = name.isEmpty() ? message.getName() : name + "." + message.getName();
            elements = message.getNestedTypes();
        }
        return name;
    }
}
