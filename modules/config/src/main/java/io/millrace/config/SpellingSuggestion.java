package io.millrace.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the most similar valid name for a misspelled setting, flag, command or topic.
public final class SpellingSuggestion {

    /// Longer names get no suggestion: they are no typing errors.
    private static final int MAX_LENGTH = 200;

    /// The cost of a missing or superfluous first or last part ("retention.ms" for "log.retention.ms"), in
    /// single-character edits.
    private static final int PART_COST = 1;

    /// Shorter prefixes match too many words.
    private static final int MIN_PREFIX_LENGTH = 3;

    private SpellingSuggestion() {}

    /// For settings, whose names have parts: the most similar of `names`, or null when more than a third of the
    /// characters would have to change.
    public static @Nullable String suggest(String given, Collection<String> names) {
        if (given.length() > MAX_LENGTH) return null;
        var normalized = normalize(given);
        String nearest = null;
        int minCost = Math.max(2, normalized.length() / 3) + 1;
        for (var name : names) {
            int cost = cost(normalized, name, minCost);
            boolean better =
                    cost < minCost || (nearest != null && cost == minCost && isMoreSimilar(name, nearest, normalized));
            if (!better) continue;
            nearest = name;
            minCost = cost;
        }
        return nearest;
    }

    /// Normalises the spelling of environment variables: LOG_DIRS, `KAFKA_LOG_DIRS`.
    private static String normalize(String given) {
        var normalized = given.trim().toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
        return normalized.startsWith("kafka.") ? normalized.substring("kafka.".length()) : normalized;
    }

    private static int cost(String given, String name, int limit) {
        if (name.equals(given)) return 0;
        if (!given.isEmpty() && (isPart(given, name) || isPart(name, given))) return PART_COST;
        return Math.abs(name.length() - given.length()) > limit ? limit + 1 : editDistance(given, name);
    }

    private static boolean isPart(String part, String whole) {
        return whole.endsWith("." + part) || whole.startsWith(part + ".");
    }

    /// Breaks ties: the name of more similar length, then the first in alphabetical order.
    private static boolean isMoreSimilar(String name, String other, String given) {
        int lengthDifference = Math.abs(name.length() - given.length());
        int otherDifference = Math.abs(other.length() - given.length());
        return lengthDifference != otherDifference ? lengthDifference < otherDifference : name.compareTo(other) < 0;
    }

    /// The word in `valid` with the smallest edit distance to `typed`, which may be a third of its letters, or two
    /// in a short word. Else the shortest word that starts with `typed`, such as `reset-offsets` for `reset`.
    public static Optional<String> suggestWord(String typed, Collection<String> valid) {
        String best = null;
        int limit = Math.max(typed.length() / 3, Math.min(2, typed.length() / 2)) + 1;
        for (var word : valid) {
            int edits = editDistance(typed, word);
            if (edits < limit) {
                limit = edits;
                best = word;
            }
        }
        return Optional.ofNullable(best).or(() -> withPrefix(typed, valid));
    }

    private static Optional<String> withPrefix(String typed, Collection<String> valid) {
        if (typed.length() < MIN_PREFIX_LENGTH) return Optional.empty();
        return valid.stream().filter(word -> word.startsWith(typed)).min(Comparator.comparingInt(String::length));
    }

    /// The edit distance: characters to insert, delete, replace or swap with their neighbour.
    public static int editDistance(String a, String b) {
        int[] rowBeforePrevious = new int[b.length() + 1];
        int[] previousRow = new int[b.length() + 1];
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) previousRow[j] = j;
        for (int i = 1; i <= a.length(); i++) {
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                boolean same = a.charAt(i - 1) == b.charAt(j - 1);
                row[j] = Math.min(Math.min(row[j - 1], previousRow[j]) + 1, previousRow[j - 1] + (same ? 0 : 1));
                boolean swapped =
                        i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
                if (swapped) row[j] = Math.min(row[j], rowBeforePrevious[j - 2] + 1);
            }
            var reusable = rowBeforePrevious;
            rowBeforePrevious = previousRow;
            previousRow = row;
            row = reusable;
        }
        return previousRow[b.length()];
    }
}
