package io.millrace.registry.avro;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.json.JsonValues;
import io.millrace.json.TreeBudget;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.EncodedRecord;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.PayloadReader;
import io.millrace.registry.schema.SchemaSource;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// An Avro schema.
public final class AvroSchema implements ParsedSchema {

    private final Schema schema;
    private final String canonicalText;
    private final AvroDecoder decoder;

    private AvroSchema(Schema schema, String canonicalText, AvroDecoder decoder) {
        this.schema = schema;
        this.canonicalText = canonicalText;
        this.decoder = decoder;
    }

    /// Parses a schema after those that it refers to, so that it can use their types by name.
    public static ParseResult parse(SchemaSource source) {
        try {
            JsonValues.parseCommented(source.text()); // limits the depth before the library recurses
            if (source.isNew()) requireSmallDefaults(source);
            var parser = parserAfterReferences(source, source.isNew());
            var known = new ArrayList<>(parser.getTypes().values());
            var schema = parser.parse(JsonValues.withoutTrailingComments(source.text()));
            return new ParseResult.Parsed(new AvroSchema(schema, print(schema, known), new AvroDecoder(false)));
        } catch (RuntimeException e) { // the library throws exceptions of many classes for invalid schemas
            return new ParseResult.Invalid("Not a valid Avro schema: " + e.getMessage());
        } catch (StackOverflowError _) { // the library follows chains of records recursively
            return new ParseResult.Invalid("Not a valid Avro schema: its records are nested too deeply");
        }
    }

    private static Schema.Parser parserAfterReferences(SchemaSource source, boolean checksDefaults) {
        var parser = new Schema.Parser(source.isNew() ? NameValidator.STRICT_VALIDATOR : NameValidator.NO_VALIDATION);
        parser.setValidateDefaults(checksDefaults);
        source.referenced().values().forEach(parser::parse);
        return parser;
    }

    /// The library would check each value that the defaults stand for.
    private static void requireSmallDefaults(SchemaSource source) {
        var parser = parserAfterReferences(source, false);
        parser.parse(JsonValues.withoutTrailingComments(source.text()));
        var defaults = new AvroDefaults();
        for (var type : parser.getTypes().values())
            if (type.getType() == Schema.Type.RECORD
                    && !type.getFields().stream().allMatch(defaults::add))
                throw new IllegalArgumentException(
                        "its default values are too large, because they contain the defaults of other fields");
    }

    /// Writes the types of references by their names only.
    @SuppressWarnings("deprecation") // the library has no other method that leaves out known types
    private static String print(Schema schema, List<Schema> known) {
        return schema.toString(known, false);
    }

    @Override
    public String canonicalText() {
        return canonicalText;
    }

    /// Avro has settled all names and types already, so that only the members are left to sort.
    @Override
    public String normalizedText() {
        return JsonValues.print(JsonValues.sorted(JsonValues.parse(canonicalText)));
    }

    @Override
    public String formattedText(String format) {
        return format.equals("resolved") ? schema.toString() : canonicalText;
    }

    @Override
    public boolean isEquivalentTo(ParsedSchema other) {
        return other instanceof AvroSchema avro
                && schema.equals(avro.schema)
                && schema.toString().equals(avro.schema.toString());
    }

    @Override
    public List<String> obstaclesToRead(ParsedSchema writer) {
        return AvroCompatibility.obstacles(schema, ((AvroSchema) writer).schema);
    }

    @Override
    public DecodedRecord decode(byte @Nullable [] restOfHeader, byte[] payload, TreeBudget budget) {
        // Confluent's serializers write a schema that is only `bytes` without Avro's length.
        if (schema.getType() == Schema.Type.BYTES) {
            return new DecodedRecord.Decoded(new JsonString(new String(payload, StandardCharsets.ISO_8859_1)));
        }
        return PayloadReader.decode(recordName(), payload, budget, reader -> decoder.decode(schema, reader));
    }

    @Override
    public ParsedSchema asLosslessReader() {
        return new AvroSchema(schema, canonicalText, new AvroDecoder(true));
    }

    @Override
    public EncodedRecord encode(JsonValue value) {
        return EncodedRecord.of(recordName(), path -> AvroEncoder.encode(schema, value, path));
    }

    private String recordName() {
        return schema.getType() == Schema.Type.RECORD ? schema.getName() : "";
    }
}
