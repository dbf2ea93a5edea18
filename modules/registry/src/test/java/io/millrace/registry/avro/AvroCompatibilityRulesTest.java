package io.millrace.registry.avro;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.junit.jupiter.api.Test;

class AvroCompatibilityRulesTest {

    private static final List<Schema.Type> PRIMITIVES =
            List.of(Schema.Type.INT, Schema.Type.LONG, Schema.Type.STRING, Schema.Type.BYTES, Schema.Type.NULL);

    @Test
    void theObstaclesAreThoseThatTheAvroLibraryFinds() {
        for (int seed = 0; seed < 5_000; seed++) {
            var writer = new RandomSchemas(seed, 0).next(4);
            var reader = new RandomSchemas(seed, 1).next(4);
            var expected = new TreeSet<String>();
            for (var found : SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
                    .getResult()
                    .getIncompatibilities()) expected.add(AvroCompatibility.describe(found, ""));

            var actual = new TreeSet<>(AvroCompatibility.obstacles(reader, writer));
            var input = "seed %d: %s reads %s".formatted(seed, reader, writer);
            assertEquals(expected.isEmpty(), actual.isEmpty(), input);
            // While the library compares records with different names, it assumes that they fit into unions.
            actual.removeIf(each -> each.endsWith("lacking writer type: RECORD") && !expected.contains(each));
            if (expected.stream().noneMatch(each -> each.startsWith("NAME_"))) assertEquals(expected, actual, input);
        }
    }

    /// The variants of one seed differ in a few choices.
    private static final class RandomSchemas {
        private final Random shared;
        private final Random own;
        private final List<Schema> records = new ArrayList<>();
        private int names;

        RandomSchemas(int seed, int variant) {
            shared = new Random(31L * seed * seed);
            own = new Random(7_919L * (2L * seed + variant));
        }

        private int choose(int bound) {
            int choice = shared.nextInt(1 << 20) % bound;
            return own.nextInt(15) == 0 ? own.nextInt(bound) : choice;
        }

        Schema next(int depth) {
            return depth > 0 && choose(4) == 0 ? union(depth) : single(depth);
        }

        private Schema union(int depth) {
            var branches = new ArrayList<Schema>();
            for (int i = choose(3); i >= 0; i--) {
                var branch = single(depth - 1);
                if (branches.stream().noneMatch(other -> other.getFullName().equals(branch.getFullName())))
                    branches.add(branch);
            }
            return Schema.createUnion(branches);
        }

        private Schema single(int depth) {
            return switch (choose(depth == 0 ? 4 : 10)) {
                case 0 -> Schema.createFixed("F" + names++, null, null, 1 + choose(2));
                case 1 ->
                    Schema.createEnum(
                            "E" + names++,
                            null,
                            null,
                            List.of("A", "B", "C").subList(0, 1 + choose(3)),
                            choose(2) == 0 ? "A" : null);
                case 2 -> records.isEmpty() ? Schema.create(Schema.Type.INT) : records.get(choose(records.size()));
                case 3 -> Schema.create(PRIMITIVES.get(choose(PRIMITIVES.size())));
                case 4 -> Schema.createArray(next(depth - 1));
                case 5 -> Schema.createMap(next(depth - 1));
                default -> record(depth);
            };
        }

        private Schema record(int depth) {
            var record = Schema.createRecord("R" + names++, null, null, false);
            records.add(record);
            var fields = new ArrayList<Schema.Field>();
            for (int i = 0, count = 1 + choose(3); i < count; i++) {
                var type = next(depth - 1);
                fields.add(new Schema.Field("f" + i, type, null, type.getType() == Schema.Type.INT ? 0 : null));
            }
            record.setFields(fields);
            return record;
        }
    }
}
