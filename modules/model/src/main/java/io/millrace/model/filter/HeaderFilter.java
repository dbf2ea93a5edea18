package io.millrace.model.filter;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/// A condition on the headers of records, as in `tag = 'payment' AND region IN ('EU', 'US')`. Immutable.
///
/// | Part | True if the record has the header, and |
/// |---|---|
/// | `region = 'EU'`, `region IN ('EU', 'US')` | its value is one of these |
/// | `region != 'EU'`, `region NOT IN ('EU', 'US')` | its value is none of these |
/// | `region STARTS WITH 'E'` | its value begins with this text |
/// | `key MATCHES 'eu.*.#'` | its words match: `*` stands for one word, `#` for any number of words |
/// | `priority > 5`; also `<`, `<=`, `>=`, `=` | its value is the text of a number for which this holds |
/// | `EXISTS region` | nothing else: the value may even be null |
///
/// The parts are combined with AND, OR, NOT and parentheses. A text is in single quotes, with `''` for a quote in
/// it. A header with other characters than letters, digits, `_`, `-` and `.` is in double quotes. Keywords may be
/// in lower case. If a record has a header several times, the last one counts.
public final class HeaderFilter {

    /// The longest text of a filter, in characters.
    public static final int MAX_LENGTH = 4_000;

    private static final Pattern QUOTED_OR_SPACE =
            Pattern.compile("('[^']*'|\"[^\"]*\")|[\\x85\\xA0\\u2007\\u200B\\u202F\\u2060\\uFEFF]");

    private final String text;
    private final Condition condition;
    private final List<String> headers;
    private final int maxValueBytes;
    private final boolean hasWordPattern;

    /// The result of [#parse].
    public sealed interface Result {

        record Valid(HeaderFilter filter) implements Result {}

        /// @param message says what is wrong, and where
        record Invalid(String message) implements Result {}
    }

    /// @param headers       the headers that the condition refers to, by index
    /// @param maxValueBytes how many bytes of a value are needed at most
    HeaderFilter(String text, Condition condition, List<String> headers, int maxValueBytes, boolean hasWordPattern) {
        this.text = text;
        this.condition = condition;
        this.headers = List.copyOf(headers);
        this.maxValueBytes = maxValueBytes;
        this.hasWordPattern = hasWordPattern;
    }

    public static Result parse(String text) {
        return FilterParser.parse(withPlainSpaces(text));
    }

    /// Replaces no-break and zero-width spaces outside of quotes. They come with text that is copied from a web
    /// page, and older releases cannot parse them.
    public static String withPlainSpaces(String text) {
        return QUOTED_OR_SPACE.matcher(text).replaceAll(found -> found.group(1) == null ? " " : "$1");
    }

    /// The headers that the filter refers to, without values. To be filled from one record after the other.
    public HeaderValues newValues() {
        return new HeaderValues(
                headers.stream()
                        .map(header -> header.getBytes(StandardCharsets.UTF_8))
                        .toList(),
                maxValueBytes);
    }

    /// Whether a record with these headers matches.
    ///
    /// @param values from [#newValues]
    public boolean matches(HeaderValues values) {
        return condition.test(values);
    }

    /// Whether it uses `MATCHES`, which nodes of older releases cannot parse.
    public boolean hasWordPattern() {
        return hasWordPattern;
    }

    /// As it was written, but [#withPlainSpaces].
    public String text() {
        return text;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HeaderFilter filter && filter.text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
