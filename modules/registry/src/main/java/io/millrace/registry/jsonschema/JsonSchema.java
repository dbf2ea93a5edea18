package io.millrace.registry.jsonschema;

import com.networknt.schema.SchemaException;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValues;
import io.millrace.json.TreeBudget;
import io.millrace.registry.jsonschema.bundle.SchemaBundle;
import io.millrace.registry.jsonschema.compatibility.JsonSchemaCompatibility;
import io.millrace.registry.jsonschema.compatibility.Tolerance;
import io.millrace.registry.jsonschema.pattern.Patterns;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import io.millrace.registry.schema.EncodedRecord;
import io.millrace.registry.schema.EncodedRecord.Encoded;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.ParsedSize;
import io.millrace.registry.schema.SchemaSource;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A JSON Schema.
public final class JsonSchema implements ParsedSchema {

    private final JsonValue document;
    private final SchemaBundle bundle;
    private final ValidatorPool validators;
    private final Tolerance tolerance;
    private final JsonSchema lenient;

    private JsonSchema(JsonValue document, SchemaBundle bundle, ValidatorPool validators, Tolerance tolerance) {
        this.document = document;
        this.bundle = bundle;
        this.tolerance = tolerance;
        this.validators = validators;
        lenient =
                tolerance == Tolerance.LENIENT ? this : new JsonSchema(document, bundle, validators, Tolerance.LENIENT);
    }

    /// Parses a schema and those that it refers to.
    public static ParseResult parse(SchemaSource source) {
        try {
            var document = JsonValues.parseCommented(source.text());
            if (!(document instanceof JsonObject) && !(document instanceof JsonBoolean)) {
                return new ParseResult.Invalid("Not a valid JSON Schema: it is neither an object nor a boolean");
            }
            String problem = source.isNew() ? RecordValidator.problemOf(document) : "";
            if (!problem.isEmpty()) return new ParseResult.Invalid("Not a valid JSON Schema: " + problem);
            var referenced = new LinkedHashMap<String, JsonValue>();
            source.referenced().forEach((name, text) -> referenced.put(name, JsonValues.parse(text)));
            var bundle = SchemaBundle.join(document, referenced);
            if (source.isNew()) checkExpressions(bundle);
            var validators = new ValidatorPool(bundle, ParsedSize.tokens(source));
            return new ParseResult.Parsed(new JsonSchema(document, bundle, validators, Tolerance.USUAL));
        } catch (RuntimeException e) { // the library throws exceptions of many classes for invalid schemas
            return new ParseResult.Invalid("Not a valid JSON Schema: " + e.getMessage());
        }
    }

    private static void checkExpressions(SchemaBundle bundle) {
        var patterns = new Patterns();
        for (var expression : JsonSchemaCompatibility.expressions(bundle)) {
            String problem = patterns.problemOf(expression);
            if (!problem.isEmpty()) {
                throw new IllegalArgumentException("the pattern '" + expression + "' cannot be used: " + problem);
            }
        }
    }

    @Override
    public String canonicalText() {
        return JsonValues.print(document);
    }

    @Override
    public String normalizedText() {
        return JsonValues.print(JsonValues.sorted(document));
    }

    @Override
    public String formattedText(String format) {
        return canonicalText();
    }

    @Override
    public boolean isEquivalentTo(ParsedSchema other) {
        return other instanceof JsonSchema schema && document.equals(schema.document);
    }

    @Override
    public List<String> obstaclesToRead(ParsedSchema writer) {
        return JsonSchemaCompatibility.obstacles(bundle, ((JsonSchema) writer).bundle, tolerance);
    }

    @Override
    public long bytesForRecords() {
        return validators.idleBytes();
    }

    @Override
    public ParsedSchema asLenientReader() {
        return lenient;
    }

    /// A stored record is shown even if a text is too long to be checked.
    @Override
    public DecodedRecord decode(byte @Nullable [] restOfHeader, byte[] payload, TreeBudget budget) {
        return read(payload, budget, value -> {
            var checked = check(value);
            return checked.equals(RecordValidator.TEXT_TOO_LONG) ? new Decoded(value) : checked;
        });
    }

    @Override
    public DecodedRecord validate(byte @Nullable [] restOfHeader, byte[] payload, TreeBudget budget) {
        return read(payload, budget, this::check);
    }

    private static DecodedRecord read(byte[] payload, TreeBudget budget, Function<JsonValue, DecodedRecord> check) {
        JsonValue value;
        try {
            value = budget.withText(payload, text -> JsonValues.parse(text, budget));
        } catch (CharacterCodingException _) {
            return new Mismatch("", "the text is not valid UTF-8");
        } catch (IllegalArgumentException e) {
            return new Mismatch("", String.valueOf(e.getMessage()));
        }
        budget.checkCopy(value); // the validator has nodes of its own
        return check.apply(value);
    }

    @Override
    public EncodedRecord encode(JsonValue value) {
        return switch (check(value)) {
            case Decoded(var checked) -> new Encoded(StandardCharsets.UTF_8.encode(JsonValues.print(checked)));
            case Mismatch mismatch -> mismatch;
        };
    }

    private DecodedRecord check(JsonValue value) {
        try {
            return validators.check(value);
        } catch (SchemaException e) {
            return new Mismatch("", "the schema is invalid: " + e.getMessage());
        }
    }
}
