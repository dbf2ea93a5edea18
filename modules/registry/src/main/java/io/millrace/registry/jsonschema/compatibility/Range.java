package io.millrace.registry.jsonschema.compatibility;

import io.millrace.json.JsonValue.JsonBoolean;
import io.millrace.json.JsonValue.JsonNumber;
import java.math.BigDecimal;
import java.math.RoundingMode;

/// The numbers between two limits.
record Range(Limit lower, Limit upper) {

    /// Further from zero than any number that a document can have.
    private static final BigDecimal FAR = BigDecimal.ONE.scaleByPowerOfTen(2_000);

    static final Range ALL = new Range(new Limit(FAR.negate(), false), new Limit(FAR, false));

    record Limit(BigDecimal value, boolean isExcluded) {

        boolean isSet() {
            return value.abs().compareTo(FAR) < 0;
        }

        /// @param direction 1 for upper limits, -1 for lower ones
        private boolean isWithin(Limit other, int direction) {
            int order = direction > 0 ? value.compareTo(other.value) : other.value.compareTo(value);
            return order < 0 || (order == 0 && (isExcluded || !other.isExcluded));
        }

        /// The last whole number within the limit.
        private Limit whole(int direction) {
            if (!isSet()) return this;
            var whole = value.setScale(0, direction > 0 ? RoundingMode.FLOOR : RoundingMode.CEILING);
            boolean isOutside = isExcluded && whole.compareTo(value) == 0;
            return new Limit(isOutside ? whole.subtract(BigDecimal.valueOf(direction)) : whole, false);
        }
    }

    static Range of(BigDecimal only) {
        return new Range(new Limit(only, false), new Limit(only, false));
    }

    /// The numbers that a schema allows.
    static Range ofNumbers(Subschema schema) {
        // In draft 4, the exclusive keywords only say whether the limit itself is excluded.
        var yes = new JsonBoolean(true);
        var inclusive = new Range(
                limit(schema, "minimum", yes.equals(schema.keyword("exclusiveMinimum")), ALL.lower),
                limit(schema, "maximum", yes.equals(schema.keyword("exclusiveMaximum")), ALL.upper));
        return inclusive.and(new Range(
                limit(schema, "exclusiveMinimum", true, ALL.lower),
                limit(schema, "exclusiveMaximum", true, ALL.upper)));
    }

    /// The sizes that a schema allows.
    ///
    /// @param measure what follows `min` and `max` in the keywords, such as `Length`
    static Range ofSizes(Subschema schema, String measure) {
        var least = new Limit(measure.equals("Contains") ? BigDecimal.ONE : BigDecimal.ZERO, false);
        return new Range(
                limit(schema, "min" + measure, false, least), limit(schema, "max" + measure, false, ALL.upper));
    }

    private static Limit limit(Subschema schema, String keyword, boolean isExcluded, Limit otherwise) {
        return schema.keyword(keyword) instanceof JsonNumber(var number) ? new Limit(number, isExcluded) : otherwise;
    }

    Range and(Range other) {
        return new Range(startsWithin(other) ? lower : other.lower, endsWithin(other) ? upper : other.upper);
    }

    Range atLeast(int least) {
        return and(new Range(new Limit(BigDecimal.valueOf(least), false), ALL.upper));
    }

    Range atMost(int most) {
        return and(new Range(ALL.lower, new Limit(BigDecimal.valueOf(most), false)));
    }

    /// From the first to the last whole number.
    Range whole() {
        return new Range(lower.whole(-1), upper.whole(1));
    }

    boolean startsWithin(Range other) {
        return lower.isWithin(other.lower, -1);
    }

    boolean endsWithin(Range other) {
        return upper.isWithin(other.upper, 1);
    }

    boolean isEmpty() {
        int order = lower.value.compareTo(upper.value);
        return order > 0 || (order == 0 && (lower.isExcluded || upper.isExcluded));
    }
}
