package io.millrace.registry.jsonschema;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.ValidationLimitExceededException;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.regex.RegularExpression;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// Checks JSON against a schema.
final class RecordValidator {

    /// A schema can refer to itself without an end, and a record can be nested deeply.
    private static final int MAX_DEPTH = 400;

    /// Combinations of schemas can take exponential time.
    private static final long MAX_STEPS = 1_000_000;

    private static final List<Dialect> DIALECTS = Stream.of(
                    Dialects.getDraft7(),
                    Dialects.getDraft4(),
                    Dialects.getDraft6(),
                    Dialects.getDraft201909(),
                    Dialects.getDraft202012())
            .map(RecordValidator::withAnyKeyword)
            .toList();

    private static final SchemaRegistryConfig CONFIG = SchemaRegistryConfig.builder()
            .regularExpressionFactory(RecordValidator::compile)
            .losslessNarrowing(true)
            .preloadSchema(false) // it is recursive, and has no limit
            .build();

    private final Schema schema;

    private RecordValidator(Schema schema) {
        this.schema = schema;
    }

    /// @param bundle a schema without references to other documents
    /// @param draft  that the schema was written for
    /// @throws SchemaException if it is invalid
    static RecordValidator of(JsonValue bundle, SpecificationVersion draft) {
        return new RecordValidator(newRegistry(draft).getSchema(toNode(bundle)));
    }

    /// What is wrong with a schema itself; empty if nothing is.
    static String problemOf(JsonValue schema) {
        var draft = draftOf(schema);
        var metaSchema = newRegistry(draft).getSchema(SchemaLocation.of(draft.getDialectId()));
        return new RecordValidator(metaSchema).check(schema) instanceof Mismatch mismatch ? mismatch.message() : "";
    }

    /// The draft that `$schema` names. If it is missing or unknown, it is draft 7, as in Confluent's registry.
    static SpecificationVersion draftOf(JsonValue schema) {
        if (schema instanceof JsonObject object && object.get("$schema") instanceof JsonString(var version)) {
            for (var draft : SpecificationVersion.values()) {
                if (withoutEnd(draft.getDialectId()).equals(withoutEnd(version))) return draft;
            }
        }
        return SpecificationVersion.DRAFT_7;
    }

    private static String withoutEnd(String id) {
        return id.endsWith("#") ? id.substring(0, id.length() - 1) : id;
    }

    /// A registry remembers schemas, so each schema has its own. It loads the drafts, and nothing from the
    /// network.
    private static SchemaRegistry newRegistry(SpecificationVersion draft) {
        return SchemaRegistry.withDialects(
                DIALECTS, builder -> builder.schemaRegistryConfig(CONFIG).defaultDialectId(draft.getDialectId()));
    }

    /// Unknown keywords have no effect. The library would log and remember each of them for ever.
    private static Dialect withAnyKeyword(Dialect dialect) {
        return Dialect.builder(dialect)
                .unknownKeywordFactory((name, _) -> new AnnotationKeyword(name))
                .build();
    }

    /// The JDK's expressions can take exponential time. Those that RE2/J does not support are not checked.
    private static RegularExpression compile(String expression) {
        try {
            var pattern = Pattern.compile(expression);
            return text -> pattern.matcher(text).find();
        } catch (PatternSyntaxException _) {
            return _ -> true;
        }
    }

    DecodedRecord check(JsonValue value) {
        try {
            var errors = schema.validate(toNode(value), RecordValidator::limit);
            return errors.isEmpty() ? new Decoded(value) : toMismatch(errors.getFirst());
        } catch (ValidationLimitExceededException _) {
            return new Mismatch("", "takes too long to check, because the schema or the record is too complex");
        }
    }

    private static void limit(ExecutionContext context) {
        context.executionConfig(config -> config.maxEvaluationDepth(MAX_DEPTH).maxEvaluationSteps(MAX_STEPS));
    }

    private static Mismatch toMismatch(Error error) {
        String path = error.getInstanceLocation().toString();
        return new Mismatch(path.isEmpty() ? "" : path.substring(1).replace('/', '.'), error.getMessage());
    }

    private static JsonNode toNode(JsonValue value) {
        var factory = JsonNodeFactory.instance;
        return switch (value) {
            case JsonObject(var members) -> {
                var node = factory.objectNode();
                members.forEach((name, member) -> node.set(name, toNode(member)));
                yield node;
            }
            case JsonArray(var items) -> {
                var node = factory.arrayNode();
                for (var item : items) node.add(toNode(item));
                yield node;
            }
            case JsonString(var text) -> factory.stringNode(text);
            case JsonNumber(var number) -> toNode(number);
            case JsonBoolean(var flag) -> factory.booleanNode(flag);
            case JsonNull _ -> factory.nullNode();
        };
    }

    private static JsonNode toNode(BigDecimal number) {
        return number.scale() <= 0
                ? JsonNodeFactory.instance.numberNode(number.toBigIntegerExact())
                : JsonNodeFactory.instance.numberNode(number);
    }
}
