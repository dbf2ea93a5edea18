package io.millrace.model.link;

import java.util.Collection;
import java.util.List;

/// Selects topics or groups by name. In a pattern, `*` stands for any text and `?` for one character.
///
/// @param included a name must match one of these patterns
/// @param excluded and none of these
public record NamePatterns(List<String> included, List<String> excluded) {

    public static final NamePatterns ALL = of("*");
    public static final NamePatterns NONE = of();

    public NamePatterns {
        included = List.copyOf(included);
        excluded = List.copyOf(excluded);
    }

    public static NamePatterns of(String... included) {
        return new NamePatterns(List.of(included), List.of());
    }

    public boolean matches(String name) {
        return included.stream().anyMatch(pattern -> matches(pattern, name)) && !excludes(name);
    }

    public boolean excludes(String name) {
        return excluded.stream().anyMatch(pattern -> matches(pattern, name));
    }

    /// Whether no pattern includes or excludes the name.
    public boolean overlooks(String name) {
        return !matches(name) && !excludes(name);
    }

    /// The included patterns that match none of these names.
    public List<String> unmatched(Collection<String> names) {
        return included.stream()
                .filter(pattern -> names.stream().noneMatch(name -> matches(pattern, name)))
                .toList();
    }

    /// Whether a name that begins with `prefix` may match.
    public boolean mayMatchAfter(String prefix) {
        return included.stream().anyMatch(pattern -> mayMatchAfter(pattern, prefix))
                && excluded.stream().noneMatch(pattern -> pattern.endsWith("*") && matches(pattern, prefix));
    }

    private static boolean mayMatchAfter(String pattern, String prefix) {
        int star = pattern.indexOf('*');
        int length = Math.min(prefix.length(), star < 0 ? pattern.length() : star + 1);
        return matches(pattern.substring(0, length), prefix);
    }

    /// Goes back only to the last `*`, so no pattern takes exponential time.
    private static boolean matches(String pattern, String name) {
        int inPattern = 0;
        int inName = 0;
        int afterStar = -1;
        int starEnd = 0;
        while (inName < name.length()) {
            int next = inPattern < pattern.length() ? pattern.charAt(inPattern) : -1;
            if (next == '*') {
                afterStar = ++inPattern;
                starEnd = inName;
            } else if (next == '?' || next == name.charAt(inName)) {
                inPattern++;
                inName++;
            } else if (afterStar >= 0) {
                inPattern = afterStar;
                inName = ++starEnd;
            } else {
                return false;
            }
        }
        return pattern.substring(inPattern).chars().allMatch(rest -> rest == '*');
    }
}
