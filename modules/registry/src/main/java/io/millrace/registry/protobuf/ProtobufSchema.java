package io.millrace.registry.protobuf;

import com.squareup.wire.schema.internal.parser.MessageElement;
import io.millrace.json.JsonValue;
import io.millrace.json.TreeBudget;
import io.millrace.registry.protobuf.ProtoCompiler.Compiled;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.EncodedRecord;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.PayloadReader;
import io.millrace.registry.schema.SchemaSource;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A `.proto` file.
public final class ProtobufSchema implements ParsedSchema {

    /// How deep a message can be in others. A file cannot have more.
    private static final int MAX_POSITIONS = 100;

    /// Stands for the positions that [#readMessageName] reads.
    private static final byte FIRST_MESSAGE = 0;

    private final ProtoSource source;
    private final Map<String, String> referenced;
    private final ProtoTypes types;
    private final String canonicalText;

    /// Null until it is needed. Threads of requests may each compute it, with the same result.
    private volatile @Nullable String normalizedText;

    /// The same without custom options, see [#resembles].
    private volatile @Nullable String abridgedText;

    private ProtobufSchema(SchemaSource schema) {
        referenced = schema.referenced();
        source = ProtoSource.parse(schema.text(), referenced);
        canonicalText = source.canonicalText();
        var compiler = new ProtoCompiler(source.file(), referenced);
        if (schema.isNew() && !source.definesDescriptors()) {
            if (source.form() == ProtoSource.Form.FILE) SyntaxRules.check(source.text(), canonicalText);
            compiler.check();
            if (!source.omission().isEmpty()) throw new IllegalArgumentException(source.omission());
        }
        types = compiler.types().usedByRecords();
    }

    /// Why a client may not send this text; empty if it may. Stored schemas have no such limit.
    public static String sizeProblem(String text) {
        try {
            if (!ProtoFiles.isTooLarge(text)) return "";
        } catch (RuntimeException _) {
            return ""; // parsing says what is wrong with it
        }
        return "The Protobuf schema has more than %d types and other blocks; move some into files that it imports."
                .formatted(ProtoFiles.MAX_BRACES);
    }

    /// Parses a `.proto` file, or its binary descriptor in Base64, which some clients send instead. A new schema
    /// has to be valid for `protoc`.
    public static ParseResult parse(SchemaSource source) {
        try {
            return new ParseResult.Parsed(new ProtobufSchema(source));
        } catch (RuntimeException e) { // the libraries throw exceptions of several classes for invalid files
            return new ParseResult.Invalid("Not a valid Protobuf schema: %.2000s".formatted(e.getMessage()));
        } catch (StackOverflowError _) { // the libraries follow imports and the parts of an option recursively
            return new ParseResult.Invalid("Not a valid Protobuf schema: it is nested too deeply");
        }
    }

    @Override
    public String canonicalText() {
        return canonicalText;
    }

    /// The same for a file and for its descriptor, because all names of types are complete.
    @Override
    public String normalizedText() {
        var text = normalizedText;
        if (text == null) {
            text = converted(() -> {
                var compiled = compile();
                var options = new OptionPrinter(compiled.extensions());
                String printed = ProtoFiles.reformat(DescriptorPrinter.printNormalized(compiled.descriptor(), options));
                boolean hasAllOptions = source.isPrintable()
                        && compiled.problem().isEmpty()
                        && options.problem().isEmpty();
                return hasAllOptions ? printed : canonicalText;
            });
            normalizedText = text;
        }
        return text;
    }

    private String abridgedText() {
        var text = abridgedText;
        if (text == null) {
            text = converted(() -> OlderForms.normalizedText(source.text(), referenced));
            abridgedText = text;
        }
        return text;
    }

    private Compiled compile() {
        return new ProtoCompiler(source.file(), referenced).compile();
    }

    @Override
    public String formattedText(String format) {
        if (!format.equals("serialized") || !source.isPrintable()) return canonicalText;
        return converted(
                () -> Base64.getEncoder().encodeToString(compile().descriptor().toByteArray()));
    }

    /// A text that is made from the descriptor, if it describes the same records; otherwise the canonical text.
    /// Some stored files have no descriptor, for example because a service names an unknown type.
    private String converted(Supplier<String> conversion) {
        try {
            String text = conversion.get();
            var converted = new ProtoCompiler(ProtoFiles.parse(text), referenced).types();
            return ProtobufCompatibility.obstacles(converted, types).isEmpty() ? text : canonicalText;
        } catch (RuntimeException _) { // the libraries throw exceptions of several classes for invalid files
            return canonicalText;
        }
    }

    @Override
    public boolean isEquivalentTo(ParsedSchema other) {
        return other instanceof ProtobufSchema schema
                && (canonicalText.equals(schema.canonicalText)
                        || normalizedText().equals(schema.normalizedText()));
    }

    /// Older nodes store descriptors and normalized files without custom options, and generated code may lack them
    /// too. So these forms resemble a schema that differs only in that one of the two has no such options at all.
    @Override
    public boolean resembles(ParsedSchema stored, boolean isNormalized) {
        if (!(stored instanceof ProtobufSchema other)) return false;
        if (isNormalized || source.form() != ProtoSource.Form.FILE) {
            return abridgedText().equals(other.normalizedText())
                    || normalizedText().equals(other.abridgedText());
        }
        return source.text().contains("\\")
                && OlderForms.canonicalText(source.text()).equals(other.source.text());
    }

    @Override
    public List<String> obstaclesToRead(ParsedSchema writer) {
        var written = (ProtobufSchema) writer;
        var obstacles = ProtobufCompatibility.obstacles(types, written.types);
        String before = written.source.file().getPackageName();
        String now = source.file().getPackageName();
        return Objects.equals(now, before)
                ? obstacles
                : List.of("the package is " + now + ", and that of the data is " + before);
    }

    /// The record, or the rest of its header, begins with the position of its message in the file.
    @Override
    public DecodedRecord decode(byte @Nullable [] restOfHeader, byte[] payload, TreeBudget budget) {
        if (restOfHeader == null)
            return PayloadReader.decode("", payload, budget, reader -> readMessage(readMessageName(reader), reader));
        var both = ByteBuffer.allocate(restOfHeader.length + payload.length)
                .put(restOfHeader)
                .put(payload)
                .array();
        return PayloadReader.decode(
                "",
                both,
                budget,
                reader -> readMessage(reader.readPart(restOfHeader.length, this::readMessageName), reader));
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

    private JsonValue readMessage(String name, PayloadReader reader) {
        var message = types.message(name);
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
        String name = Objects.requireNonNullElse(source.file().getPackageName(), "");
        var elements = source.file().getTypes();
        long maps = 0;
        for (int i = 0; i < Math.max(1, count); i++) {
            long written = count == 0 ? 0 : reader.readZigzag();
            var messages =
                    elements.stream().filter(MessageElement.class::isInstance).toList();
            // some clients also count the message that the compiler adds for each map
            long position = written < messages.size() ? written : written - maps;
            if (position < 0 || position >= messages.size())
                throw reader.malformed("names message " + written + " of " + messages.size());
            var message = (MessageElement) messages.get((int) position);
            name = ProtoNames.join(name, message.getName());
            elements = message.getNestedTypes();
            if (i + 1 < count)
                maps = message.getFields().stream()
                        .filter(field -> field.getType().startsWith("map<"))
                        .count();
        }
        return name;
    }
}
