package io.millrace.registry.jsonschema.pattern;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// Matches the expressions of a schema, each compiled once: with RE2/J if that can, otherwise with the JDK.
public final class Patterns {

    /// For all matches until [#renewBudget]. A character takes one step in a short expression without lookarounds.
    private static final long MAX_STEPS = 50_000_000;

    /// RE2/J writes repetitions out. Expressions that would have more instructions are left to the JDK.
    private static final long MAX_INSTRUCTIONS = 20_000;

    /// The same for all expressions together, which limits their memory.
    private static final long MAX_TOTAL_INSTRUCTIONS = 500_000;

    /// The work for a character grows with the expression: this many of its parts count as one more step.
    private static final int PARTS_PER_STEP = 20;

    private static final int STEPS_PER_BACKTRACKING_ACCESS = 3;

    /// The heap of a compiled expression, and of each of its instructions with the state of a matcher.
    private static final int PATTERN_BYTES = 2_000;

    private static final int INSTRUCTION_BYTES = 200;

    private sealed interface Compiled {}

    private record Linear(com.google.re2j.Pattern pattern, long stepsPerAccess) implements Compiled {}

    private record Backtracking(Pattern pattern, long stepsPerAccess) implements Compiled {}

    private record Malformed(String reason) implements Compiled {}

    private final Map<String, Compiled> compiled = new HashMap<>();
    private final Budget budget = new Budget(MAX_STEPS);
    private long instructions;

    /// Whether a part of the text matches. An expression with a [#problemOf] refuses no text: it can only be in a
    /// schema that was stored without checks, whose records have to stay readable.
    ///
    /// @throws TooComplexException if the budget or the stack is used up
    public boolean matches(String expression, String text) {
        try {
            return switch (compiled.computeIfAbsent(expression, this::compile)) {
                case Linear(var pattern, var steps) ->
                    pattern.matcher(new MeteredText(text, budget, steps)).find();
                case Backtracking(var pattern, var steps) ->
                    pattern.matcher(new MeteredText(text, budget, steps))
                            .useTransparentBounds(true)
                            .find();
                case Malformed _ -> true;
            };
        } catch (StackOverflowError _) { // the JDK recurses for each repetition of a group with alternatives
            throw new TextTooLongException();
        }
    }

    /// Why an expression cannot be matched; empty if it can.
    public String problemOf(String expression) {
        return compiled.computeIfAbsent(expression, this::compile) instanceof Malformed(var reason) ? reason : "";
    }

    /// Whether it is certain that no text matches both expressions.
    public static boolean areDisjoint(String one, String other) {
        return Prefix.of(one).excludes(Prefix.of(other));
    }

    /// About how much heap the compiled expressions take.
    public long sizeBytes() {
        return (long) PATTERN_BYTES * compiled.size() + INSTRUCTION_BYTES * instructions;
    }

    /// Begins the next record.
    public void renewBudget() {
        budget.renew();
    }

    private Compiled compile(String expression) {
        try {
            return compileLinear(expression)
                    .orElseGet(() -> new Backtracking(
                            Pattern.compile(
                                    Translator.translate(expression, Engine.JDK).text(), Pattern.UNICODE_CASE),
                            STEPS_PER_BACKTRACKING_ACCESS + expression.length() / PARTS_PER_STEP));
        } catch (PatternSyntaxException e) {
            return new Malformed(e.getDescription());
        }
    }

    private Optional<Compiled> compileLinear(String expression) {
        var translation = Translator.translate(expression, Engine.RE2);
        long size = translation.instructions();
        if (size > MAX_INSTRUCTIONS || instructions + size > MAX_TOTAL_INSTRUCTIONS) return Optional.empty();
        try {
            var pattern = com.google.re2j.Pattern.compile(translation.text());
            instructions += size;
            // after an anchor, a repetition is usually at one of its copies at a time
            long parts = expression.startsWith("^") ? Math.min(size, expression.length()) : size;
            return Optional.of(new Linear(pattern, 1 + parts / PARTS_PER_STEP));
        } catch (com.google.re2j.PatternSyntaxException | StackOverflowError _) {
            return Optional.empty(); // the JDK compiles it, or says what is wrong
        }
    }
}
