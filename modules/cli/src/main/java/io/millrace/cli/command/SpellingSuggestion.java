package io.millrace.cli.command;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/// Finds the valid word that is nearest to a mistyped one.
public final class SpellingSuggestion {

    /// Shorter prefixes match too many words.
    private static final int MIN_PREFIX_LENGTH = 3;

    private SpellingSuggestion() {}

    /// The word in `valid` with the smallest edit distance to `typed`, which may be a third of its letters, or two
    /// in a short word. Else the shortest word that starts with `typed`, such as `reset-offsets` for `reset`.
    public static Optional<String> suggest(String typed, Collection<String> valid) {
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

    /// Levenshtein distance: insertions, deletions and replacements that turn `a` into `b`.
    public static int editDistance(String a, String b) {
        var above = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) above[j] = j;
        for (int i = 1; i <= a.length(); i++) {
            var row = new int[b.length() + 1];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = above[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(replaced, Math.min(above[j], row[j - 1]) + 1);
            }
            above = row;
        }
        return above[b.length()];
    }
}
