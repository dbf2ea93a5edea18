package io.millrace.registry.jsonschema;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.ValidationLimitExceededException;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonArray;
import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNull;
import io.millrace.json.JsonValue.JsonNumber;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.json.JsonValue.JsonString;
import io.millrace.registry.jsonschema.bundle.Draft;
import io.millrace.registry.jsonschema.bundle.SchemaBundle;
import io.millrace.registry.jsonschema.pattern.Patterns;
import io.millrace.registry.jsonschema.pattern.TextTooLongException;
import io.millrace.registry.jsonschema.pattern.TooComplexException;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Checks JSON against a schema. It belongs to one thread at a time, because it counts the steps for a record.
final class RecordValidator {

    /// It is unknown whether the record matches.
    static final Mismatch TEXT_TOO_LONG =
            new Mismatch("", "a text is too long to be checked against its pattern, in which a group repeats");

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

    /// Only the first error is reported, and each item of a large array may have its own.
    private static final class FirstErrors extends ExecutionContext {
        private static final int MAX_ERRORS = 100;

        FirstErrors(ExecutionConfig config) {
            super(config);
        }

        @Override
        public void addError(Error error) {
            if (isFailFast() || getErrors().size() < MAX_ERRORS) super.addError(error);
        }
    }

    private final Patterns patterns = new Patterns();
    private final Schema schema;

    private RecordValidator(Draft draft, Function<SchemaRegistry, Schema> loader) {
        schema = loader.apply(newRegistry(draft));
    }

    /// @throws SchemaException if the schema is invalid
    static RecordValidator of(SchemaBundle bundle) {
        return new RecordValidator(bundle.draft(), registry -> registry.getSchema(toNode(bundle.document())));
    }

    /// About how much heap its compiled patterns take.
    long patternBytes() {
        return patterns.sizeBytes();
    }

    /// What is wrong with a schema itself; empty if nothing is.
    static String problemOf(JsonValue schema) {
        var draft = Draft.of(schema);
        var validator = new RecordValidator(draft, registry -> registry.getSchema(SchemaLocation.of(draft.id())));
        return validator.check(schema, RecordValidator::limitForSchema) instanceof Mismatch mismatch
                ? mismatch.message()
                : "";
    }

    /// A registry remembers schemas, so each schema has its own. It loads the drafts, and nothing from the
    /// network.
    private SchemaRegistry newRegistry(Draft draft) {
        var config = SchemaRegistryConfig.builder()
                .regularExpressionFactory(expression -> text -> patterns.matches(expression, text))
                .losslessNarrowing(true)
                .preloadSchema(false) // it is recursive, and has no limit
                .build();
        return SchemaRegistry.withDialects(
                DIALECTS, builder -> builder.schemaRegistryConfig(config).defaultDialectId(draft.id()));
    }

    /// Unknown keywords have no effect. The library would log and remember each of them for ever.
    private static Dialect withAnyKeyword(Dialect dialect) {
        return Dialect.builder(dialect)
                .unknownKeywordFactory((name, _) -> new AnnotationKeyword(name))
                .build();
    }

    DecodedRecord check(JsonValue value) {
        return check(value, RecordValidator::limit);
    }

    private DecodedRecord check(JsonValue value, Consumer<ExecutionContext> limits) {
        patterns.renewBudget();
        try {
            var context = new FirstErrors(schema.createExecutionContext().getExecutionConfig());
            var errors = schema.validate(context, toNode(value), OutputFormat.DEFAULT, limits);
            return errors.isEmpty() ? new Decoded(value) : toMismatch(errors.getFirst());
        } catch (TextTooLongException _) {
            return TEXT_TOO_LONG;
        } catch (ValidationLimitExceededException | TooComplexException _) {
            return new Mismatch("", "takes too long to check, because the schema or the record is too complex");
        }
    }

    private static void limit(ExecutionContext context) {
        context.executionConfig(config -> config.maxEvaluationDepth(MAX_DEPTH).maxEvaluationSteps(MAX_STEPS));
    }

    /// A meta-schema takes linear time, so it needs no limit on steps. Its formats are not checked, because
    /// generators write references with characters that a URI must not have.
    private static void limitForSchema(ExecutionContext context) {
        context.executionConfig(config -> config.maxEvaluationDepth(MAX_DEPTH).formatAssertionsEnabled(false));
    }

    private static Mismatch toMismatch(Error error) {
        String path = error.getInstanceLocation().toString();
        return new Mismatch(path.isEmpty() ? "" : path.substring(1).replace('/', '.'), error.getMessage());
    }

    private static JsonNode toNode(JsonValue value) {
        var factory = JsonNodeFactory.instance;
        return switch (value) {
            case JsonObject(var members) -> {
                var node = new ObjectNode(factory, LinkedHashMap.newLinkedHashMap(members.size()));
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
        var factory = JsonNodeFactory.instance;
        if (number.scale() > 0) return factory.numberNode(number);
        var whole = number.toBigIntegerExact();
        return whole.bitLength() < Long.SIZE ? factory.numberNode(whole.longValue()) : factory.numberNode(whole);
    }
}
