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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.Incompatibility;
import org.jspecify.annotations.Nullable;

/// An Avro schema.
public final class AvroSchema implements ParsedSchema {

    /// A union of some 300 types has this many pairs.
    private static final long MAX_COMPARISONS = 100_000;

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
            var parser =
                    new Schema.Parser(source.isNew() ? NameValidator.STRICT_VALIDATOR : NameValidator.NO_VALIDATION);
            parser.setValidateDefaults(source.isNew());
            source.referenced().values().forEach(parser::parse);
            var known = new ArrayList<>(parser.getTypes().values());
            var schema = parser.parse(JsonValues.withoutTrailingComments(source.text()));
            return new ParseResult.Parsed(new AvroSchema(schema, print(schema, known), new AvroDecoder(false)));
        } catch (RuntimeException e) { // the library throws exceptions of many classes for invalid schemas
            return new ParseResult.Invalid("Not a valid Avro schema: " + e.getMessage());
        } catch (StackOverflowError _) { // the library follows chains of records recursively
            return new ParseResult.Invalid("Not a valid Avro schema: its records are nested too deeply");
        }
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
        var written = ((AvroSchema) writer).schema;
        if (comparisons(schema) > MAX_COMPARISONS || comparisons(written) > MAX_COMPARISONS) {
            return List.of("the unions have too many types to be compared");
        }
        try {
            return SchemaCompatibility.checkReaderWriterCompatibility(schema, written)
                    .getResult()
                    .getIncompatibilities()
                    .stream()
                    .map(AvroSchema::describe)
                    .toList();
        } catch (StackOverflowError _) { // the library follows chains of records recursively
            return List.of("the schemas are nested too deeply to be compared");
        }
    }

    /// How many pairs of types there are in the unions: the library compares each with each, and keeps all
    /// results.
    private static long comparisons(Schema root) {
        long comparisons = 0;
        var seen = new HashSet<String>();
        var open = new ArrayDeque<>(List.of(root));
        while (!open.isEmpty()) {
            var next = open.removeLast();
            switch (next.getType()) {
                case UNION -> {
                    comparisons +=
                            (long) next.getTypes().size() * next.getTypes().size();
                    open.addAll(next.getTypes());
                }
                case RECORD -> {
                    if (seen.add(next.getFullName())) next.getFields().forEach(field -> open.add(field.schema()));
                }
                case ARRAY -> open.add(next.getElementType());
                case MAP -> open.add(next.getValueType());
                default -> {}
            }
        }
        return comparisons;
    }

    private static String describe(Incompatibility found) {
        String what = switch (found.getType()) {
            case READER_FIELD_MISSING_DEFAULT_VALUE ->
                "the field '" + found.getMessage() + "' has no default value, and the data does not have it";
            case MISSING_ENUM_SYMBOLS -> "the enum does not have the symbols " + found.getMessage();
            case NAME_MISMATCH -> "the name is different, " + found.getMessage();
            case FIXED_SIZE_MISMATCH -> "the size is different, " + found.getMessage();
            case TYPE_MISMATCH, MISSING_UNION_BRANCH -> found.getMessage();
        };
        return found.getType() + " at " + found.getLocation() + ": " + what;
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
