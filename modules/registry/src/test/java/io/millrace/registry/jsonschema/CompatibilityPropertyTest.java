package io.millrace.registry.jsonschema;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.json.JsonValue;
import io.millrace.json.JsonValues;
import io.millrace.model.Seeds;
import io.millrace.registry.jsonschema.bundle.Draft;
import io.millrace.registry.jsonschema.bundle.SchemaBundle;
import io.millrace.registry.jsonschema.compatibility.JsonSchemaCompatibility;
import io.millrace.registry.jsonschema.compatibility.Tolerance;
import io.millrace.registry.schema.DecodedRecord.Decoded;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the verdicts on random changes with what the validator says about documents. `-Dsim.seed=` repeats a
/// seed, and `-Dsim.seeds=` runs more.
@Tag("seeds")
class CompatibilityPropertyTest {

    private static final List<JsonValue> DOCUMENTS = IntStream.range(0, 250)
            .mapToObj(seed -> JsonValues.parse(new RandomSchemas(seed, -1).document()))
            .distinct()
            .toList();

    @Test
    void documentsOfTheOldSchemaAreValidAfterACompatibleChange() {
        Integer only = Integer.getInteger("sim.seed");
        if (only != null) {
            check(only);
            return;
        }
        int seeds = Seeds.count(400);
        long documents = IntStream.range(0, seeds)
                .mapToLong(CompatibilityPropertyTest::check)
                .sum();
        assertTrue(documents > 10L * seeds, "only " + documents + " documents were checked");
    }

    /// @return how many documents were valid under an old schema with a compatible successor
    private static long check(int seed) {
        var random = new SplittableRandom(-seed);
        var drafts = List.of(Draft.V7, Draft.V2019, Draft.V2020, Draft.V2020);
        var draft = drafts.get(random.nextInt(drafts.size()));
        var original = new RandomSchemas(seed, -1);
        String one = original.schema(draft);
        String other =
                new RandomSchemas(seed, random.nextInt(original.nodes())).schema(seed % 20 == 0 ? Draft.V6 : draft);
        return one.equals(other) ? 0 : check(seed, one, other) + check(seed, other, one);
    }

    private static long check(int seed, String old, String changed) {
        var writer = SchemaBundle.join(JsonValues.parse(old), Map.of());
        var reader = SchemaBundle.join(JsonValues.parse(changed), Map.of());
        // The usual tolerance lets the alternatives of oneOf overlap on purpose.
        var tolerance = changed.contains("oneOf") ? Tolerance.NONE : Tolerance.USUAL;
        if (!JsonSchemaCompatibility.obstacles(reader, writer, tolerance).isEmpty()) return 0;
        var before = RecordValidator.of(writer);
        var after = RecordValidator.of(reader);
        var valid = DOCUMENTS.stream()
                .filter(document -> before.check(document) instanceof Decoded)
                .toList();
        for (var document : valid) {
            assertInstanceOf(
                    Decoded.class,
                    after.check(document),
                    () -> "seed %d: %s%n%s%n%s".formatted(seed, JsonValues.print(document), old, changed));
        }
        return valid.size();
    }
}
